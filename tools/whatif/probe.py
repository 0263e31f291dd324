"""Reads and writes objects as a new client, and prints how many requests fail or hang.

    probe.py CONF fill|check PATIENCE POOL...

It gives up when no request has finished for PATIENCE seconds. `fill` writes the objects that `check` reads.
"""
import os
import sys
import time

import rados

OBJECTS = 48
conf, mode, patience, *pools = sys.argv[1:]
client = rados.Rados(conffile=conf, conf={'admin_socket': '', 'log_file': '', 'client_mount_timeout': '30'})
results, requests = [], []


def send(io, number):
    data = bytes([number]) * 20_000
    name = f'kept{number}' if mode == 'fill' else f'new{number}'
    requests.append((io, io.aio_write_full(name, data, lambda done: results.append(done.get_return_value() >= 0))))
    if mode == 'check':
        requests.append((io, io.aio_read(f'kept{number}', len(data), 0, lambda _, read: results.append(read == data))))


try:
    client.connect()
    existing = list(filter(client.pool_exists, pools))
except rados.TimedOut:
    existing = []
for pool in existing:
    context = client.open_ioctx(pool)
    for n in range(OBJECTS):
        send(context, n)
seen, since = 0, time.monotonic()
while len(results) < len(requests) and time.monotonic() - since < float(patience):
    time.sleep(0.05)
    if len(results) > seen:
        seen, since = len(results), time.monotonic()
print(len(pools) * OBJECTS * (2 if mode == 'check' else 1) - sum(results), flush=True)
# An orderly shutdown would wait for the requests that hang.
os._exit(0)
