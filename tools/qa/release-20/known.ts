/** The cases of Ceph 20 that are known not to pass. */
import type { Suite } from '../suite.ts'

/** Cases that were seen to fail in the same way with Debian's ceph-mon 20.2.4, and why. */
export const REASONS: Suite['reasons'] = {
  'workunits/mon/ping.py': '`ceph ping` gets no reply from a monitor that has left the quorum',
}

export const DIFFERENCES: Suite['differences'] = {
  'cephtool mon_tell': {
    reason: '`--daemon-output-file` works only on the admin socket',
    log: /^Error EPERM: --daemon-output-file works only/m,
  },
}
