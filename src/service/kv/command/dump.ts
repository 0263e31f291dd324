/**
 * `config-key dump [prefix]`. The keys are read in several steps. Then the changes committed since the first step are applied, so the dump
 * shows one version.
 *
 * Limit: REPLY_BYTES_MAX of keys and values, including binary values, which are not shown.
 * Source: ceph src/mon/KVMonitor.cc KVMonitor::preprocess_command.
 */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { textOf } from '#base/text.ts'
import { ERRNO } from '#ceph/errno.ts'
import { forEachInRange, readLater, type StoreWork } from '#ceph/store/long-range.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longReply } from '#service/command/long-reply.ts'
import { failed } from '#service/command/reply.ts'
import type { Command, CommandReply } from '#service/contract.ts'
import { readChangesBetween } from '../changed.ts'
import { REPLY_BYTES_MAX, replyBytesOf, keysFrom, listOutput } from '../keys.ts'
import type { KvChanges } from '../state.ts'

// A value is shown only if it consists of printable ASCII, tabs and newlines.
const isText = (value: Buffer): boolean => /^[\t\n\x20-\x7e]*$/.test(value.toString('latin1'))

const printValue = (value: Buffer): string =>
  isText(value) ? textOf(value) : `<<< binary blob of length ${value.length} >>>`

/** Reads the changes after `version`; undefined if the store no longer contains them. */
const readChangesAfter = (store: StoreView, prefix: string, version: bigint): KvChanges | undefined => {
  const last = store.u64('kv', 'last_committed')
  if (last === version) return new Map()
  return last < version || store.u64('kv', 'first_committed') > version + 1n
    ? undefined
    : readChangesBetween(store, prefix, [version + 1n, last]).changes
}

function* dumpKeys(command: Command, prefix: string): StoreWork<CommandReply> {
  const textByKey = new Map<string, string>()
  const version = yield* readLater((store) => store.u64('kv', 'last_committed'))
  let bytes = 0
  const visit = (key: string, value: Buffer): boolean => {
    textByKey.set(key, printValue(value))
    bytes += replyBytesOf(key, value)
    return bytes <= REPLY_BYTES_MAX
  }
  yield* forEachInRange((store, from) => keysFrom(store, prefix, from), visit)
  if (bytes > REPLY_BYTES_MAX) return replyTooLargeError(prefix)
  const changes = yield* readLater((store) => readChangesAfter(store, prefix, version))
  if (changes === undefined) return yield* dumpKeys(command, prefix)
  for (const [key, value] of changes)
    if (value === undefined) textByKey.delete(key)
    else textByKey.set(key, printValue(value))
  return yield* listOutput(
    command,
    changes.size === 0 ? textByKey : new Map(sortedEntries(textByKey, byBytes)),
  )
}

const replyTooLargeError = (prefix: string): CommandReply =>
  failed(
    ERRNO.E2BIG,
    `keys that start with '${prefix}' and their values exceed the reply size limit; specify a longer prefix, or list the keys with 'config-key ls'`,
  )

export const configKeyDump = serviceCommand({
  service: 'kv',
  signature: 'config-key dump name=key,type=CephString,req=false',
  help: 'dump keys and values (with optional prefix)',
  module: 'config-key',
  perms: 'r',
  query: (_context, _request, command) => longReply(dumpKeys(command, command.args.key ?? '')),
})
