"""Runs tests of qa/tasks on the cluster of a case.

run-tasks.py NAME...       modules, classes or tests, such as cephfs.test_admin.TestFsNew
run-tasks.py FILE.yaml...  the steps of a suite

Nothing is mounted, so tests that use files are skipped, and capabilities are checked only on the monitor's side.
"""
import json
import logging
import sys
import time
import unittest
from types import SimpleNamespace

import yaml

from stand_ins import Daemon, NoMount, Process, do_nothing, install, names_of, remote

install()

from tasks.ceph_manager import CephManager
from tasks.ceph_test_case import CephTestCase
from tasks.cephfs import caps_helper, filesystem
from tasks.mgr.mgr_test_case import MgrCluster

WAIT_SECONDS = 120

context = SimpleNamespace(
    cluster=SimpleNamespace(run=Process, only=lambda _: SimpleNamespace(remotes={remote: []})),
    daemons=SimpleNamespace(get_daemon=Daemon, iter_daemons_of_role=lambda _: []),
    config={})
manager = CephManager(remote, context, logger=logging.getLogger())
context.managers = {'ceph': manager}
ceph = manager.raw_cluster_cmd


def daemons_of(config):
    """For patterns such as `osd.*`."""
    return [Daemon(pattern[:3], name) for pattern in config.get('daemons', []) for name in names_of(pattern[:3])]


def execute(config):
    for line in config['mon.a']:
        Process(' '.join(word for word in line.split(' ') if not word.startswith(('--debug_', '--log'))))


def configure(config):
    for who, options in config['cluster-conf'].items():
        for option, value in options.items():
            ceph('config', 'set', who, option, str(value).lower())


def wait_until_healthy(config):
    manager.wait_for_all_osds_up(WAIT_SECONDS)
    manager.flush_all_pg_stats()
    manager.wait_for_clean(WAIT_SECONDS)
    manager.wait_until_healthy(WAIT_SECONDS, config.get('expected_checks', []))


def prune_keys(patterns):
    for entry in json.loads(ceph('auth', 'ls', '-f', 'json'))['auth_dump']:
        if entry['entity'].startswith(tuple(pattern.rstrip('*') for pattern in patterns)):
            ceph('auth', 'rm', entry['entity'])


def rotate_keys(config):
    keys = {}

    def rotate(entity, keyring):
        if entity not in keys:
            keys[entity] = remote.mktemp(ceph('auth', 'rotate', f'--key-type={config["key_type"]}', entity))
        Process(['ceph-authtool', keyring, '--import-keyring', keys[entity]])

    for daemon in daemons_of(config):
        kind, name = daemon.kind, daemon.id_
        daemon.stop()
        if kind == 'osd':
            manager.mark_down_osd(name)
        rotate('mon.' if kind == 'mon' else f'{kind}.{name}', f'/var/lib/ceph/{kind}/ceph-{name}/keyring')
        daemon.start()
    if 'clients' in config:
        rotate('client.admin', '/etc/ceph/ceph.client.admin.keyring')


def restart(config):
    for daemon in daemons_of(config):
        daemon.restart()
    wait_until_healthy({})


STEPS = {
    'ceph': configure,
    'ceph.healthy': wait_until_healthy,
    'ceph.key_prune': prune_keys,
    'ceph.key_rotate': rotate_keys,
    'ceph.restart': restart,
    'exec': execute,
    'radosbench': lambda _: Process('rados -p rbd bench 5 write -b 4096 -t 1'),
    'sleep': lambda config: time.sleep(config['duration']),
}


def run_suite(paths):
    for path in paths:
        with open(path) as file:
            tasks = yaml.safe_load(file)['tasks']
        for task in tasks:
            for kind, config in task.items():
                print('step', kind, 'of', path)
                STEPS[kind](config or {})


def run_tests(names):
    filesystem.FilesystemBase.pg_num = filesystem.FilesystemBase.pg_num_min = 2
    for name in dir(caps_helper.CapTester):
        if name.startswith(('conduct_', 'run_mds_', '_create_test')):
            setattr(caps_helper.CapTester, name, do_nothing)
    CephTestCase.ctx = context
    CephTestCase.ceph_cluster = filesystem.CephCluster(context)
    CephTestCase.mgr_cluster = MgrCluster(context) if names_of('mgr') else None
    CephTestCase.mounts = [NoMount(name) for name in names_of('client')]
    if names_of('mds'):
        CephTestCase.mds_cluster = filesystem.MDSCluster(context)
        for name in names_of('client'):
            ceph('auth', 'get-or-create', f'client.{name}', 'mon', 'allow r')
    context.conf_epoch = json.loads(ceph('config', 'log', '1', '-f', 'json'))[0]['version']
    result = unittest.TextTestRunner(verbosity=2).run(unittest.defaultTestLoader.loadTestsFromNames(f'tasks.{name}' for name in names))
    sys.exit(0 if result.wasSuccessful() and result.testsRun > len(result.skipped) else 1)


if sys.argv[1].endswith('.yaml'):
    run_suite(sys.argv[1:])
else:
    run_tests(sys.argv[1:])
