"""For each line of stdin, writes once and prints when that began and ended, in milliseconds since 1970.

usage: writer.py CEPH.CONF KEYRING [POOL OBJECT...]

With a pool, it writes to all the objects at once. Without one, it changes a directory of the CephFS and waits until that is durable.
"""
import sys
import time

conf, keyring, *objects = sys.argv[1:]
options = {"keyring": keyring}


def object_writer(pool, *names):
    import rados

    cluster = rados.Rados(conffile=conf, rados_id="writer", conf=options)
    cluster.connect()
    io = cluster.open_ioctx(pool)

    def write(step):
        for request in [io.aio_write_full(name, b"%d" % step) for name in names]:
            request.wait_for_complete()
            if request.get_return_value() != 0:
                raise OSError(-request.get_return_value(), "a write has failed")

    return write


def file_writer():
    import cephfs

    fs = cephfs.LibCephFS(conffile=conf, auth_id="writer", conf=options)
    fs.mount()

    def write(step):
        fs.mkdir(f"/{step}", 0o755)
        fs.sync_fs()

    return write


write = object_writer(*objects) if objects else file_writer()
for step, _ in enumerate(sys.stdin):
    began = time.time()
    write(step)
    print(began * 1000, time.time() * 1000, flush=True)
