"""A client that stays connected while a cluster is upgraded. usage: upgrade-client.py CONF commands|data

commands: sends each line of stdin as a command, and prints [code, output, text].
data:     writes numbered objects and files. For each line of stdin it writes once more, compares all that was ever written, and
          prints their count. It continues after the count of an earlier run.
"""
import json
import os
import select
import sys

import cephfs
import rados

PAUSE_S = 2
conf, mode = sys.argv[1:]
cluster = rados.Rados(conffile=conf, conf={'admin_socket': ''})
cluster.connect()


def send_commands():
    for line in sys.stdin:
        code, output, text = cluster.mon_command(line, b'')
        print(json.dumps([code, output.decode(), text]), flush=True)


def content(number):
    return f'{number} '.encode() * 100


def check_data():
    pool = cluster.open_ioctx('data')
    files = cephfs.LibCephFS(rados_inst=cluster)
    files.mount()
    count = sum(1 for _ in pool.list_objects())
    while True:
        is_asked = select.select([sys.stdin], [], [], PAUSE_S)[0]
        if is_asked and sys.stdin.readline() == '':
            return files.shutdown()
        file = files.open(f'/{count}', os.O_CREAT | os.O_WRONLY, 0o644)
        files.write(file, content(count), 0)
        files.fsync(file, 0)
        files.close(file)
        pool.write_full(str(count), content(count))
        count += 1
        for number in range(count) if is_asked else [count // 2]:
            file = files.open(f'/{number}', os.O_RDONLY)
            assert pool.read(str(number)) == files.read(file, 0, 8192) == content(number), number
            files.close(file)
        if is_asked:
            print(count, flush=True)


{'commands': send_commands, 'data': check_data}[mode]()
os._exit(0)
