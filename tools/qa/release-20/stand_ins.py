"""Stand-ins for the parts of teuthology, Ceph's test framework, that the tests of qa/tasks use. All daemons run on the case's host."""
import contextlib
import glob
import importlib.machinery
import io
import os
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from types import SimpleNamespace
from unittest.mock import MagicMock

TESTDIR = os.environ['TESTDIR']
WRAPPERS = ('sudo ', f'adjust-ulimits ceph-coverage {TESTDIR}/archive/coverage ', 'daemon-helper kill ')
LOGGED_BYTES_MAX = 400


class MockImporter:
    """Imports the framework and its libraries as mocks."""

    def find_spec(self, name, *_):
        is_absent = name.split('.')[0] in ('teuthology', 'gevent', 'IPy', 'paramiko')
        return importlib.machinery.ModuleSpec(name, self, is_package=True) if is_absent else None

    def create_module(self, spec):
        return MagicMock(__path__=[])

    def exec_module(self, module):
        pass


class CommandFailedError(Exception):
    def __init__(self, command, exitstatus):
        self.command, self.exitstatus = command, exitstatus


class MaxWhileTries(Exception):
    pass


class Raw(str):
    """An argument that is not quoted."""


@contextlib.contextmanager
def safe_while(sleep=6, tries=10, action='', _raise=True, **_):
    count = 0

    def proceed():
        nonlocal count
        count += 1
        if count > tries > 0:
            if _raise:
                raise MaxWhileTries(action)
            return False
        if count > 1:
            time.sleep(sleep)
        return True

    yield proceed


def shell_line(args):
    line = args if isinstance(args, str) else ' '.join(arg if isinstance(arg, Raw) else shlex.quote(str(arg)) for arg in args)
    for wrapper in WRAPPERS:
        line = line.removeprefix(wrapper)
    if ' bench ' in line and ' -b ' not in line:
        # The OSDs keep their data in memory.
        return f'{line} -b 4096 --max-objects 200'
    # The tests expect an ordinary user.
    return 'echo 1000' if line in ('id -u', 'id -g') else line


class Process:
    def __init__(self, args, stdin=None, stdout=None, stderr=None, wait=True, check_status=True, **_):
        self.args, self.stdout, self.stderr, self.check_status = shell_line(args), stdout, stderr, check_status
        print(time.strftime('%T'), '+', self.args)
        pipe = subprocess.PIPE
        self.child = subprocess.Popen(['bash', '-c', self.args], stdin=pipe, stdout=pipe, stderr=pipe, bufsize=0)
        # Tests end a program under daemon-helper by closing its input.
        self.stdin = SimpleNamespace(close=self.child.kill)
        outputs = ((self.child.stdout, stdout), (self.child.stderr, stderr))
        self.readers = [threading.Thread(target=self.copy, args=pair, daemon=True) for pair in outputs]
        for reader in self.readers:
            reader.start()
        data = stdin.read() if isinstance(stdin, io.IOBase) else stdin
        if isinstance(data, (str, bytes)):
            self.child.stdin.write(os.fsencode(data))
        self.child.stdin.close()
        if wait:
            self.wait()

    def copy(self, pipe, target):
        with pipe:
            while data := pipe.read(65536):
                print('   ', data[:LOGGED_BYTES_MAX].decode(errors='replace').strip())
                if isinstance(target, io.IOBase):
                    target.write(os.fsdecode(data) if isinstance(target, io.StringIO) else data)

    @property
    def finished(self):
        return self.child.poll() is not None

    def wait(self):
        self.exitstatus = self.returncode = self.child.wait()
        for reader in self.readers:
            reader.join(5)
        if self.exitstatus and self.check_status:
            raise CommandFailedError(self.args, self.exitstatus)


class Remote:
    hostname = name = shortname = 'localhost'
    run = Process

    def sh(self, args, **more):
        return Process(args, **{'stdout': io.StringIO(), **more}).stdout.getvalue()

    def mktemp(self, data='', **_):
        with tempfile.NamedTemporaryFile('w', delete=False) as file:
            file.write(data)
        return file.name


remote = Remote()


class Daemon:
    def __init__(self, kind, name, cluster=None):
        self.kind, self.id_, self.remote = kind, str(name), remote

    def running(self):
        """The process id, or None."""
        with contextlib.suppress(FileNotFoundError, ValueError), open(f'/run/ceph/ceph-{self.kind}.{self.id_}.pid') as file:
            pid = int(file.read())
            return pid if os.path.exists(f'/proc/{pid}') else None

    def signal(self, number, silent=False):
        if pid := self.running():
            os.kill(pid, number)
        return pid

    def stop(self):
        # memstore saves its data only in an orderly shutdown.
        pid = self.signal(signal.SIGTERM if self.kind == 'osd' else signal.SIGKILL)
        while pid and os.path.exists(f'/proc/{pid}'):
            time.sleep(0.1)

    def restart(self):
        self.stop()
        subprocess.run([f'ceph-{self.kind}', '-i', self.id_], cwd='/tmp/case', check=True)

    start = restart


def do_nothing(*_, **__):
    pass


class NoMount:
    """Skips a test at the point where it first uses a file."""
    client_keyring_path = cephfs_name = cephfs_mntpt = None
    hostfs_mntpt = '/none'
    is_mounted = mount_wait = umount_wait = teardown = remount = wait_until_mounted = do_nothing

    def __init__(self, name):
        self.client_id, self.client_remote = name, remote

    def __getattr__(self, name):
        raise unittest.SkipTest('needs a mount')


def names_of(kind):
    return ['0', '1'] if kind == 'client' else sorted(path.split('-')[-1] for path in glob.glob(f'/var/lib/ceph/{kind}/ceph-*'))


def install():
    """Makes the package `tasks` of the checkout importable."""
    def provide(module, **values):
        importlib.import_module(module).configure_mock(**values)

    sys.meta_path.insert(0, MockImporter())
    sys.path.insert(0, os.environ['QA'])
    provide('gevent', Greenlet=object)
    provide('gevent.greenlet', Greenlet=object)
    provide('teuthology.exceptions', CommandFailedError=CommandFailedError, MaxWhileTries=MaxWhileTries)
    provide('teuthology.contextutil', safe_while=safe_while, MaxWhileTries=MaxWhileTries)
    provide('teuthology.orchestra.run', Raw=Raw, CommandFailedError=CommandFailedError)
    provide('teuthology.parallel', parallel=lambda: contextlib.nullcontext(SimpleNamespace(spawn=lambda run, *args: run(*args))))
    provide('teuthology.misc', all_roles_of_type=lambda _, kind: names_of(kind), get_testdir=lambda _: TESTDIR,
            get_clients=lambda **_: [('0', remote)])
