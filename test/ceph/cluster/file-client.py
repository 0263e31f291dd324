"""Prints a file of a Ceph file system, read with libcephfs; writes TEXT into it first when there is one.

usage: file-client.py CEPH.CONF PATH [TEXT]
"""
import os
import sys

import cephfs


def main() -> None:
    conf, path = sys.argv[1:3]
    files = cephfs.LibCephFS(conffile=conf, auth_id="admin")
    files.mount()
    for text in sys.argv[3:]:
        file = files.open(path, os.O_CREAT | os.O_WRONLY, 0o644)
        files.write(file, text.encode(), 0)
        files.close(file)
    file = files.open(path, os.O_RDONLY)
    print(files.read(file, 0, 1 << 16).decode(), end="")
    files.close(file)
    files.shutdown()


main()
