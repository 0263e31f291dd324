"""Writes or prints one file in each of two directories, which are pinned to the ranks 0 and 1 if the file system has them.

usage: pinned-files.py write|read FILE_SYSTEM
"""
import sys
import time

import cephfs

verb, name = sys.argv[1:]
files = cephfs.LibCephFS(conffile="")
files.mount(filesystem_name=name.encode())
texts = []
for rank in (0, 1):
    if verb == "write":
        files.mkdirs(f"/{rank}/inner", 0o755)
        files.setxattr(f"/{rank}", "ceph.dir.pin", str(rank).encode(), 0)
        # The directory moves to its rank at the next tick of the MDS.
        time.sleep(6 * rank)
    file = files.open(f"/{rank}/file", "w+" if verb == "write" else "r", 0o644)
    if verb == "write":
        files.write(file, f"{name} {rank}".encode(), 0)
        files.fsync(file, 0)
    texts.append(files.read(file, 0, 100).decode())
    files.close(file)
print(*texts, end="")
files.shutdown()
