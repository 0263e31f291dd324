/**
 * `config reset <num>`: reverts to a version of the history. A long history is read in several steps.
 *
 * Limits: RESETS_MAX resets to different versions read at once.
 * Source: ceph src/mon/ConfigMonitor.cc prepare_command.
 */
import { withEntry } from '../../../base/ordered.ts'
import { textOf } from '../../../base/text.ts'
import { serviceCommand } from '../../command.ts'
import type { Context, Request, ServicePendings, UpdateResult } from '../../contract.ts'
import { ERRNO } from '../../errno.ts'
import { answered, done, failed } from '../../reply.ts'
import { historyPortion } from '../changeset.ts'
import { prepareChanges } from '../prepare.ts'
import type { ResetRead } from '../state.ts'

const PORTION_SIZE = 2048
export const RESETS_MAX = 16

const TOO_MANY = `more than ${RESETS_MAX} resets to different versions are under way; try again later`

const NO_SUCH_VERSION =
  'must specify a valid historical version to revert to; ' +
  "see 'ceph config log' for a list of avialable configuration historical versions"

export const configReset = serviceCommand({
  service: 'config',
  signature: 'config reset name=num,type=CephInt,range=0',
  help: 'Revert configuration to a historical version specified by <num>',
  module: 'config',
  perms: 'rw',
  absent: NO_SUCH_VERSION,
  update: (context, pendings, request, { args }) => {
    const version = BigInt(args.num)
    if (version < 0n || version > context.committed.config.lastCommitted)
      return answered(request, failed(ERRNO.EINVAL, NO_SUCH_VERSION))
    return resetTo(context, pendings, request, version)
  },
})

const resetTo = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  version: bigint,
): UpdateResult => {
  const { resets, ...plain } = pendings.config
  const others = new Map(resets)
  const before = others.get(`${version}`) ?? { values: new Map(), next: { version: version + 1n, key: '' } }
  others.delete(`${version}`)
  // Their clients may have left. The others read again from the beginning.
  if (others.size >= RESETS_MAX)
    return { ...answered(request, failed(ERRNO.EAGAIN, TOO_MANY)), pendings: { config: plain } }
  const read = readOn(context, before)
  if (read.next.version <= context.committed.config.lastCommitted)
    return { _tag: 'Unfinished', pendings: { config: { ...plain, resets: others.set(`${version}`, read) } } }
  const config = others.size === 0 ? plain : { ...plain, resets: others }
  const changes = new Map([...read.values].map(([key, { text }]) => [key, text]))
  const result = prepareChanges(
    context,
    { ...pendings, config },
    request,
    changes,
    done(),
    `reset to ${version}`,
  )
  return result._tag === 'Answered' ? { ...result, pendings: { config } } : result
}

/** Reads the next portion of the history. The oldest version that has changed an option decides its value. */
const readOn = ({ committed, store }: Context, before: ResetRead): ResetRead => {
  const { entries, next } = historyPortion(store, before.next, committed.config.lastCommitted, PORTION_SIZE)
  let { values } = before
  for (const { version, key: signed, bytes } of entries) {
    const key = signed.slice(1)
    const isFirst = (values.get(key)?.version ?? version) === version
    // The new value of an option comes before its old one.
    if (isFirst && /^[+-]/.test(signed))
      values = withEntry(values, key, { version, text: signed.startsWith('-') ? textOf(bytes) : undefined })
  }
  return { values, next }
}
