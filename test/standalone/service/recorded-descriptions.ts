/** Size and hash of the reply of a fresh ceph-mon 16.2.15 to the first command that `ceph mon stat` sends. */
export const RECORDED_BYTES = 73_271
export const RECORDED_SHA256 = 'f349499b29cb9e18d2f352b20d656fbe248e6c779ac2687c1dd534d293f79cf5'
