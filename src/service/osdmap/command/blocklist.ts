/**
 * `osd blocklist add|rm`, and the old name `osd blacklist`.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 * Differs (refuses): `osd blocklist` refuses an invalid address such as `-1`; Ceph accepts it, and blocklists an address that no client
 * has.
 */
import * as E from 'fp-ts/lib/Either.js'
import { printGeneral } from '#base/json.ts'
import { addrKey } from '#ceph/codec/type/addr-key.ts'
import {
  ADDR_TYPE,
  type EntityAddr,
  ipOf,
  parseAddr,
  portOf,
  printAddr,
  withType,
} from '#ceph/codec/type/entity-addr.ts'
import { FEATURE } from '#ceph/codec/type/feature.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { addSeconds, printUtime, type Utime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { Request, ServicePendings, UpdateResult, Context } from '#service/contract.ts'
import { latestNow } from '#service/proposal/time.ts'
import { withAddrsBlocklisted } from '../osd/fence.ts'
import { whyUnsupported } from '../osd/osd-support.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'

export const blocklist = serviceCommand({
  service: 'osdmap',
  signature:
    'osd blocklist name=range,type=CephString,goodchars=[range],req=false name=blocklistop,type=CephChoices,strings=add|rm name=addr,type=CephEntityAddr name=expire,type=CephFloat,range=0.0,req=false',
  help: 'add (optionally until <expire> seconds from now) or remove <addr> from blocklist',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { range, blocklistop: op, addr, expire } = args
    return changeBlocklist(context, pendings, request, { range, op, addr, expire })
  },
})

export const blacklist = serviceCommand({
  service: 'osdmap',
  signature:
    'osd blacklist name=blacklistop,type=CephChoices,strings=add|rm name=addr,type=CephEntityAddr name=expire,type=CephFloat,range=0.0,req=false',
  help: 'add (optionally until <expire> seconds from now) or remove <addr> from blacklist',
  module: 'osd',
  perms: 'rw',
  flags: COMMAND_FLAG.deprecated,
  update: (context, pendings, request, { args: { blacklistop: op, addr, expire } }) =>
    changeBlocklist(context, pendings, request, { range: undefined, op, addr, expire }),
})

/** The address of a blocklist entry: a client instance, a whole host, or a CIDR range. */
interface BlocklistTarget {
  readonly addr: EntityAddr
  readonly isRange: boolean
}

const PREFIX_BITS_MAX = { ip4: 32, ip6: 128 }

const parseTarget = (range: string | undefined, text: string): E.Either<string, BlocklistTarget> => {
  if (range !== undefined && range !== 'range')
    return E.left('Did you mean to specify "osd blocklist range"?')
  const addr = parseAddr(text, 'any')
  if (addr === undefined) return E.left(`unable to parse address ${text}`)
  if (range === undefined) return E.right({ addr: { ...addr, type: ADDR_TYPE.any }, isRange: false })
  if (addr.nonce === 0 || portOf(addr) !== 0)
    return E.left(
      `You specified a range command, but ${printAddr(withType(addr, 'msgr2'))} does not parse as a CIDR range`,
    )
  // For a range, the nonce field holds the prefix length.
  return addr.nonce > (ipOf(addr).includes(':') ? PREFIX_BITS_MAX.ip6 : PREFIX_BITS_MAX.ip4)
    ? E.left('Too many bits in range for that protocol!')
    : E.right({ addr: { ...addr, type: ADDR_TYPE.cidr }, isRange: true })
}

interface BlocklistChange {
  /** The keyword `range` for a CIDR range, or undefined for a single address. */
  readonly range: string | undefined
  readonly op: string
  readonly addr: string
  readonly expire: number | undefined
}

const changeBlocklist = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  { range, op, addr, expire }: BlocklistChange,
): UpdateResult => {
  const target = parseTarget(range, addr)
  if (E.isLeft(target)) return replied(request, failed(ERRNO.EINVAL, target.left))
  if (op === 'rm') return removeFromBlocklist(context, pendings, request, target.right)
  if (op !== 'add') return replied(request, done())
  // OSDs before 16.2.11 ignore ranges, and would go on serving clients that are believed to be fenced.
  // Differs (accepts): `osd blocklist range rm` works while an OSD before 16.2.11 is up.
  const unsupported = target.right.isRange
    ? whyUnsupported(context.services.osdmap.map, FEATURE.RANGE_BLOCKLIST)
    : undefined
  if (unsupported !== undefined) return replied(request, failed(ERRNO.ENOTSUP, unsupported))
  const seconds = expire ?? context.options.float('mon_osd_blocklist_default_expire')
  const until = addSeconds(utimeOfMs(latestNow(context)), seconds)
  const reply = `blocklisting ${printAddr(target.right.addr)} until ${printUtime(until)} (${printGeneral(seconds)} sec)`
  return prepared(request, { osdmap: withEntryUntil(pendings.osdmap, target.right, until) }, done(reply))
}

const withEntryUntil = (
  pending: OsdmapPending,
  { addr, isRange }: BlocklistTarget,
  until: Utime,
): OsdmapPending =>
  isRange
    ? withInc(pending, { newRangeBlocklist: new Map([[addrKey(addr), until]]) })
    : withAddrsBlocklisted(pending, [addr], until)

const removeFromBlocklist = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  { addr, isRange }: BlocklistTarget,
): UpdateResult => {
  const { map } = context.services.osdmap
  const key = addrKey(addr)
  if (!(isRange ? map.rangeBlocklist : map.blocklist).has(key))
    return replied(request, done(`${printAddr(addr)} isn't blocklisted`))
  const removal = isRange ? { oldRangeBlocklist: [key] } : { oldBlocklist: [key] }
  const reply = done(`un-blocklisting ${printAddr(addr)}`)
  return prepared(request, { osdmap: withInc(pendings.osdmap, removal) }, reply)
}
