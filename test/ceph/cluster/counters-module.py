"""A module for real managers that tells which counters and metadata a daemon has reported."""
import errno
import json

from mgr_module import MgrModule


class Module(MgrModule):
    NOTIFY_TYPES = []
    COMMANDS = [{'cmd': 'counters name=daemon,type=CephString', 'desc': 'Counters of a daemon', 'perm': 'r'},
                {'cmd': 'mon-metadata name=daemon,type=CephString', 'desc': 'Metadata of a monitor', 'perm': 'r'}]

    def handle_command(self, inbuf, cmd):
        if cmd['prefix'] == 'mon-metadata':
            return 0, json.dumps(self.get_metadata('mon', cmd['daemon'])), ''
        counters = self.get_all_perf_counters().get(cmd['daemon'])
        if counters is None:
            return -errno.ENOENT, '{}', 'nothing is known of ' + cmd['daemon']
        return 0, json.dumps(counters), ''
