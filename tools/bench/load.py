#!/usr/bin/python3
"""Loads a quorum through librados. usage: load.py CONF KIND SECONDS CLIENTS [SOCKET]; prints one line of JSON.

KIND is write (config-key set), pool (osd pool create), read (mon stat), flag (osd set and unset: an osdmap epoch each),
or a command's prefix. Each client is a connection of its own with
one request under way at a time, to the monitor with the admin socket SOCKET, or to any.
In place of SECONDS, `200x` is a number of requests for each client.
"""
import json
import os
import sys
import threading
import time

sys.path.append(os.path.join(os.path.dirname(__file__), '../harness/real'))
from pinned import connected  # noqa: E402

conf, kind, amount, clients = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4])
seconds, requests = (float('inf'), int(amount[:-1])) if amount.endswith('x') else (float(amount), float('inf'))


def command(client: int, i: int) -> dict:
    if kind == 'write':
        return {'prefix': 'config-key set', 'key': f'bench/{client}', 'val': f'v{i}'}
    if kind == 'pool':
        return {'prefix': 'osd pool create', 'pool': f'bench-{client}-{i}', 'pg_num': 1, 'pgp_num': 1}
    if kind == 'flag':
        return {'prefix': 'osd unset' if i % 2 else 'osd set', 'key': 'noout'}
    return {'prefix': 'mon stat' if kind == 'read' else kind, 'format': 'json'}


socket = sys.argv[5] if len(sys.argv) > 5 else None

handles = [connected(conf, socket) for _ in range(clients)]
latencies = []
failures = []
lock = threading.Lock()
end = time.monotonic() + seconds


def work(client: int) -> None:
    own = []
    i = 0
    while time.monotonic() < end and i < requests:
        began = time.monotonic()
        code, _, text = handles[client].mon_command(json.dumps(command(client, i)), b'')
        own.append(time.monotonic() - began)
        if code != 0:
            failures.append(text)
        i += 1
    with lock:
        latencies.extend(own)


began = time.monotonic()
threads = [threading.Thread(target=work, args=(client,)) for client in range(clients)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
took = time.monotonic() - began
latencies.sort()
count = len(latencies)
print(json.dumps({
    'count': count,
    'perSecond': count / took,
    'p50Ms': latencies[count // 2] * 1e3,
    'p99Ms': latencies[int(count * 0.99)] * 1e3,
    'failures': len(failures),
    'failure': failures[0] if failures else '',
}))
for handle in handles:
    handle.shutdown()
