"""Stores an option for each of many OSDs at the same moment, as they do at their first start. Arguments: ceph.conf, their number."""
import json
import sys
from concurrent.futures import ThreadPoolExecutor

import rados

with rados.Rados(conffile=sys.argv[1]) as cluster, ThreadPoolExecutor(16) as pool:

    def store(osd):
        command = {"prefix": "config set", "who": f"osd.{osd}", "name": "osd_max_backfills", "value": "2"}
        code, _, text = cluster.mon_command(json.dumps(command), b"")
        if code != 0:
            raise RuntimeError(text)

    list(pool.map(store, range(int(sys.argv[2]))))
