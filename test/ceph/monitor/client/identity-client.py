"""Creates self-managed snapshots of the pool `p`, and prints their ids. usage: identity-client.py CONF fork|repeat

fork:   The program connects once, and then forks three jobs in turn. Each prints its address and its id.
repeat: It prints its global id, waits for a line of input, and creates two snapshots.
"""
import os
import sys

import rados

conf, mode = sys.argv[1:]


def connect():
    handle = rados.Rados(conffile=conf)
    handle.connect(timeout=60)
    return handle


def snapshot(handle):
    with handle.open_ioctx('p') as pool:
        return pool.create_self_managed_snap()


if mode == 'fork':
    connect().shutdown()
    for _ in range(3):
        if os.fork() == 0:
            try:
                job = connect()
                print(job.get_addrs(), snapshot(job), flush=True)
                job.shutdown()
            finally:
                os._exit(0)
        os.wait()
else:
    client = connect()
    client.wait_for_latest_osdmap()
    print(client.get_instance_id(), flush=True)
    sys.stdin.readline()
    print(snapshot(client), snapshot(client), flush=True)
    client.shutdown()
