"""Runs tests of qa/tasks, unmodified, on the cluster of a case, with stand-ins for the few parts of teuthology that they use.

tasks.py NAME...       modules, classes or tests, such as cephfs.test_admin.TestFsNew
tasks.py FILE.yaml...  the steps of a suite
Nothing is mounted: a test that touches files of CephFS is skipped at that point, and CapTester checks only the monitor's side.
"""
import contextlib, functools, glob, importlib.machinery, io, json, logging, os, shlex, subprocess, sys, tempfile, threading, time, unittest
from types import SimpleNamespace as Bag
from unittest.mock import MagicMock
import yaml

say = functools.partial(print, flush=True)


class Absent:
    """Imports the framework's modules as mocks."""
    def find_spec(self, name, *_):
        if name.split('.')[0] in ('teuthology', 'gevent', 'IPy', 'paramiko'):
            return importlib.machinery.ModuleSpec(name, self, is_package=True)
    def create_module(self, spec): return MagicMock(__path__=[])
    def exec_module(self, module): pass


class CommandFailedError(Exception):
    def __init__(self, command, exitstatus):
        self.command, self.exitstatus = command, exitstatus


class MaxWhileTries(Exception): pass
class Raw(str): pass


@contextlib.contextmanager
def safe_while(sleep=6, tries=10, action='', _raise=True, **_):
    count = 0
    def proceed():
        nonlocal count
        count += 1
        if count > tries > 0:
            if _raise: raise MaxWhileTries(action)
            return False
        time.sleep(sleep * (count > 1))
        return True
    yield proceed


class Process:
    def __init__(self, args, stdin=None, stdout=None, stderr=None, wait=True, check_status=True, **_):
        if not isinstance(args, str):
            args = ' '.join(a if isinstance(a, Raw) else shlex.quote(str(a)) for a in args)
        for prefix in ('sudo ', 'adjust-ulimits ceph-coverage /tmp/test/archive/coverage ', 'daemon-helper kill '):
            args = args.removeprefix(prefix)
        if ' bench ' in args and ' -b ' not in args: args += ' -b 4096 --max-objects 200'  # the OSDs keep their data in memory
        if args in ('id -u', 'id -g'): args = 'echo 1000'  # the tests expect an ordinary user
        say(time.strftime('%T'), '+', args)
        self.args, self.stdout, self.stderr, self.check = args, stdout, stderr, check_status
        self.child = subprocess.Popen(['bash', '-c', args], stdin=-1, stdout=-1, stderr=-1, bufsize=0)
        self.stdin = Bag(close=self.child.kill)
        self.readers = [threading.Thread(target=self.read, args=a, daemon=True) for a in ((self.child.stdout, stdout), (self.child.stderr, stderr))]
        for reader in self.readers: reader.start()
        if isinstance(stdin, io.IOBase): stdin = stdin.read()
        if isinstance(stdin, (str, bytes)): self.child.stdin.write(os.fsencode(stdin))
        self.child.stdin.close()
        if wait: self.wait()
    def read(self, pipe, to):
        with pipe:
            while data := pipe.read(65536):
                if pipe is self.child.stderr or len(data) < 400: say('   ', os.fsdecode(data[:400]).strip())
                if isinstance(to, io.IOBase): to.write(os.fsdecode(data) if isinstance(to, io.StringIO) else data)
    finished = property(lambda self: self.child.poll() is not None)
    def wait(self):
        self.exitstatus = self.returncode = self.child.wait()
        for reader in self.readers: reader.join(5)
        if self.exitstatus and self.check: raise CommandFailedError(self.args, self.exitstatus)


class Remote:
    hostname = name = shortname = 'localhost'
    run = Process
    def sh(self, args, **more): return Process(args, **{'stdout': io.StringIO(), **more}).stdout.getvalue()
    def mktemp(self, data='', **_):
        with tempfile.NamedTemporaryFile('w', delete=False) as f: f.write(data)
        return f.name


class Daemon:
    def __init__(self, kind, name, cluster=None): self.kind, self.id_, self.remote = kind, str(name), remote
    def running(self):
        with contextlib.suppress(OSError, ValueError), open(f'/run/ceph/ceph-{self.kind}.{self.id_}.pid') as f:
            pid = int(f.read())
            return pid > 1 and os.path.exists(f'/proc/{pid}') and pid
    def signal(self, number, silent=False):
        if pid := self.running(): os.kill(pid, number)
        return pid
    def stop(self):
        pid = self.signal(15 if self.kind == 'osd' else 9)  # memstore saves its data only when it stops in order
        while pid and os.path.exists(f'/proc/{pid}'): time.sleep(0.1)
    def restart(self):
        self.stop()
        subprocess.run([f'ceph-{self.kind}', '-i', self.id_], cwd='/tmp/case', check=True)
    start = restart


class NoMount:
    client_keyring_path = cephfs_name = cephfs_mntpt = None
    hostfs_mntpt = '/none'
    def __init__(self, name): self.client_id, self.client_remote = name, remote
    is_mounted = mount_wait = umount_wait = teardown = remount = wait_until_mounted = lambda *_, **__: None
    def __getattr__(self, name): raise unittest.SkipTest('needs a mount')


def names(_, kind): return ['0', '1'] if kind == 'client' else sorted(p.split('-')[-1] for p in glob.glob(f'/var/lib/ceph/{kind}/ceph-*'))
def provide(module, **values): importlib.import_module(module).configure_mock(**values)


remote = Remote()
sys.meta_path.insert(0, Absent())
sys.path[0] = os.environ['QA']
provide('gevent', Greenlet=object)
provide('gevent.greenlet', Greenlet=object)
provide('teuthology.exceptions', CommandFailedError=CommandFailedError, MaxWhileTries=MaxWhileTries)
provide('teuthology.contextutil', safe_while=safe_while, MaxWhileTries=MaxWhileTries)
provide('teuthology.orchestra.run', Raw=Raw, CommandFailedError=CommandFailedError)
provide('teuthology.parallel', parallel=lambda: contextlib.nullcontext(Bag(spawn=lambda f, *a: f(*a))))
provide('teuthology.misc', all_roles_of_type=names, get_testdir=lambda _: '/tmp/test', get_clients=lambda **_: [('0', remote)])
from tasks.ceph_manager import CephManager
from tasks.ceph_test_case import CephTestCase
from tasks.cephfs import caps_helper, filesystem
from tasks.mgr.mgr_test_case import MgrCluster

ctx = Bag(cluster=Bag(run=Process, only=lambda _: Bag(remotes={remote: []})), daemons=Bag(get_daemon=Daemon, iter_daemons_of_role=lambda _: []), config={})
manager = CephManager(remote, ctx, logger=logging.getLogger())
ctx.managers = {'ceph': manager}
ceph = manager.raw_cluster_cmd


def rotate(entity, kind, *keyrings):
    key = ceph('auth', 'rotate', f'--key-type={kind}', entity)
    for keyring in keyrings: Process(['ceph-authtool', keyring, '--import-keyring', remote.mktemp(key)])
    return key


def step(kind, how):
    say('STEP', kind, '' if kind == 'exec' else how)
    daemons = [Daemon(d[:3], n) for d in (how.get('daemons', []) if isinstance(how, dict) else []) for n in names(None, d[:3])]
    if kind == 'exec':
        for line in how['mon.a']: Process(' '.join(w for w in line.split(' ') if not w.startswith(('--debug_', '--log'))))
    elif kind == 'ceph':
        for who, options in how['cluster-conf'].items():
            for option, value in options.items(): ceph('config', 'set', who, option, str(value).lower())
    elif kind == 'ceph.healthy':
        manager.wait_for_all_osds_up(120), manager.flush_all_pg_stats(), manager.wait_for_clean(120)
        manager.wait_until_healthy(120, how.get('expected_checks', []))
    elif kind == 'ceph.key_prune':
        for entry in json.loads(ceph('auth', 'ls', '-f', 'json'))['auth_dump']:
            if entry['entity'].startswith(how[0].rstrip('*')): ceph('auth', 'rm', entry['entity'])
    elif kind == 'ceph.key_rotate':
        key = None
        for d in daemons:
            d.stop()
            if d.kind == 'osd': manager.mark_down_osd(d.id_)
            if d.kind != 'mon' or not key: key = rotate('mon.' if d.kind == 'mon' else f'{d.kind}.{d.id_}', how['key_type'])
            Process(['ceph-authtool', f'/var/lib/ceph/{d.kind}/ceph-{d.id_}/keyring', '--import-keyring', remote.mktemp(key)])
            d.start()
        if 'clients' in how: rotate('client.admin', how['key_type'], '/etc/ceph/ceph.client.admin.keyring')
    elif kind == 'ceph.restart':
        for d in daemons: d.restart()
        step('ceph.healthy', {})
    elif kind == 'sleep': time.sleep(how['duration'])
    elif kind == 'radosbench': Process('rados -p rbd bench 5 write -b 4096 -t 1')


if sys.argv[1].endswith('.yaml'):
    for file in sys.argv[1:]:
        for task in yaml.safe_load(open(file))['tasks']:
            for kind, how in task.items(): step(kind, how or {})
    sys.exit()

filesystem.FilesystemBase.pg_num = filesystem.FilesystemBase.pg_num_min = 2
for name in dir(caps_helper.CapTester):
    if name.startswith(('conduct_', 'run_mds_', '_create_test')): setattr(caps_helper.CapTester, name, lambda *_, **__: None)
case = CephTestCase
case.ctx, case.ceph_cluster, case.mgr_cluster = ctx, filesystem.CephCluster(ctx), names(None, 'mgr') and MgrCluster(ctx)
case.mounts = [NoMount(n) for n in names(None, 'client')]
if names(None, 'mds'):
    case.mds_cluster = filesystem.MDSCluster(ctx)
    for mount in case.mounts: ceph('auth', 'get-or-create', f'client.{mount.client_id}', 'mon', 'allow r')
ctx.conf_epoch = json.loads(ceph('config', 'log', '1', '-f', 'json'))[0]['version']


class Result(unittest.TestResult):
    def addSuccess(self, test): say('RESULT PASS', test.id())
    def addSkip(self, test, why): say('RESULT SKIP', test.id(), why)
    def addError(self, test, error):
        super().addError(test, error)
        say(self.errors[-1][1] + 'RESULT FAIL', test.id())
    addFailure = addError


sys.exit(not unittest.defaultTestLoader.loadTestsFromNames(['tasks.' + n for n in sys.argv[1:]]).run(Result()).wasSuccessful())
