"""Replaces files of a CephFS without end, and checks that each still has its previous contents. Prints a line for each step.

usage: file-writer.py CEPH.CONF SEED
"""
import itertools
import os
import random
import sys
import time

import cephfs

FILES = 16
BYTES_MAX = 50_000
PAUSE_S = 0.5


def main() -> None:
    conf, seed = sys.argv[1:]
    draw = random.Random(seed)
    # Without the object cache, each read reaches an OSD.
    fs = cephfs.LibCephFS(conffile=conf, auth_id="admin", conf={"client_oc": "false"})
    fs.mount()
    model = {}
    for step in itertools.count():
        path = f"/{draw.randrange(FILES)}"
        if path in model:
            file = fs.open(path, os.O_RDONLY)
            if fs.read(file, 0, BYTES_MAX + 1) != model[path]:
                print(f"Error: wrong read of {path} at step {step}", file=sys.stderr, flush=True)
                os._exit(1)
            fs.close(file)
        model[path] = draw.randbytes(draw.randint(1, BYTES_MAX))
        file = fs.open(f"{path}.new", os.O_CREAT | os.O_EXCL | os.O_WRONLY, 0o644)
        fs.write(file, model[path], 0)
        fs.fsync(file, 0)
        fs.close(file)
        fs.rename(f"{path}.new", path)
        print(f"{step}: done", flush=True)
        time.sleep(PAUSE_S)


main()
