"""Sets config-keys with librados, and logs each message that it sends. usage: assumption-client.py CONF LOG TIMEOUT

It prints its global id. Each line of input has keys, which it sets at the same time; it then prints their return codes.
TIMEOUT is rados_mon_op_timeout.
"""
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import rados

conf, log, timeout = sys.argv[1:]
settings = {'log_file': log, 'log_to_file': 'true', 'debug_ms': '1', 'debug_monc': '10', 'rados_mon_op_timeout': timeout}
client = rados.Rados(conffile=conf, conf=settings)
client.connect()
client.wait_for_latest_osdmap()
print(client.get_instance_id(), flush=True)


def set_key(key):
    return client.mon_command(json.dumps({'prefix': 'config-key set', 'key': key, 'val': 'set'}), b'')[0]


for line in sys.stdin:
    with ThreadPoolExecutor(max_workers=8) as threads:
        calls = []
        for key in line.split():
            calls.append(threads.submit(set_key, key))
            time.sleep(0.1)
        print(*(call.result() for call in calls), flush=True)
client.shutdown()
