/**
 * `abort`, `assert`: fails an assertion if debug_asok_assert_abort allows it, to test how such a crash is reported.
 *
 * Differs (safe): After the admin command `assert`, a monitor leaves a crash report and goes on; ceph-mon ends.
 * Differs (refuses): The admin command `assert` is refused if debug_asok_assert_abort is off. ceph-mon 16.2.15 crashes on it even
 * then.
 * Source: ceph src/common/ceph_context.cc CephContext::_do_command.
 */
import { invariant } from '#base/assert.ts'
import { ERRNO } from '#ceph/errno.ts'
import { failed } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const abort = tellCommand({
  signature: 'abort',
  help: '',
  run: (turn) => {
    if (!turn.state.config.options.bool('debug_asok_assert_abort')) return failed(ERRNO.EPERM, '')
    invariant(false, 'told to abort')
  },
})

export const assert = { ...abort, signature: 'assert' }
