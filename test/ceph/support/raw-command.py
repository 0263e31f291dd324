"""Sends commands to one monitor, as old clients do with all of them. usage: raw-command.py CONF ADMIN_SOCKET JSON...

A client takes any monitor, so it connects until the one with that admin socket has its session. The replies are a list
of JSON on stdout: code, text and data of each command, a character for each byte.
"""
import json
import subprocess
import sys

import rados

conf, socket, *commands = sys.argv[1:]


def connect():
    handle = rados.Rados(conffile=conf)
    handle.connect(timeout=60)
    sessions = json.loads(subprocess.check_output(['ceph', '--admin-daemon', socket, 'sessions']))
    if any(session['global_id'] == handle.get_instance_id() for session in sessions):
        return handle
    handle.shutdown()
    return connect()


handle = connect()
answers = [handle.mon_command(command, b'', timeout=60) for command in commands]
print(json.dumps([{'code': code, 'text': text, 'data': data.decode('latin-1')} for code, data, text in answers]))
