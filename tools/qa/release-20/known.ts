/** The cases of Ceph 20 that are known not to pass. */
import type { Suite } from '../suite.ts'

/** Cases that were seen to fail in the same way with Debian's ceph-mon 20.2.4, and why. */
export const REASONS: Suite['reasons'] = {
  'workunits/mon/ping.py': '`ceph ping` gets no reply from a monitor that has left the quorum',
  'workunits/mon/test_noautoscale_flag.sh':
    'the script expects one match of `on` in `autoscale-status`, and gets two',
  'mon/misc.sh TEST_mon_features': 'the script expects 12 persistent features in the monmap',
  'mon/mon-bind.sh TEST_mon_client_connect': '`ceph ping` fails with ENOENT',
  'mon/mon-ping.sh TEST_mon_ping': '`ceph ping` fails with ENOENT',
}

export const DIFFERENCES: Suite['differences'] = {
  'cephtool mon_tell': {
    reason: '`--daemon-output-file` works only on the admin socket',
    log: /^Error EPERM: --daemon-output-file works only/m,
  },
  'mon/mon-cluster-log.sh TEST_cluster_log_level': {
    reason:
      'its commands end before `mon_client_log_interval` has passed, so the warning is not in the file yet',
    log: /^Failed : No WRN entries found[^]*^TEST FAILED WITH 1 ERRORS/m,
  },
}
