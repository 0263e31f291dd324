"""Types commands into terminals and tells what appears in them.

Reads JSON: {"columns": N, "directories": [where each terminal begins], "steps": [{"terminal": I, "type": TEXT, "until": REGEXP}]}.
Writes a line of JSON for each piece of output: [seconds since the first step, terminal, text]. A step begins when the one
before has shown what it waits for. Who looks at a recording has less time than who waits for a cluster: after PATIENCE_S of a
step the seconds that are told run HASTE times as fast. In the end what runs in the first terminal is stopped with Ctrl-C, which
is not told.
"""
import codecs
import fcntl
import json
import os
import pty
import re
import select
import struct
import sys
import termios
import time

KEY_S = 0.04
PAUSE_S = 1
PATIENCE_S = 3
HASTE = 8
STEP_S_MAX = 240
PROMPT = '$ '

plan = json.load(sys.stdin)


def open_terminal(directory):
    pid, master = pty.fork()
    if pid == 0:
        os.chdir(directory)
        environment = {**os.environ, 'PS1': PROMPT, 'TERM': 'dumb', 'TIMEFORMAT': '%1R s'}
        os.execvpe('bash', ['bash', '--noprofile', '--norc'], environment)
    fcntl.ioctl(master, termios.TIOCSWINSZ, struct.pack('HHHH', 50, plan['columns'], 0, 0))
    return master


masters = [open_terminal(directory) for directory in plan['directories']]
decoders = [codecs.getincrementaldecoder('utf-8')('replace') for _ in masters]
seen = ['' for _ in masters]
is_told = True
told = 0.0
heard = time.monotonic()
haste = 1


def now():
    global told, heard
    at = time.monotonic()
    told += (at - heard) / haste
    heard = at
    return round(told, 3)


def listen(seconds):
    until = time.monotonic() + seconds
    while (left := until - time.monotonic()) > 0:
        for master in select.select(masters, [], [], left)[0]:
            at = masters.index(master)
            text = decoders[at].decode(os.read(master, 65536))
            seen[at] += text
            if is_told:
                print(json.dumps([now(), at, text]), flush=True)


def await_text(at, start, pattern):
    global haste
    began = time.monotonic()
    while not re.search(pattern, seen[at][start:]):
        waited = time.monotonic() - began
        if waited > STEP_S_MAX:
            sys.exit(f'{pattern} does not appear in:\n{seen[at][start:]}')
        if waited > PATIENCE_S:
            now()
            haste = HASTE
        listen(0.05)
    now()
    haste = 1


for at in range(len(masters)):
    await_text(at, 0, re.escape(PROMPT))
for step in plan['steps']:
    at = step['terminal']
    for key in step['type']:
        os.write(masters[at], key.encode())
        listen(KEY_S)
    listen(PAUSE_S / 2)
    start = len(seen[at])
    os.write(masters[at], b'\n')
    await_text(at, start, step['until'])
    listen(PAUSE_S)
is_told = False
start = len(seen[0])
os.write(masters[0], b'\x03')
await_text(0, start, r'\n' + re.escape(PROMPT))
