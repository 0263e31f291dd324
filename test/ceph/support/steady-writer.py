"""Writes new objects and files without a pause. usage: steady-writer.py CONF POOL

Prints `writing` when both clients have written. A line on stdin ends that. Then stdout has a line of JSON: how many objects and
files were acknowledged, which of them new clients cannot read as they were written, and what failed.
"""
import json
import os
import sys
import threading
import time

import cephfs
import rados

conf, pool = sys.argv[1:]
PAUSE_S = 0.1
OVERDUE_S = 90
# Several clients of one process would want the same socket.
OWN = {'admin_socket': ''}


mounted = []


def objects():
    handle = rados.Rados(conffile=conf, conf=OWN)
    handle.connect()
    ioctx = handle.open_ioctx(pool)
    return lambda name: ioctx.write_full(name, name.encode()), lambda name: ioctx.read(name).decode()


def files():
    system = cephfs.LibCephFS(conffile=conf, conf=OWN, auth_id='admin')
    system.mount()
    mounted.append(system)

    def write(name):
        file = system.open(f'/{name}', os.O_CREAT | os.O_WRONLY, 0o644)
        system.write(file, name.encode(), 0)
        system.fsync(file, False)
        system.close(file)

    def read(name):
        file = system.open(f'/{name}', os.O_RDONLY)
        text = system.read(file, 0, 100).decode()
        system.close(file)
        return text

    return write, read


KINDS = {'objects': objects, 'files': files}
acknowledged = {kind: [] for kind in KINDS}
failures = []
stopping = threading.Event()


def run(kind):
    try:
        write, _ = KINDS[kind]()
        names = acknowledged[kind]
        # The last write begins after the line, so it shows that this client still works.
        for is_last in iter(lambda: stopping.wait(PAUSE_S), None):
            name = f'steady.{os.getpid()}.{len(names)}'
            write(name)
            names.append(name)
            if is_last:
                return
    except Exception as error:
        failures.append(f'{kind}: {error!r}')


threads = [threading.Thread(target=run, args=(kind,), daemon=True) for kind in KINDS]
for thread in threads:
    thread.start()
while not all(acknowledged.values()) and not failures:
    time.sleep(PAUSE_S)
print('writing', flush=True)
sys.stdin.readline()
stopping.set()
for kind, thread in zip(KINDS, threads):
    thread.join(OVERDUE_S)
    if thread.is_alive():
        failures.append(f'{kind}: a write takes more than {OVERDUE_S} s')
wrong = []
for kind, names in acknowledged.items():
    _, read = KINDS[kind]()
    wrong += [name for name in list(names) if read(name) != name]
counts = {kind: len(names) for kind, names in acknowledged.items()}
# Otherwise the next client would wait a minute for the rights that these hold.
for system in mounted if not failures else []:
    system.unmount()
print(json.dumps({'counts': counts, 'wrong': wrong, 'failures': failures}), flush=True)
os._exit(0)
