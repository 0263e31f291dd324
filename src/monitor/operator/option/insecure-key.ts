/**
 * The default of mon_auth_allow_insecure_key follows the monmap: a cluster that was upgraded from an older release keeps
 * creating keys that its clients understand.
 *
 * Differs (timing): Ceph's leader adapts mon_auth_allow_insecure_key to a new cipher policy at its next tick; here every
 *          monitor does so at once.
 * Source: ceph src/mon/AuthMonitor.cc AuthMonitor::check_health (20).
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { adoptOptions } from './adopt-options.ts'

export const updateInsecureKeyDefault = (turn: Turn<'option'>): void => {
  const { config, monmap } = turn.state
  if (monmap.ciphers === undefined) return
  const allowsAes = monmap.ciphers.allowed.has(CRYPTO_TYPE.aes)
  const options = config.options.with('default', 'mon_auth_allow_insecure_key', String(allowsAes))
  invariant(E.isRight(options), 'mon_auth_allow_insecure_key does not accept a boolean')
  adoptOptions(turn, options.right)
}
