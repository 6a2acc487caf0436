# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# What playbook awx_setup creates in AWX. Change it with the variables for AWX, not here: an update replaces this file.
# Every name gets dsm_awx_prefix in front.

credential_types:
  api:
    name: API key
    description: Key of the DSM app that owns the canary keys
    inputs:
      fields: [{id: api_key, type: string, label: API key, secret: true}]
      required: [api_key]
    injectors:
      extra_vars: {dsm_api_key: !unsafe '{{ api_key }}'}
  # AWX gives a job only one credential of type Machine. This one is for a store with another key than the nodes.
  store:
    name: store SSH key
    description: SSH key of the backup store, where it differs from that of the nodes
    inputs:
      fields: [{id: ssh_key_data, type: string, label: SSH private key, format: ssh_private_key, secret: true, multiline: true}]
      required: [ssh_key_data]
    injectors:
      file: {template: !unsafe "{{ ssh_key_data }}\n"}
      extra_vars: {awx_store_key_file: !unsafe '{{ tower.filename }}'}
  # A job gets only one credential of a type, so this has the bucket of production and that of a recovery.
  buckets:
    name: bucket keys
    description: Keys that can only read the buckets to which DSM delivers its backups
    inputs:
      fields:
        - {id: bucket, type: string, label: Name of the bucket}
        - {id: access_key_id, type: string, label: S3 access key ID, secret: true}
        - {id: secret_access_key, type: string, label: S3 secret access key, secret: true}
        - {id: sas_token, type: string, label: Azure SAS token, secret: true}
        - {id: recovery_bucket, type: string, label: 'Name of the bucket of a recovery, if it is another one'}
        - {id: recovery_access_key_id, type: string, label: Its S3 access key ID, secret: true}
        - {id: recovery_secret_access_key, type: string, label: Its S3 secret access key, secret: true}
        - {id: recovery_sas_token, type: string, label: Its Azure SAS token, secret: true}
      required: [bucket]
    injectors:
      extra_vars:
        # AWX allows no blanks in these keys.
        dsm_bucket_credentials:
          !unsafe '{{recovery_bucket}}':
            access_key_id: !unsafe '{{ recovery_access_key_id }}'
            secret_access_key: !unsafe '{{ recovery_secret_access_key }}'
            sas_token: !unsafe '{{ recovery_sas_token }}'
          !unsafe '{{bucket}}':
            access_key_id: !unsafe '{{ access_key_id }}'
            secret_access_key: !unsafe '{{ secret_access_key }}'
            sas_token: !unsafe '{{ sas_token }}'

# AWX launches no job of a project whose last update failed. So the playbooks have a project that only awx_setup updates, and
# the inventory has one that is updated every hour. Both are the same repository.
projects:
  playbooks: {name: project}
  inventory: {name: project of the inventory}

# type: one of AWX, or own_type: one from above. Every job gets all that exist, but for those that are for one thing only.
credentials:
  hosts: {name: SSH, type: Machine}
  store: {name: store SSH key, own_type: store}
  api: {name: API key, own_type: api}
  buckets: {name: bucket keys, own_type: buckets}
  vault: {name: vault, type: Vault}
  git: {name: Git, type: Source Control, for: project}
  # Tells the report of a failover what became of each approval. Without verify_ssl, AWX lets it trust any certificate.
  awx: {name: AWX, type: Red Hat Ansible Automation Platform, for: report_failover, switches: {verify_ssl: true}}

# AWX renders these. Workflows, updates and jobs that were killed have no summary.
failure_mail: !unsafe |-
  {{ job.name }}: {{ url }}

  {% if job.type | default('') == 'workflow_job' -%}
  The workflow is not complete. Its last step has a report with the state of the site and what to do next, unless it was cancelled.
  {%- else -%}
  {{ (job.artifacts | default({})).kmsops_summary | default(job_metadata) }}
  {%- endif %}
success_mail: !unsafe |-
  {{ job.name }}: {{ url }}

  {{ (job.artifacts | default({})).kmsops_summary | default(job_metadata) }}
# It follows the question of the approval. AWX gives this mail no summary.
question_mail: !unsafe |-
  Answer "{{ approval_node_name }}" here: {{ workflow_url }}
  To read the summary of a step, open it there, and go to the end of its output.
answer_mail: !unsafe |-
  "{{ approval_node_name }}": {{ approval_status | replace('_', ' ') }}. See what follows: {{ workflow_url }}

# By playbook, of which project/ has a wrapper each. The name is that of the playbook, unless it is given.
# quiet: its failure is expected, and sends no notification. A workflow's report also sends one when it succeeds.
# Summaries name them, too, from the tables in plugins/module_utils/_base/output/awx_launch.py.
job_templates:
  abort_recovery: {description: Cancels a recovery after a false alarm}
  build_recovery_kit: {description: Packs what a recovery needs without AWX}
  check_appliance: {description: Compares the appliances with what the collection assumes}
  check_setup: {description: Reports everything that would fail later}
  check_templates: {description: Checks the commands from the vendor's articles without running them}
  clean_sources: {description: Deletes shipped backups from the delivery hosts}
  cluster_status: {description: 'Shows what works where, why, and what to do next'}
  configure_backup: {description: Sets the section backup of config.yaml}
  create_recovery_account: {description: Creates the account on the store to which a restored cluster delivers}
  declare_production: {description: Corrects the event log when it has the wrong cluster as production}
  discover: {description: Reads the cluster and prints what to change in the inventory}
  escrow_parts: {description: Stores an encrypted copy of config.yaml}
  expand_cluster: {description: Grows a recovered cluster to three nodes}
  fail_back: {name: take production home, description: 'Steps of the workflow that fails back, without its approvals; needs dsm_confirm'}
  fail_over: {name: restore on the DR node, description: 'Steps of the workflow that fails over, without its approvals; needs dsm_confirm'}
  # Answers of a survey reach every step, but only the last one may get dsm_accepted_by. AWX renders variables only in job templates.
  finish_fail_back:
    playbook: fail_back
    description: The last step of the workflow that fails back, without its approval; needs dsm_confirm and dsm_attested_by
    variables: {dsm_open_service: true, dsm_accepted_by: !unsafe '{{ dsm_attested_by }}'}
  label_datacenters: {description: 'Labels the nodes, which read-only mode needs'}
  list_backups: {description: Lists the stored backups and which DR node decrypts them}
  move_production: {description: Moves a living production to other hosts; needs dsm_move_to and dsm_confirm}
  prepare_dr_node: {description: Prepares a DR node; needs dsm_confirm}
  prune_backups: {description: Deletes expired backups from the store}
  quorum_watch: {description: Installs the watcher that reports when the cluster loses its quorum}
  recover_nodes: {description: Waits until the nodes of production have rejoined}
  rehearse: {description: Restores a backup on the isolated DR node and wipes it again}
  replace_node: {description: Replaces a node that does not come back}
  replicate_backups: {description: Copies backups to a second store}
  report_failover: {description: Tells how a failover or failback ended; the last step of a workflow}
  report_readiness: {description: Reports whether you could recover right now}
  save_former_production: {description: Takes and pins a last backup of the production that a failover has replaced}
  ship_backups: {description: Pulls new backups into the store and verifies them}
  ship_last_backups:
    playbook: ship_backups
    description: A step of the workflow that fails over, when the delivery host may be lost
    quiet: true
  simulate_quorum: {description: Shows which failures the layout of production survives}
  test_dr_node: {description: Creates and wipes a cluster on the isolated DR node; needs dsm_confirm}
  verify_backups: {description: Verifies every byte of the stored backups}

# every: hour, day, week or month. at: the time; of an hour only the minutes count. day: of the week or month.
# Clocks change between 01:00 and 03:00, so that nothing daily runs then.
# template: a job template from above, or what AWX reads the project and the inventory with.
schedules:
  project: {name: 'project of the inventory, hourly', every: hour, at: '00:05', updates: inventory_project}
  inventory: {name: 'inventory, hourly', every: hour, at: '00:10', updates: inventory_source}
  ship_backups: {name: 'Ship, hourly', every: hour, at: '00:25', template: ship_backups}
  report_readiness: {name: 'Readiness, hourly', every: hour, at: '00:50', template: report_readiness}
  verify_backups: {name: 'Verify, daily', every: day, at: '03:30', template: verify_backups}
  prune_backups: {name: 'Prune, daily', every: day, at: '05:30', template: prune_backups}
  build_recovery_kit: {name: 'Recovery kit, weekly', every: week, day: SU, at: '04:00', template: build_recovery_kit}
  rehearse: {name: 'Rehearse, monthly', every: month, day: 1, at: '09:00', template: rehearse, confirms: dsm_rehearsal_host}

# The steps run in this order. A step that fails ends in a report, and so does an approval that is denied or
# not answered in time. After a step with anyway the next one follows in any case: what it tells helps to decide, no more.
# confirms: the variable that gets the name of the DR node, in this step alone.
# on_failure: the steps between the failure and the report. If one with goes_on_with succeeds, the workflow resumes there.
# by_hand: the step exists only if clients are redirected manually (true) or automatically (false).
# if_not_given: what the report adds if this approval is denied or expires.
# leads_home: the workflow redirects clients with dsm_home_service_steps.
workflows:
  - name: fail over
    description: Recovers production on the DR node. People approve the restore and the redirection of clients.
    steps:
      - {step: status, template: cluster_status, anyway: true}
      - {step: last backups, template: ship_last_backups, anyway: true}
      - {step: readiness, template: report_readiness, anyway: true, variables: {dsm_fail_when: never}}
      - step: plan
        template: fail_over
        job_type: check
        confirms: dsm_confirm
      - step: approve the restore
        approval: >-
          Is production lost, or will it not return in time? Read the summary of the step "plan" first. The restore changes neither
          production nor where clients connect to.
      - step: restore
        template: fail_over
        confirms: dsm_confirm
      - step: data loss
        template: fail_over
        job_type: check
        confirms: dsm_confirm
        variables: {__dsm_asks_gate: true}
      - step: approve the redirection of clients
        approval: >-
          Read the summary of the step "data loss" first: which backup clients get, how old it is, what is given up, and who
          has accepted that. Is the old production switched off? From now on clients write to the recovered cluster, and there is no way
          back without losing what they write.
      - step: redirect clients
        by_hand: false
        template: fail_over
        confirms: dsm_confirm
        variables: {dsm_open_service: true}
        # Clients may be served by one node although this step fails, as at the first backup.
        on_failure:
          - {step: expand if clients are served, template: expand_cluster, variables: {__dsm_only_if_served: true}}
      - step: redirect clients
        by_hand: true
        template: fail_over
        confirms: dsm_confirm
        variables: {dsm_open_service: true, __dsm_approval_follows: true}
        on_failure:
          - {step: expand if clients are served, template: expand_cluster, variables: {__dsm_only_if_served: true}}
      - step: confirm that clients are redirected
        by_hand: true
        approval: >-
          Has DNS or the load balancer been changed? The summary of the step "redirect clients" has the addresses, unless clients are there
          already. Approve as soon as that is done: until you answer, the recovered cluster gets no backups and no more nodes.
          Denying undoes nothing: if the cluster already serves clients, it still gets backups and more nodes.
        # People may have redirected clients without answering, or may have called the recovery off.
        on_failure:
          - step: enable backups if clients are served
            template: fail_over
            confirms: dsm_confirm
            variables: {dsm_open_service: true, __dsm_only_if_served: true}
            goes_on_with: expand
          - {step: expand if clients are served without a confirmation, template: expand_cluster, variables: {__dsm_only_if_served: true}}
      - step: check clients and enable backups
        by_hand: true
        template: fail_over
        confirms: dsm_confirm
        # Cached DNS answers get ten minutes to expire, unless the team sets open_service_timeout. A step that set that
        # variable itself would override the team's value.
        variables: &after_confirmation {dsm_open_service: true, __dsm_redirection_is_confirmed: true, __dsm_default_timeout: 600}
        on_failure:
          - {step: expand if clients are served after the check, template: expand_cluster, variables: {__dsm_only_if_served: true}}
      - step: expand
        template: expand_cluster
    report: report_failover
    survey:
      name: Fail over
      description: Recovers production on the DR node
      spec:
        - question_name: Who decides about this failover?
          question_description: The event log names this person.
          variable: dsm_accepted_by
          type: text
          required: true
          # Otherwise AWX accepts an empty answer.
          min: 1
        - question_name: Which backup?
          question_description: 'latest, the ID of a backup, or before: and a time, written as before:YYYY-MM-DDTHH:MM:SSZ'
          variable: dsm_backup_id
          type: text
          required: false
          default: latest
        - question_name: When did the disaster happen?
          question_description: In UTC, written as YYYY-MM-DDTHH:MM:SSZ. The report computes from it how much data was lost.
          variable: dsm_disaster_at
          type: text
          required: false
        - &accept
          question_name: Which refusals do you accept?
          question_description: Codes from the report of the last attempt, with commas
          variable: dsm_accept
          type: text
          required: false
        # awx_setup adds the hosts to choose from.
        - &control_host
          question_name: Which host runs the commands of the site?
          question_description: Choose another one if it is lost. It needs the commands that isolate nodes and redirect clients.
          variable: dsm_control_host
          type: multiplechoice
          required: false
        - &store_group
          question_name: Which group has the store?
          question_description: Choose that of the second store only if the first one is lost.
          variable: dsm_store_group
          type: multiplechoice
          required: false

  # Which hosts leave is only known after the disaster, so the survey asks for dsm_confirm.
  # While both sites have the same number of members, losing either one stops writes. The only approval in that state is the
  # wait for a manual redirection.
  - name: fail back
    leads_home: true
    description: Takes production home. People approve the joins, the redirection of clients, and the removal of the other nodes.
    steps:
      - {step: status, template: cluster_status, anyway: true}
      - {step: readiness, template: report_readiness, anyway: true, variables: {dsm_fail_when: never}}
      - {step: plan, template: fail_back, job_type: check}
      - step: approve the joins
        approval: >-
          May the hosts at home be wiped and join production? Read the summary of the step "plan" first.
          Hosts that have already joined are not wiped again, and this approval does not redirect clients.
      - step: nodes join
        template: fail_back
      - step: approve the redirection of clients
        approval: >-
          May clients use the nodes at home? The remaining home nodes join first, which can leave both sites with the same number of nodes.
          Losing either site then stops writes, until clients are redirected and one node has left the DR site.
          If you change DNS or the load balancer manually, have the network team ready before you approve. The failback can still be undone.
      - step: clients follow
        by_hand: false
        template: fail_back
        variables: {dsm_open_service: true}
      - step: clients follow
        by_hand: true
        template: fail_back
        variables: {dsm_open_service: true, __dsm_approval_follows: true}
      - step: confirm that clients are redirected home
        by_hand: true
        approval: >-
          Has DNS or the load balancer been changed to the nodes at home? The summary of the step "clients follow" lists the addresses, unless clients
          already use them. Approve as soon as the change is made: while both sites have the same number of nodes, losing either site stops writes.
          If they do, the next step removes and wipes one node at the DR site. Denying undoes nothing and leaves the risk in place.
        if_not_given: A new launch repeats the approvals but not the finished work, so have an approver ready.
      - step: check clients and give home the majority
        by_hand: true
        template: fail_back
        variables: *after_confirmation
      - step: approve the removal
        approval: Do clients work at home? The other nodes leave production, are wiped, and stand by as DR nodes.
      - step: the others leave
        template: finish_fail_back
    report: report_failover
    survey:
      name: Fail back
      description: Takes production home
      spec:
        - question_name: Who decides about this failback?
          question_description: The event log names this person, also for wiping the old production.
          variable: dsm_attested_by
          type: text
          required: true
          min: 1
        - question_name: Which hosts leave production?
          question_description: Their names in the inventory, with commas. They are wiped.
          variable: dsm_confirm
          type: text
          required: true
          min: 1
        - *accept
        - *control_host
        - *store_group
