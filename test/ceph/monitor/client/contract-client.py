"""Reads rounds of commands, sends those of a round through a librados client each, and prints their replies with their times."""
import json
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

sys.path.append(os.path.join(os.path.dirname(__file__), '../../../../tools/harness/real'))
from pinned import connected  # noqa: E402


def ask(handle, fields):
    began = time.monotonic()
    code, data, text = handle.mon_command(json.dumps(fields), b'')
    return {'fromMs': began * 1000, 'toMs': time.monotonic() * 1000, 'code': code, 'text': text, 'data': data.decode()}


handles = [connected(sys.argv[1]) for _ in range(int(sys.argv[2]))]
with ThreadPoolExecutor(len(handles)) as threads:
    for line in sys.stdin:
        print(json.dumps(list(threads.map(ask, handles, json.loads(line)))), flush=True)
