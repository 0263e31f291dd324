/**
 * `config reset <num>`: reverts the configuration to an earlier version.
 *
 * Source: ceph src/mon/ConfigMonitor.cc prepare_command.
 */
import { ERRNO } from '#ceph/errno.ts'
import { finishWorkOn, type StoreWork } from '#ceph/store/long-range.ts'
import { serviceCommand } from '#service/command/command.ts'
import { updateAfterLoading } from '#service/command/long-input.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import { loadChangeset } from '../changeset.ts'
import { prepareChanges } from '../prepare.ts'
import type { ConfigChanges } from '../state.ts'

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
    if (version < 0n || version > context.services.config.lastCommitted)
      return replied(request, failed(ERRNO.EINVAL, NO_SUCH_VERSION))
    const last = context.services.config.lastCommitted
    return updateAfterLoading(
      context,
      request,
      revertVersions({ changes: new Map(), until: version }, last),
      (reversal) => {
        // Versions may have been committed while the history was read, so they are reverted too.
        const { changes } = finishWorkOn(context.store, revertVersions(reversal, last))
        return prepareChanges(context, pendings, request, changes, done(), `reset to ${version}`)
      },
    )
  },
})

/** The changes that undo the versions up to `until`. */
interface Reversal {
  readonly changes: ConfigChanges
  readonly until: bigint
}

/** Extends `before` to undo the versions up to `last`. Each option gets the value from before its oldest change. */
function* revertVersions(before: Reversal, last: bigint): StoreWork<Reversal> {
  const changes = new Map(before.changes)
  for (let version = before.until + 1n; version <= last; version++)
    for (const [key, value] of (yield* loadChangeset(version)).diff)
      if (!changes.has(key)) changes.set(key, value.before)
  return { changes, until: last }
}
