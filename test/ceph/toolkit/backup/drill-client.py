"""drill-client.py CONF write|check TEXT PLACE...: ten objects in each pool, or ten files in each directory /RANK of CephFS.
drill-client.py CONF epochs|flags COUNT: changes a flag of the osdmap so often; with `flags`, the monitor may refuse."""
import json
import sys
import cephfs
import rados

conf, verb, text, *places = sys.argv[1:]
data = text.encode()
cluster = rados.Rados(conffile=conf)
cluster.connect()
if verb in ('epochs', 'flags'):
    for i in range(int(text)):
        code, _, why = cluster.mon_command(json.dumps({'prefix': 'osd unset' if i % 2 else 'osd set', 'key': 'noout'}), b'')
        assert code == 0 or verb == 'flags', why
    sys.exit()
names = [f'o{i}' for i in range(10)]
for place in places:
    if place.startswith('/'):
        fs = cephfs.LibCephFS(conffile=conf)
        fs.mount()
        if verb == 'write':
            try:
                fs.mkdir(place, 0o755)
            except cephfs.ObjectExists:
                pass
            fs.setxattr(place, 'ceph.dir.pin', place[1:].encode(), 0)
        for name in names:
            file = fs.open(f'{place}/{name}', 'w+' if verb == 'write' else 'r', 0o644)
            if verb == 'write':
                fs.write(file, data, 0)
                fs.fsync(file, 0)
            assert fs.read(file, 0, 100) == data, (place, name)
            fs.close(file)
        fs.shutdown()
    else:
        with cluster.open_ioctx(place) as io:
            for name in names:
                if verb == 'write':
                    io.write_full(name, data)
                assert io.read(name) == data, (place, name)
