# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The objects that awx_setup creates in AWX. Customise them with the AWX variables, because an upgrade replaces this file.
# Every name is prefixed with dsm_awx_prefix.

credential_types:
  api:
    name: API key
    description: Key of the DSM app that owns the canary keys
    inputs:
      fields: [{id: api_key, type: string, label: API key, secret: true}]
      required: [api_key]
    injectors:
      extra_vars: {dsm_api_key: !unsafe '{{ api_key }}'}
  # AWX allows only one Machine credential per job. This type is for a store whose key differs from the nodes' key.
  store:
    name: store SSH key
    description: SSH key for the backup store, if it differs from the key for the nodes
    inputs:
      fields: [{id: ssh_key_data, type: string, label: SSH private key, format: ssh_private_key, secret: true, multiline: true}]
      required: [ssh_key_data]
    injectors:
      file: {template: !unsafe "{{ ssh_key_data }}\n"}
      extra_vars: {awx_store_key_file: !unsafe '{{ tower.filename }}'}
  # A job can have only one credential of each type, so this type covers the buckets of both production and a restored cluster.
  buckets:
    name: bucket keys
    description: Read-only keys for the buckets that DSM delivers its backups to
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
        # AWX does not allow spaces in these keys.
        dsm_bucket_credentials:
          !unsafe '{{recovery_bucket}}':
            access_key_id: !unsafe '{{ recovery_access_key_id }}'
            secret_access_key: !unsafe '{{ recovery_secret_access_key }}'
            sas_token: !unsafe '{{ recovery_sas_token }}'
          !unsafe '{{bucket}}':
            access_key_id: !unsafe '{{ access_key_id }}'
            secret_access_key: !unsafe '{{ secret_access_key }}'
            sas_token: !unsafe '{{ sas_token }}'

# AWX will not launch jobs from a project whose last update failed. The playbooks therefore use a project that only awx_setup updates,
# while the inventory uses one that is updated hourly. Both point to the same repository.
projects:
  playbooks: {name: project}
  inventory: {name: project of the inventory}

# type is a built-in AWX type; own_type is a type defined above. Every job gets all existing credentials, except those restricted with `for`.
credentials:
  hosts: {name: SSH, type: Machine}
  store: {name: store SSH key, own_type: store}
  api: {name: API key, own_type: api}
  buckets: {name: bucket keys, own_type: buckets}
  vault: {name: vault, type: Vault}
  git: {name: Git, type: Source Control, for: project}
  # Lets the failover report look up the outcome of each approval. Without verify_ssl, any certificate would be trusted.
  awx: {name: AWX, type: Red Hat Ansible Automation Platform, for: report_failover, switches: {verify_ssl: true}}

# AWX renders these templates. Workflows, updates and killed jobs have no summary, and only a workflow's report has a subject.
mail_subject: !unsafe >-
  {% if (job.artifacts | default({})).kmsops_subject is defined %}{{ job.artifacts.kmsops_subject }}{% else -%}
  {{ job_friendly_name }} #{{ job.id }} '{{ job.name }}' {{ job.status }}{% endif %}: {{ url }}
failure_mail: !unsafe |-
  {% if job.type | default('') == 'workflow_job' -%}
  The workflow did not complete. Unless it was cancelled, its last step reports the state of the site and what to do next.
  {%- else -%}
  {{ (job.artifacts | default({})).kmsops_summary | default(job_metadata) }}
  {%- endif %}

  {{ job.name }}: {{ url }}
success_mail: !unsafe |-
  {{ (job.artifacts | default({})).kmsops_summary | default(job_metadata) }}

  {{ job.name }}: {{ url }}
# This text follows the approval question. AWX does not provide a summary for this mail.
question_mail: !unsafe |-
  Answer "{{ approval_node_name }}" here: {{ workflow_url }}
  To read a step's summary, open the step on that page and scroll to the end of its output.
answer_mail: !unsafe |-
  "{{ approval_node_name }}": {{ approval_status | replace('_', ' ') }}. Follow the workflow here: {{ workflow_url }}

# Keyed by playbook; project/ has a wrapper for each one. The name defaults to the playbook's name.
# quiet: failures are expected and do not send a notification. A workflow's report also sends a notification when it succeeds.
# Summaries also refer to these templates, using the tables in plugins/plugin_utils/_common/awx_launch.py.
job_templates:
  abort_recovery: {description: Cancels a failover after a false alarm}
  build_recovery_kit: {description: Packages everything needed to recover without AWX}
  check_appliance: {description: Checks the collection's assumptions against the appliances}
  check_setup: {description: Reports setup problems that would cause failures later}
  check_templates: {description: Checks the commands from the vendor's articles without running them}
  clean_sources: {description: Deletes shipped backups from the delivery hosts}
  cluster_status: {description: 'Shows the state of each cluster, the cause and what to do next'}
  configure_backup: {description: Sets the backup section of config.yaml}
  create_recovery_account: {description: Creates the store account that receives a restored cluster's backups}
  declare_production: {description: Corrects the event log when it lists the wrong cluster as production}
  discover: {description: Reads the cluster and prints what to change in the inventory}
  escrow_parts: {description: Stores an encrypted copy of config.yaml}
  expand_cluster: {description: Expands a restored cluster to three nodes}
  fail_back: {name: take production home, description: 'Steps of the failback workflow, without its approvals; requires dsm_confirm'}
  fail_over: {name: restore on the DR node, description: 'Steps of the failover workflow, without its approvals; requires dsm_confirm'}
  # Survey answers reach every step, but only the last step may receive dsm_accepted_by. AWX renders variables only in job templates.
  finish_fail_back:
    playbook: fail_back
    description: Last step of the failback workflow, without its approval; requires dsm_confirm and dsm_attested_by
    variables: {dsm_open_service: true, dsm_accepted_by: !unsafe '{{ dsm_attested_by }}'}
  label_datacenters: {description: Adds the node labels that read-only mode requires}
  list_backups: {description: Lists the stored backups and which DR node can decrypt them}
  move_production: {description: Moves a running production cluster to other hosts; requires dsm_move_to and dsm_confirm}
  prepare_dr_node: {description: Prepares a DR node; requires dsm_confirm}
  prune_backups: {description: Deletes expired backups from the store}
  quorum_watch: {description: Installs the watcher that reports when the cluster loses its quorum}
  recover_nodes: {description: Waits until the production nodes have rejoined}
  rehearse: {description: Restores a backup on the isolated DR node and wipes it again}
  replace_node: {description: Replaces a permanently failed node}
  replicate_backups: {description: Copies backups to a second store}
  report_failover: {description: Reports the outcome of a failover or failback; the last step of a workflow}
  report_readiness: {description: Reports whether you could recover right now}
  save_former_production: {description: Takes and pins a final backup of the cluster that a failover replaced}
  ship_backups: {description: Pulls new backups into the store and verifies them}
  ship_last_backups:
    playbook: ship_backups
    description: Step of the failover workflow that pulls the last backups, although the delivery host may be lost
    quiet: true
  simulate_quorum: {description: Shows which failures the production topology can survive}
  test_dr_node: {description: Creates and wipes a cluster on the isolated DR node; requires dsm_confirm}
  verify_backups: {description: Verifies every byte of the stored backups}

# every: hour, day, week or month. at: the time (only the minutes apply to hourly schedules). day: the day of the week or month.
# No daily job runs between 01:00 and 03:00, when the clocks change.
# template: a job template from above. updates: the project or inventory source to refresh instead.
# follows: the job runs 15 minutes after this schedule, unless dsm_awx_schedules gives it a time of its own.
# unless_timer: the schedule is enabled only if there is a second store, and it has no timer for this job. That store is never pruned,
# because it may be an archive.
schedules:
  project: {name: 'project of the inventory, hourly', every: hour, at: '00:05', updates: inventory_project}
  inventory: {name: 'inventory, hourly', every: hour, at: '00:10', updates: inventory_source}
  ship_backups: {name: 'Ship, hourly', every: hour, at: '00:25', template: ship_backups}
  replicate_backups:
    {name: 'Replicate, after shipping', every: hour, at: '00:40', follows: ship_backups, template: replicate_backups, unless_timer: replicate}
  report_readiness: {name: 'Readiness, hourly', every: hour, at: '00:50', template: report_readiness}
  verify_backups: {name: 'Verify, daily', every: day, at: '03:30', template: verify_backups}
  verify_second_store:
    {name: 'Verify the second store, daily', every: day, at: '04:30', template: verify_backups, on_second_store: true, unless_timer: verify}
  prune_backups: {name: 'Prune, daily', every: day, at: '05:30', template: prune_backups}
  build_recovery_kit: {name: 'Recovery kit, weekly', every: week, day: SU, at: '04:00', template: build_recovery_kit}
  rehearse: {name: 'Rehearse, monthly', every: month, day: 1, at: '09:00', template: rehearse, confirms: dsm_rehearsal_host}

# operation: what the report calls the workflow.
# The steps run in this order. A failed step leads to a report, as does an approval that is denied or expires.
# anyway: the next step runs even if this one fails, because its output only informs the decision.
# confirms: the variable that is set to the DR node's name, for this step only.
# on_failure: the steps between the failure and the report. If one with goes_on_with succeeds, the workflow resumes there.
# by_hand: the step exists only if clients are redirected manually (true) or automatically (false).
# if_not_given: what the report adds if this approval is denied or expires.
# restores: the last step that may wipe the DR node. Every job receives the survey's answers, so later ones are told to ignore
# dsm_start_over and dsm_attested_by.
# leads_home: the workflow redirects clients with dsm_home_service_steps.
# A survey's default reaches the playbooks like a typed answer, so no question about a decision may have one.
workflows:
  - name: fail over
    operation: failover
    description: Restores production on the DR node. The restore and client redirection each require approval.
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
          Is production lost, or unable to return in time? Read the summary of the "plan" step first. The restore does not redirect
          clients or change the lost cluster. If the survey asks to start over, it first wipes the cluster that was restored earlier.
      - step: restore
        restores: true
        template: fail_over
        confirms: dsm_confirm
      - step: data loss
        template: fail_over
        job_type: check
        confirms: dsm_confirm
        variables: {__dsm_asks_gate: true}
      - step: approve the redirection of clients
        approval: >-
          Read the summary of the "data loss" step first. It shows which backup was restored, how old it is, which data will be lost and who
          accepted that loss. Is the old production cluster powered off? Once you approve, clients will write to the restored cluster,
          and you cannot go back without losing those writes.
      - step: redirect clients
        by_hand: false
        template: fail_over
        confirms: dsm_confirm
        variables: {dsm_open_service: true}
        # One node may be serving clients even if this step fails, for example at the first backup.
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
          Has DNS or the load balancer been changed? The summary of the "redirect clients" step lists the addresses, unless clients
          already use them. Approve as soon as the change is made: until you answer, the restored cluster will not be backed up or expanded.
          Denying does not undo anything: if the cluster is already serving clients, it will still be backed up and expanded.
        # Operators may have redirected clients without answering, or may have cancelled the failover.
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
      description: Restores production on the DR node
      spec:
        - question_name: Who is authorising this failover?
          question_description: This name is recorded in the event log.
          variable: dsm_accepted_by
          type: text
          required: true
          # Otherwise AWX accepts an empty answer.
          min: 1
        - question_name: Which backup should be restored?
          question_description: 'Usually empty. To choose one, enter latest, a backup ID, or before:YYYY-MM-DDTHH:MM:SSZ'
          variable: dsm_backup_id
          type: text
          required: false
        - question_name: When did the disaster happen?
          question_description: >-
            In UTC, as YYYY-MM-DDTHH:MM:SSZ. The data loss is measured up to this time. If you do not know it, enter the current time.
          variable: dsm_disaster_at
          type: text
          required: true
          min: 1
        - &accept
          question_name: Which refusals do you want to override?
          question_description: Comma-separated codes from the report of the previous attempt
          variable: dsm_accept
          type: text
          required: false
        - question_name: Wipe the restored cluster and restore again?
          question_description: Usually empty. Choose true only to discard the cluster that an earlier attempt left on the DR node.
          variable: dsm_start_over
          type: multiplechoice
          choices: ['false', 'true']
          required: false
        - question_name: Who confirms that the data on the DR node can be wiped?
          question_description: Usually empty. A name is required to restore again, and is recorded in the event log.
          variable: dsm_attested_by
          type: text
          required: false
        # awx_setup adds the hosts to choose from.
        - &control_host
          question_name: Which host should run your site's commands?
          question_description: Choose another host if the default is lost. It must have the commands that isolate nodes and redirect clients.
          variable: dsm_control_host
          type: multiplechoice
          required: false
        - &store_group
          question_name: Which group contains the backup store?
          question_description: Choose the second store's group only if the first store is lost.
          variable: dsm_store_group
          type: multiplechoice
          required: false

  # The hosts that will leave are not known until after the disaster, so the survey asks for dsm_confirm.
  # While both sites have the same number of members, losing either one stops writes. The only approval in that state is the
  # wait for a manual redirection.
  - name: fail back
    operation: failback
    leads_home: true
    description: Moves production back to the home site. The joins, client redirection and removal of the other nodes each require approval.
    steps:
      - {step: status, template: cluster_status, anyway: true}
      - {step: readiness, template: report_readiness, anyway: true, variables: {dsm_fail_when: never}}
      - {step: plan, template: fail_back, job_type: check}
      - step: approve the joins
        approval: >-
          Can the home site's hosts be wiped and joined to production? Read the summary of the "plan" step first.
          Hosts that have already joined are not wiped again, and this approval does not redirect clients.
      - step: nodes join
        template: fail_back
      - step: approve the redirection of clients
        approval: >-
          Can clients be redirected to the home site? The remaining home nodes join first, which can leave both sites with the same number of nodes.
          Losing either site will then stop writes. Once clients are at home, nodes at the DR site are therefore removed and wiped until the home
          site has the majority (one node, if the numbers are equal). The others stay until the last approval, so the failback can still be undone.
          If you change DNS or the load balancer manually, have the network team ready before you approve.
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
          Does DNS or the load balancer now point to the home site? The summary of the "clients follow" step lists the addresses, unless clients
          already use them. Approve as soon as the change is made: while both sites have the same number of nodes, losing either site stops writes.
          The next step removes and wipes nodes at the DR site until the home site has the majority (one node, if the numbers are equal).
          The workflow cannot see where a load balancer or a virtual address sends clients. If you use one, check it first: your approval is the only
          evidence that clients have moved. If you deny this approval or it expires, the home site still gets the majority if DNS points directly
          to the home nodes only. Otherwise the workflow stops, wipes nothing more and leaves the risk in place.
        if_not_given: Relaunching repeats the approvals but not the finished work, so have an approver ready.
        # Operators may have changed DNS without answering. The approval of the redirection covers this step's wipes.
        on_failure:
          - step: give home the majority if clients are at home
            template: fail_back
            variables: {dsm_open_service: true, __dsm_only_if_served: true}
            goes_on_with: approve the removal
      - step: check clients and give home the majority
        by_hand: true
        template: fail_back
        variables: *after_confirmation
      - step: approve the removal
        approval: Are clients working at the home site? If you approve, the other nodes will leave production, be wiped and become standby DR nodes.
      - step: the others leave
        template: finish_fail_back
    report: report_failover
    survey:
      name: Fail back
      description: Moves production back to the home site
      spec:
        - question_name: Who is authorising this failback?
          question_description: This name is recorded in the event log, including for the wipe of the old production cluster.
          variable: dsm_attested_by
          type: text
          required: true
          min: 1
        - question_name: Which hosts will leave production?
          question_description: Comma-separated inventory names. These hosts will be wiped.
          variable: dsm_confirm
          type: text
          required: true
          min: 1
        - *accept
        - *control_host
        - *store_group
