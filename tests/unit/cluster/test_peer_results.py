# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store for the states that hosts reported in this run, and the action plugins that write and read it."""

from __future__ import annotations

import multiprocessing
import stat
import time
import types
from pathlib import Path

import fake_node
import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ansible_collections.kmsops.fortanix_dsm.plugins.action import cluster_info as plugins
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import peer_results
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import (
    module_action,
    observation_cache,
    read_back,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.module_call import CallOptions, ModuleCall
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.observation_cache import ObservationCache
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.running_task import RunningTask
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.host_access import diagnose_connection


@pytest.fixture
def clock():
    return [1000.0]


@pytest.fixture
def cache(tmp_path, clock):
    return ObservationCache(str(tmp_path / "cache"), clock=lambda: clock[0])


def test_an_empty_cache_has_no_observations(cache):
    taken = cache.build_observations()
    assert (taken["peers"], taken["ledger"]) == ({}, None)
    assert not Path(cache.directory).exists(), "looking leaves no trace"


def test_the_newest_word_of_a_host_counts(cache, clock):
    cache.put("cluster_info", "n1", {"membership": "member"})
    clock[0] += 5
    cache.put("cluster_info", "n1", {"membership": "none"})
    cache.put("cluster_info", "n2", {"membership": "member"})
    peers = cache.build_observations()["peers"]
    assert peers["n1"] == {"membership": "none", "outdated": False}
    assert sorted(peers) == ["n1", "n2"]


def test_what_a_host_said_before_the_last_change_is_marked(cache, clock):
    cache.put("cluster_info", "n1", fake_node.peer("n1", "f", ["n1"]))
    clock[0] += 1
    cache.note_change()
    clock[0] += 1
    cache.put("cluster_info", "n2", fake_node.peer("n2", "f", ["n1", "n2"]))
    heard = peer_results.read_peer_results(cache.build_observations())
    assert {report.host: report.outdated for report in heard.reports} == {"n1": True, "n2": False}


def test_what_is_older_than_two_minutes_counts_no_more(cache, clock):
    cache.put("cluster_info", "n1", {})
    cache.put("ledger", "store", {"folded": {}})
    clock[0] += 120.0
    assert list(cache.build_observations()["peers"]) == ["n1"]
    clock[0] += 0.1
    assert (cache.build_observations()["peers"], cache.build_observations()["ledger"]) == ({}, None)


def test_what_comes_from_the_future_counts_not(cache, clock):
    cache.put("cluster_info", "n1", {})
    clock[0] -= 1
    assert cache.build_observations()["peers"] == {}


def test_the_last_ledger_counts(cache, clock):
    cache.put("ledger", "store", {"head": 1})
    clock[0] += 1
    cache.put("ledger", "store2", {"head": 2})
    assert cache.build_observations()["ledger"] == {"head": 2}


def test_a_plan_gets_the_last_word_of_each_host_since_the_last_change(cache, clock):
    cache.put("backup_info", "store", {"backups": []})
    cache.note_change()
    for host in ("n1", "n2"):
        clock[0] += 1
        cache.put("cluster_info", host, {"membership": "member"})
        cache.note_silence("n3", diagnose_connection("timed out"))
    clock[0] += 1
    cache.note_silence("n1", diagnose_connection("timed out"))
    cache.put("failed", "n2", {"msg": "no Python"})
    cache.put("cluster_info", "n3", {"membership": "none"})
    observations = cache.collect_reports(cache.window())
    assert observations["silent"] == {"n1": diagnose_connection("timed out").as_dict(), "n2": {"msg": "no Python"}}
    assert (observations["cluster_info"], observations["backup_info"]) == ({"n3": {"membership": "none"}}, {})


def test_later_plans_keep_what_the_first_has_seen_and_get_nothing_from_an_earlier_goal(cache, clock):
    cache.put("canary", "service", {"writing": "before production was lost"})
    clock[0] += 1
    cache.note_change()
    clock[0] += 1
    cache.put("cluster_info", "n1", {"membership": "member"})
    window = cache.window()
    clock[0] += 3600
    cache.note_change()
    observations = cache.collect_reports(window)
    assert (list(observations["cluster_info"]), observations["canary"]) == (["n1"], {})


def test_a_slow_host_makes_nothing_of_its_observation_expire_but_for_guards(cache, clock):
    cache.note_observation("earlier task")
    cache.put("cluster_info", "earlier", {"membership": "none"})
    for host in ("quick", "slow"):
        clock[0] += 300
        cache.note_observation("task")
        cache.put("cluster_info", host, {"membership": "none"})
    assert list(cache.collect_reports(cache.window(just_observed=True))["cluster_info"]) == ["quick", "slow"]
    assert (
        list(cache.collect_reports(cache.window())["cluster_info"])
        == list(cache.build_observations()["peers"])
        == ["slow"]
    )


def test_objects_of_ansible_in_a_result_do_not_stop_a_run(cache):
    """Since ansible-core 2.19, failed tasks have their error as an object."""
    cache.put("backup_ship", "store1", {"failed": True, "error": ValueError("no deliveries")})
    assert cache.recall("backup_ship", "store1", None, 10)["error"] == "no deliveries"


def test_nobody_else_can_look_into_the_cache(cache):
    cache.put("cluster_info", "n1", {})
    assert stat.S_IMODE(Path(cache.directory).stat().st_mode) == 0o700
    for path in Path(cache.directory).iterdir():
        assert stat.S_IMODE(path.stat().st_mode) == 0o600, path


def _put(directory, host):
    ObservationCache(directory).put("cluster_info", host, {"membership": "member"})


def test_workers_that_testify_at_once_are_all_heard(tmp_path):
    directory = str(tmp_path / "cache")
    context = multiprocessing.get_context("fork")
    workers = [context.Process(target=_put, args=(directory, f"n{index}")) for index in range(8)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert len(ObservationCache(directory).build_observations()["peers"]) == 8


class Task:
    """The attributes of a task that an action plugin reads."""

    def __init__(self, args, delegate_to=None, async_val=0, check_mode=False):
        self.args, self.delegate_to, self.async_val, self.check_mode = args, delegate_to, async_val, check_mode
        self.path = "/home/operator/play.yml:3"

    def get_path(self):
        return self.path


@pytest.fixture
def action(monkeypatch, tmp_path):
    """A function that runs an action plugin. It returns the result and the options of each module call.

    With :class:`CallOptions` in place of the task's variables, it calls the module as a job does.
    """
    monkeypatch.setattr(observation_cache.C, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(ActionBase, "run", lambda self, tmp=None, task_vars=None: {})

    def run(module, task, answer, task_vars=()):
        plugin = object.__new__(plugins.ActionModule)
        task.action = f"kmsops.fortanix_dsm.{module}"
        plugin._task = task
        plugin._connection = types.SimpleNamespace(transport="local")
        plugin._templar = types.SimpleNamespace(template=lambda value: value)
        seen = []

        def execute(**options):
            seen.append(options)
            if isinstance(answer, Exception):
                raise answer
            return dict(answer)

        plugin._execute_module = execute
        known = {"inventory_hostname": "alias"}
        if isinstance(task_vars, CallOptions):
            running = RunningTask(task, plugin._connection, known, plugin._templar.template, execute)
            return ModuleCall(running, module, task.args, task_vars).run(), seen
        return plugin.run(task_vars={**known, **dict(task_vars)}), seen

    return run


REUSE = CallOptions(reuse_seconds=60)


def test_a_member_is_asked_once_until_a_cluster_changes(action):
    info, asked = {"membership": "member"}, {"kubeconfig": "/etc/kubernetes/admin.conf"}

    def ask(arguments, task_vars=REUSE):
        answer, seen = action("cluster_info", Task(arguments, delegate_to="n1"), info, task_vars)
        assert answer["membership"] == "member"
        return len(seen)

    assert ask(asked, {}) == 1
    assert ask({**asked, "timeout": 5}) == 0
    assert ask({"kubeconfig": "/root/admin.conf"}) == 1, "another question"
    assert ask(asked) == 1 and ask(asked) == 0
    assert ask(asked, {}) == 1, "a task of a person always asks"
    for module in ("cluster_remove", "cluster_join"):
        action(module, Task({}), {"changed": True})
        assert ask(asked) == 1 and ask(asked) == 0
    action("restore", Task({}, check_mode=True), {"changed": True})
    assert ask(asked) == 0, "check mode changes nothing"


def test_a_host_that_was_silent_a_moment_ago_is_not_asked_again(action, monkeypatch):
    def ask(answer, task_vars=REUSE):
        return action("cluster_info", Task({}, delegate_to="n1"), answer, task_vars)

    silent = AnsibleConnectionFailure("Connection timed out")
    with pytest.raises(AnsibleConnectionFailure, match="timed out"):
        ask(silent)
    answer, seen = ask({"membership": "member"})
    assert (answer["skipped"], seen) == (True, []) and answer["msg"] == "no response (SSH timed out)"
    now = time.monotonic() + 61
    monkeypatch.setattr(observation_cache.ObservationCache.__init__, "__defaults__", (None, lambda: now))
    assert ask({"membership": "member"})[0]["membership"] == "member"


def test_other_members_are_not_asked_where_one_healthy_member_is_enough(action):
    healthy = {"membership": "member", "cluster": {"state": "full"}}

    def ask(host, answer, hosts=("n1", "n2", "n3")):
        task_vars = CallOptions(reuse_seconds=60, one_of=hosts)
        return action("cluster_info", Task({}, delegate_to=host), answer, task_vars)

    assert len(ask("n1", {"membership": "member", "cluster": {"state": "read_only"}})[1]) == 1
    assert len(ask("n2", healthy)[1]) == 1, "n1 has lost its quorum"
    answer, seen = ask("n3", healthy)
    assert (answer["skipped"], answer["msg"], seen) == (True, "n3 was not queried because n2 has already responded", [])
    assert ask("n2", healthy)[0]["membership"] == "member", "its own recent result is used"
    assert len(ask("n3", healthy, hosts=[])[1]) == 1, "all are asked"
    action("cluster_join", Task({}), {"changed": True})
    assert len(ask("n3", healthy)[1]) == 1, "the cluster has changed since"


GUARDS = ["cluster_create", "cluster_remove", "cluster_reset", "restore"]


@pytest.mark.parametrize("module", GUARDS)
def test_a_task_cannot_testify_for_others(action, module):
    result, seen = action(module, Task({"confirm": "dr1", "observations": {"peers": {}}}), {})
    assert (result["failed"], result["error_code"], seen) == (True, "OBSERVATIONS_GIVEN", [])


def test_a_guard_gets_what_was_said_in_this_run(action):
    info = {"membership": "member", "invocation": {"module_args": {}}, "cluster": {"nodes": []}}
    action("cluster_info", Task({}, delegate_to="n1"), info)
    action("cluster_info", Task({}), info)
    action("ledger", Task({}, delegate_to="store"), {"folded": {"members": []}})
    _result, seen = action("cluster_reset", Task({"confirm": "dr1"}), {"changed": True})
    (options,) = seen
    assert options["module_name"] == "kmsops.fortanix_dsm.cluster_reset"
    heard = options["module_args"]["observations"]
    assert sorted(heard["peers"]) == ["alias", "n1"]
    assert "invocation" not in heard["peers"]["n1"]
    assert heard["ledger"] == {"folded": {"members": []}}
    assert options["module_args"]["confirm"] == "dr1"


@pytest.mark.parametrize(
    ("task", "answer"),
    [
        (Task({}), {"failed": True, "membership": "member"}),
        (Task({}), {"unreachable": True}),
        (Task({}, async_val=60), {"ansible_job_id": "1", "started": 1}),
    ],
)
def test_who_fails_or_runs_in_the_background_testifies_nothing(action, task, answer):
    action("cluster_info", task, answer)
    _result, seen = action("cluster_reset", Task({}), {})
    assert seen[0]["module_args"]["observations"]["peers"] == {}


def test_the_event_log_is_read_again_after_another_module_has_worked_on_the_store(action):
    log, store = {"known": True, "folded": {"generations": []}, "cluster_id": "c"}, {"store": "/srv/dsm-store"}

    def reads():
        return len(action("ledger", Task({**store, "events": False}), log, REUSE)[1])

    assert (reads(), reads()) == (1, 0)
    action("backup_verify", Task(store), {"failed": True})
    assert (reads(), reads()) == (1, 0)


def test_a_host_that_may_be_silent_is_skipped_only_by_a_task_that_asks_for_it(action):
    """In a user's playbook the host counts as unreachable, as Ansible documents ``ignore_unreachable``."""
    silent, task = AnsibleConnectionFailure("ssh: connect to host n1 port 22: Connection refused"), Task({})
    task.delegate_to = "n1"
    with pytest.raises(AnsibleConnectionFailure):
        action("cluster_info", task, silent, {})
    answer, _seen = action("cluster_info", task, silent, {module_action.SKIP_SILENT: True})
    assert (answer["skipped"], answer["no_response"]) == (True, "n1")
    assert answer["msg"] == "no response (SSH connection refused)"


def test_a_module_gets_no_setting_that_its_task_does_not_pass(action):
    ObservationCache().put("plan", "", {"do": "remove", "waived": ["BELOW_MINIMUM"]})
    known = {"dsm_serial": "S1", "dsm_kubeconfig": "/root/admin.conf"}
    task = Task({"accept": ["NODE_UNKNOWN"]})
    _result, (call,) = action("cluster_join", task, {}, {**known, "hostvars": {"alias": known}})
    assert call["module_args"] == {"accept": ["NODE_UNKNOWN"]}


@pytest.mark.parametrize(("option", "variable"), module_action.MODULES["cluster_info"].node_options.items())
def test_in_the_collection_s_tasks_the_node_counts_before_module_defaults(action, option, variable):
    def passed(path, of_node):
        task = Task({option: "default"}, delegate_to="n1")
        task.path = path
        _result, (call,) = action("cluster_info", task, {}, {"hostvars": {"n1": {variable: of_node}}})
        return call["module_args"][option]

    of_role = f"{Path(module_action.__file__).parents[3]}/roles/join_node/tasks/join.yml:9"
    assert passed(of_role, "node") == "node"
    assert passed(of_role, None) == "default"
    assert passed("/home/operator/redirect.yml:3", "node") == "default"


OBSERVES = CallOptions(takes_read_back=True)


def observe_node(action, task_vars=OBSERVES, **arguments):
    task = Task({"config_path": "/config.yaml", **arguments})
    task._uuid = "observation"
    return action("cluster_info", task, {"release": "asked"}, task_vars)[0]["release"]


def restore_and_read_back(action, release="read back"):
    observe_node(action)
    task_vars = {module_action.READS_BACK: True, "dsm_config_path": "/config.yaml", "hostvars": {}}
    result, (call,) = action("restore", Task({}), {"node_state": {"release": release}}, task_vars)
    assert result == {} and call["module_args"]["read_back"]["config_path"] == "/config.yaml"


def test_what_a_step_has_read_back_answers_one_observation_and_counts_for_guards(action):
    restore_and_read_back(action)
    assert observe_node(action) == "read back"
    assert ObservationCache().build_observations()["peers"] == {"alias": {"release": "read back", "outdated": False}}
    assert observe_node(action) == "asked"


@pytest.mark.parametrize(("module", "host"), [("node_notes", "alias"), ("cluster_join", "n2")])
def test_a_node_is_asked_again_if_it_or_a_cluster_has_changed_since_it_was_read_back(action, module, host):
    restore_and_read_back(action)
    action(module, Task({}, delegate_to=host), {})
    assert observe_node(action) == "asked"


def test_a_node_is_asked_again_unless_what_was_read_back_fits(action, monkeypatch):
    restore_and_read_back(action)
    assert observe_node(action, task_vars={}) == "asked", "the task of a person"
    restore_and_read_back(action)
    assert observe_node(action, kubeconfig="/other") == "asked"
    restore_and_read_back(action, release="5.********")
    assert observe_node(action) == "asked"
    restore_and_read_back(action)
    monkeypatch.setattr(read_back, "READ_BACK_SECONDS", 0.0)
    assert observe_node(action) == "asked"
