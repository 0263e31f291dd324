/**
 * `monclave cut off` on the admin socket: this monitor drops all messages to and from the specified monitors, until the next such command.
 * A command without names ends the partition. Tests use the command to partition a quorum without network privileges.
 *
 * The command is allowed only if the monitor's own `ceph.conf` or command line sets monclave_allow_cut_off. Ceph has no such command, and
 * `ceph tell` does not accept it.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Options } from '#ceph/config/options.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { AdminReply } from '#io/admin/protocol.ts'

export const CUT_OFF = 'monclave cut off'

/** Asks for the names of the last such command, as JSON. */
export const LIST_CUT_OFF = 'monclave list cut off'

const Names = t.readonlyArray(t.string)

/** Validates the request and passes the peers' addresses to `cut`. `options` are the monitor's startup options. */
export const cutOff = (
  options: Options,
  { mons }: MonMap,
  args: ReadonlyMap<string, unknown>,
  cut: (peers: readonly EntityAddrvec[]) => void,
): AdminReply => {
  if (!options.bool('monclave_allow_cut_off'))
    return reply(ERRNO.EPERM, 'this needs a monitor started with monclave_allow_cut_off')
  const names = Names.decode(args.get('peers') ?? [])
  if (E.isLeft(names)) return reply(ERRNO.EINVAL, 'peers must be a list of names')
  const unknownNames = names.right.filter((name) => !mons.has(name))
  if (unknownNames.length > 0) return reply(ERRNO.ENOENT, `there is no monitor ${unknownNames.join()}`)
  cut(names.right.map((name) => mons.get(name)?.publicAddrs ?? []))
  return reply(0, '')
}

const reply = (errno: number, text: string): AdminReply => ({ code: -errno, text, data: Buffer.alloc(0) })
