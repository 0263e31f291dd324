#!/usr/bin/python3
"""The load of `make bench ARGS="--rows soak"`, through librados. usage: soak.py CONF SECONDS RATE; prints one line of JSON.

Each kind of work has a client, and together they offer RATE writes a second. They remove what they create, so that only the
history of `config set` grows. One more client opens a session, reads and leaves, once for ten writes.
"""
import itertools
import json
import sys
import threading
import time

import rados

conf, seconds, rate = sys.argv[1], float(sys.argv[2]), float(sys.argv[3])


def command(prefix: str, **fields) -> str:
    return json.dumps({'prefix': prefix, **fields})


WRITES = [
    lambda i: [command('config-key set', key=f'small/{i % 100}', val=str(i))],
    lambda i: [command('config-key set', key=f'large/{i % 10}', val=f'{i:060000}')],
    lambda i: [command('auth get-or-create', entity=f'client.soak{i}', caps=['mon', 'allow r']),
               command('auth rm', entity=f'client.soak{i}')],
    lambda i: [command('config set', who='osd', name='osd_max_backfills', value=str(1 + i % 9))],
    lambda i: [command('log', logtext=[f'line {i}'])],
    lambda i: [command('osd pool create', pool=f'p{i}', pg_num=8),
               command('osd pool rm', pool=f'p{i}', pool2=f'p{i}', yes_i_really_really_mean_it=True)],
    lambda i: [command('osd crush add-bucket', name=f'h{i}', type='host'), command('osd crush rm', name=f'h{i}')],
    lambda i: [command('health mute', code=f'CODE_{i}', sticky=True), command('health unmute', code=f'CODE_{i}')],
    lambda i: [command('fs flag set', flag_name='enable_multiple', val=str(i % 2), yes_i_really_mean_it=True)],
    lambda i: [command('mgr module enable', module='soak', force='--force'), command('mgr module disable', module='soak')],
]
READS = ['status', 'osd dump', 'auth ls', 'config dump', 'log last', 'fs dump']

PAUSE = len(WRITES) / rate
began = time.monotonic()
counts = {'writes': 0, 'sessions': 0, 'failures': 0}
lock = threading.Lock()


def count(what: str, code: int, text: str) -> None:
    with lock:
        counts[what if code == 0 else 'failures'] += 1
    if code != 0:
        print(f'{conf}: {what}: {code} {text}', file=sys.stderr)


def paced(items, offset: float):
    """A client that an election has delayed catches up afterwards."""
    for i, item in enumerate(items):
        time.sleep(max(0, began + (i + offset) * PAUSE - time.monotonic()))
        if time.monotonic() >= began + seconds:
            return
        yield item


def write(kind: int) -> None:
    with rados.Rados(conffile=conf) as handle:
        for text in paced((text for i in itertools.count() for text in WRITES[kind](i)), kind / len(WRITES)):
            code, _, reply = handle.mon_command(text, b'')
            count('writes', code, f'{text[:80]}: {reply}')


threading.excepthook = lambda failure: count('writes', -1, repr(failure.exc_value))
threads = [threading.Thread(target=write, args=(kind,)) for kind in range(len(WRITES))]
for thread in threads:
    thread.start()
for prefix in paced(itertools.cycle(READS), 0):
    try:
        with rados.Rados(conffile=conf) as session:
            result, _, message = session.mon_command(command(prefix), b'')
            count('sessions', result, message)
    except rados.Error as error:
        count('sessions', -1, str(error))
for thread in threads:
    thread.join()
print(json.dumps(counts))
