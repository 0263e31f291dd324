"""Makes images whose snapshots have one id, as earlier versions could. Source: ceph src/cls/rbd/cls_rbd.cc snapshot_add."""
import struct

import rados
import rbd

SNAP_ID = 77
USER_SNAPSHOT = struct.pack('<BBII', 1, 1, 4, 0)


def create(io, name, **options):
    rbd.RBD().create(io, name, 1 << 20, **options)
    with rbd.Image(io, name) as image:
        header = f'rbd_header.{image.id()}'
    io.execute(header, 'rbd', 'snapshot_add', struct.pack('<I', 1) + b's' + struct.pack('<Q', SNAP_ID) + USER_SNAPSHOT)


with rados.Rados(conffile='') as cluster, cluster.open_ioctx('disks') as disks, cluster.open_ioctx('other') as other:
    create(other, 'alone')
    create(other, 'in the data pool', data_pool='disks')
    create(disks, 'it\'s "odd" *')
    create(disks, 'trashed')
    rbd.RBD().trash_move(disks, 'trashed')
    rbd.RBD().namespace_create(disks, 'tenant')
    disks.set_namespace('tenant')
    create(disks, 'trashed too')
    rbd.RBD().trash_move(disks, 'trashed too')
