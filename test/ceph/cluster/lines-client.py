"""Asks several clusters the same lines at the same time. usage: lines-client.py CONF...

A request is a line of JSON on stdin, a list of [line, names], where a line is what one types after `ceph` and names are
of the formats that it is asked for. The reply is a line with a list for each cluster: for each line its replies, each
[code, text, data] as librados gives them, that is before `ceph` makes output and exit code of them.

Words of a line beside the command: `-i FILE` sends that file of the directory `lines`, or what an earlier `-o FILE` kept;
`tell mon.a` and `daemon mon.a` ask one monitor, by message or by its admin socket. A line that begins with { is sent as
it is. The arguments are typed by ceph_argparse, as `ceph` does it; obsolete commands, which `ceph` hides, are sent too.
Where they do not fit, nothing is sent, and the code is null. A monitor that does not reply ends the program.
"""
import contextlib
import errno
import io
import json
import os
import shlex
import socket
import struct
import sys
from concurrent.futures import ThreadPoolExecutor

import ceph_argparse
import rados

HERE = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'lines')


def words_of(signature):
    """The literal words that a command begins with."""
    words = []
    for part in signature:
        if part.t is not ceph_argparse.CephPrefix:
            break
        words.append(part.instance.prefix)
    return words


class Signatures:
    def __init__(self, described):
        self.commands = []
        for command in ceph_argparse.parse_json_funcsigs(described.decode(), 'cli').values():
            self.commands.append((words_of(command['sig']), command))
        self.commands.sort(key=lambda known: (-len(known[0]), sum(bool(part.req) for part in known[1]['sig'])))

    def parse(self, words):
        problem = 'no such command'
        for prefix, command in self.commands:
            if words[:len(prefix)] != prefix:
                continue
            try:
                flags = command.get('flags', 0)
                # It also prints what it raises.
                with contextlib.redirect_stderr(io.StringIO()):
                    fields = ceph_argparse.validate(words, command['sig'], flags)
                return fields, 'w' not in command.get('perm', '')
            except ceph_argparse.ArgumentError as error:
                problem = str(error)
        raise ValueError(f'{" ".join(words)}: {problem}')


class Cluster:
    def __init__(self, conf):
        self.conf = conf
        self.directory = os.path.dirname(conf)
        self.handle = rados.Rados(conffile=conf)
        self.handle.connect()
        self.files = {}
        self.signatures = {}

    def socket(self, monitor, command):
        with socket.socket(socket.AF_UNIX) as connection:
            connection.connect(f'{self.directory}/ceph-{monitor}.asok')
            connection.sendall(command.encode() + b'\0')
            with connection.makefile('rb') as reader:
                size, = struct.unpack('>I', reader.read(4))
                return 0, reader.read(size), ''

    def send(self, way, monitor, command, data):
        if way == 'daemon':
            return self.socket(monitor, command)
        answer = self.handle.mon_command(command, data, target=monitor and monitor.removeprefix('mon.'))
        if answer[0] == -errno.ETIMEDOUT:
            print(f'cluster {sys.argv.index(self.conf)} does not reply to {command}', file=sys.stderr, flush=True)
            os._exit(1)
        return answer

    def parse(self, way, monitor, words):
        key = way, monitor
        if key not in self.signatures:
            described = self.send(way, monitor, '{"prefix": "get_command_descriptions"}', b'')[1]
            self.signatures[key] = Signatures(described)
        return self.signatures[key].parse(words)

    def read(self, name):
        if name in self.files:
            return self.files[name]
        with open(os.path.join(HERE, name), 'rb') as file:
            return file.read()

    def option(self, words, name):
        if name not in words:
            return None
        at = words.index(name)
        value = words[at + 1]
        del words[at:at + 2]
        return value

    def ask(self, line, formats):
        way, monitor = 'command', None
        if line.startswith('{'):
            commands = [line]
            source = target = None
        else:
            words = shlex.split(line)
            source, target, wanted = (self.option(words, name) for name in ('-i', '-o', '-f'))
            if words[0] in ('tell', 'daemon'):
                way, monitor, *words = words
            try:
                fields, reads = self.parse(way, monitor, words)
            except ValueError as problem:
                return [[None, str(problem), '']]
            chosen = [wanted] if wanted else formats if reads and not target else ['plain']
            commands = [json.dumps(fields if name == 'plain' else {**fields, 'format': name}) for name in chosen]
        answers = []
        for command in commands:
            code, data, text = self.send(way, monitor, command, self.read(source) if source else b'')
            if target:
                self.files[target] = data
            answers.append([code, text, data.decode('utf-8', 'backslashreplace')])
        return answers

    def run(self, lines):
        return [self.ask(*line) for line in lines]


with ThreadPoolExecutor() as pool:
    clusters = list(pool.map(Cluster, sys.argv[1:]))
    for request in sys.stdin:
        lines = json.loads(request)
        print(json.dumps(list(pool.map(lambda cluster: cluster.run(lines), clusters))), flush=True)
os._exit(0)
