"""A connection to one monitor. librados takes any, so this connects until the right one has its session."""
import json

import rados
from ceph_daemon import admin_socket


def is_at(handle, socket):
    sessions = json.loads(admin_socket(socket, ['sessions'], 'json'))
    return any(session['global_id'] == handle.get_instance_id() for session in sessions)


def connected(conf, socket=None):
    """`socket` is the admin socket of the monitor; without it, any will do. Raises RuntimeError when nobody listens there."""
    while True:
        handle = rados.Rados(conffile=conf)
        handle.connect()
        kept = False
        try:
            kept = socket is None or is_at(handle, socket)
        finally:
            if not kept:
                handle.shutdown()
        if kept:
            return handle
