"""A client that stays connected to the cluster. Each line of stdin is answered with one line of JSON. usage: client.py MODE CONF

commands: the line is a command for the monitors. The answer is [code, output, text].
data:     writes objects and a key without end, and checks what it reads. A line makes it complete another round and
          read all objects. The answer has the longest wait of each kind since the last line, in seconds.
"""
import itertools
import json
import os
import random
import sys
import threading
import time

import rados

PAUSE_S = 0.3
OBJECTS = 64
mode, conf = sys.argv[1:]
cluster = rados.Rados(conffile=conf, conf={"rados_mon_op_timeout": "10"} if mode == "commands" else {})
cluster.connect()


def fail(text):
    print(f"Error: {text}", file=sys.stderr, flush=True)
    os._exit(1)


class Loop(threading.Thread):
    """Repeats `step`, and remembers its longest duration."""

    def __init__(self, step):
        super().__init__(daemon=True)
        self.step = step
        self.longest = 0
        self.stepped = threading.Condition()
        self.start()

    def run(self):
        for number in itertools.count():
            began = time.monotonic()
            self.step(number)
            with self.stepped:
                self.longest = max(self.longest, time.monotonic() - began)
                self.stepped.notify_all()
            time.sleep(PAUSE_S)

    def take_longest(self):
        with self.stepped:
            self.stepped.wait()
            longest, self.longest = self.longest, 0
        return round(longest, 1)


def check_data():
    pool = cluster.open_ioctx("data")
    model = {}
    lock = threading.Lock()

    def check(name):
        if pool.read(name, 1 << 16) != model[name]:
            fail(f"wrong read of object {name}")

    def write_object(number):
        with lock:
            name = str(number % OBJECTS)
            model[name] = random.randbytes(random.randint(1, 1 << 15))
            pool.write_full(name, model[name])
            check(random.choice(list(model)))

    def command(**fields):
        code, output, text = cluster.mon_command(json.dumps(fields), b"")
        if code != 0:
            fail(f"{fields}: {code} {text}")
        return output.decode()

    def write_key(number):
        command(prefix="config-key set", key="client", val=str(number))

    threading.excepthook = lambda error: fail(repr(error.exc_value))
    loops = {"io": Loop(write_object), "command": Loop(write_key)}
    for _ in sys.stdin:
        waits = {name: loop.take_longest() for name, loop in loops.items()}
        with lock:
            for name in model:
                check(name)
        print(json.dumps(waits), flush=True)


def send_commands():
    for line in sys.stdin:
        code, output, text = cluster.mon_command(line, b"")
        print(json.dumps([code, output.decode(), text]), flush=True)


{"commands": send_commands, "data": check_data}[mode]()
os._exit(0)
