#!/usr/bin/python3
"""Reads config-keys through librados, each once. usage: get-all.py CONF COUNT BYTES; prints one line of JSON.

The keys are cold/0000000 and so on, in an order in which none is near the last. Each value must have BYTES bytes.
"""
import json
import sys
import time

import rados

conf, count, size = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
STRIDE = 7919

handle = rados.Rados(conffile=conf)
handle.connect()
latencies = []
for i in range(count):
    command = {'prefix': 'config-key get', 'key': f'cold/{i * STRIDE % count:07}'}
    began = time.monotonic()
    code, value, text = handle.mon_command(json.dumps(command), b'')
    latencies.append(time.monotonic() - began)
    if code != 0 or len(value) != size:
        sys.exit(f'{command} gave {code}, {len(value)} bytes: {text}')
latencies.sort()
print(json.dumps({
    'p50Ms': latencies[count // 2] * 1e3,
    'p99Ms': latencies[int(count * 0.99)] * 1e3,
    'maxMs': latencies[-1] * 1e3,
}))
handle.shutdown()
