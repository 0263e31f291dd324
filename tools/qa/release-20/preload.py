"""Makes calls of `ceph` cheap: most of their CPU time goes into imports and into parsing the monitor's command table.

This server does both once, and writes a small client to /mnt/bin/ceph. The client passes its arguments, environment and standard
streams, and a fork of the server runs /usr/bin/ceph with them. Each call still logs in, and asks the monitor for the table.
"""
import copy
import gc
import marshal
import os
import signal
import socket
import sys
import threading
import traceback

import ceph_argparse

PROGRAM = '/usr/bin/ceph'
SOCKET = '/mnt/preload.socket'
# A fork leaves a table here that the server has not parsed yet.
NEW_TABLE = '/mnt/table'
REQUEST_BYTES_MAX = 1 << 20
# If the fork dies without an exit code, the client reports that of SIGABRT.
CLIENT = f'''#!/usr/bin/python3 -IS
import _socket, marshal, posix, sys
server = _socket.socket(_socket.AF_UNIX, _socket.SOCK_SEQPACKET)
server.connect('{SOCKET}')
streams = b''.join(n.to_bytes(4, sys.byteorder) for n in range(3))
server.sendmsg([marshal.dumps((sys.argv[1:], posix.environ, posix.getcwd()))], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, streams)])
posix._exit((server.recv(1) or [134])[0])
'''

parse_table = ceph_argparse.parse_json_funcsigs
count_matches = ceph_argparse.matchnum
exit_at_once = os._exit
tables = {}


def cached_table(text, consumer):
    if text in tables:
        # The caller changes the table, so a fork uses it only once.
        return tables.pop(text)
    with open(f'{NEW_TABLE}.{os.getpid()}', 'w') as file:
        file.write(text)
    os.rename(file.name, NEW_TABLE)
    return parse_table(text, consumer)


class LazySignature(list):
    """ceph_argparse.matchnum makes a deep copy of each signature, but mostly reads only its first word."""

    def __deepcopy__(self, memo):
        for word in map(copy.copy, self):
            word.instance = copy.copy(word.instance)
            yield word


def exit_with(client):
    client.recv(1)
    exit_at_once(1)


def serve(client, program):
    request, streams, *_ = socket.recv_fds(client, REQUEST_BYTES_MAX, 3)
    args, environment, directory = marshal.loads(request)
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    sys.stdin = open(0, closefd=False)
    sys.stdout = open(1, 'w', closefd=False)
    sys.stderr = open(2, 'w', buffering=1, closefd=False)
    os.environb.clear()
    os.environb.update(environment)
    os.chdir(directory)
    sys.argv = [PROGRAM, *args]
    threading.Thread(target=exit_with, args=[client], daemon=True).start()
    os._exit = sys.exit
    code = 0
    try:
        exec(program, {'__name__': '__main__', '__file__': PROGRAM})
    except SystemExit as end:
        code = end.code or 0
    except BaseException:
        traceback.print_exc()
        code = 1
    sys.stdout.flush()
    sys.stderr.flush()
    client.send(bytes([code & 255]))


def load():
    ceph_argparse.parse_json_funcsigs = cached_table
    ceph_argparse.matchnum = lambda args, signature, partial=False: count_matches(args, LazySignature(signature), partial)
    with open(PROGRAM) as file:
        program = compile(file.read(), PROGRAM, 'exec')
    module = {'__name__': 'ceph', '__file__': PROGRAM}
    exec(program, module)
    module['parse_cmdargs'](['status'])
    # A collection in a fork would copy all pages of the heap.
    gc.disable()
    return program


def main():
    program = load()
    listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    listener.bind(SOCKET)
    listener.listen()
    with open('/mnt/bin/ceph', 'w') as file:
        file.write(CLIENT)
    os.chmod(file.name, 0o755)
    if os.fork():
        exit_at_once(0)
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while True:
        client, _ = listener.accept()
        if os.path.exists(NEW_TABLE):
            with open(NEW_TABLE) as file:
                text = file.read()
            os.remove(NEW_TABLE)
            tables[text] = parse_table(text, 'cli')
        if not os.fork():
            try:
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                serve(client, program)
            finally:
                exit_at_once(0)
        client.close()


main()
