#!/usr/bin/python3
"""Writes to a quorum until stdin ends. usage: writers.py CONF CLIENTS PAUSE_MS SOCKET...

For each monitor, named by its admin socket, CLIENTS clients begin there. Each acknowledged write is a line on stdout: when, in
milliseconds of CLOCK_MONOTONIC, and the client's number. The first line, `ready`, says that all are connected.
"""
import json
import os
import sys
import threading
import time

sys.path.append(os.path.join(os.path.dirname(__file__), '../harness/real'))
from pinned import connected  # noqa: E402

conf, clients, pause_ms, *sockets = sys.argv[1:]


def work(handle, name):
    i = 0
    while True:
        i += 1
        words = {'prefix': 'config-key set', 'key': f'gap/{name}', 'val': str(i)}
        if handle.mon_command(json.dumps(words), b'')[0] == 0:
            os.write(1, f'{time.monotonic() * 1e3:.1f} {name}\n'.encode())
        time.sleep(float(pause_ms) / 1e3)


handles = [connected(conf, socket) for socket in sockets for _ in range(int(clients))]
print('ready', flush=True)
for name, handle in enumerate(handles):
    threading.Thread(target=work, args=(handle, name), daemon=True).start()
sys.stdin.read()
os._exit(0)
