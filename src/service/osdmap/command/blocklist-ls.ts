/**
 * `osd blocklist ls`: JSON output has a second list, for ranges.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command.
 */
import type { Json } from '#base/json.ts'
import { sortedEntries } from '#base/ordered.ts'
import { mapWorkResult, mapItems, type Work } from '#base/work.ts'
import { type AddrKey, addrOfKey, byAddrKey } from '#ceph/codec/type/addr-key.ts'
import { printAddr, printAddrNoType } from '#ceph/codec/type/entity-addr.ts'
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { printUtime, type Utime } from '#ceph/codec/type/utime.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longReply, joinOutput, withText } from '#service/command/long-reply.ts'
import { output, structuredChunks, wantsJson } from '#service/command/reply.ts'
import type { Command, CommandReply } from '#service/contract.ts'

type Entries = readonly (readonly [AddrKey, until: Utime])[]

const plainList = (entries: Entries): Work<CommandReply> =>
  mapWorkResult(
    mapItems(entries, ([key, until]) => `${printAddr(addrOfKey(key))} ${printUtime(until)}\n`),
    (lines) => output(lines.join('')),
  )

function* structuredLists(command: Command, entries: Entries, ranges: Entries): Work<CommandReply> {
  const listJson = (list: Entries, name: string): Work<Json> =>
    mapItems(list, ([key, until]) => ({
      [name]: printAddrNoType(addrOfKey(key)),
      until: printUtime(until),
    }))
  const [addrsJson, rangesJson] = [yield* listJson(entries, 'addr'), yield* listJson(ranges, 'range')]
  function* chunks(): Generator<string> {
    yield* structuredChunks(command, addrsJson, 'blocklist')
    yield* structuredChunks(command, rangesJson, 'range_blocklist')
  }
  return yield* joinOutput(command, chunks())
}

// Differs (output): `osd blocklist ls` sorts the entries by address; Ceph lists them in the order of a hash table.
export const blocklistLs = serviceCommand({
  service: 'osdmap',
  signature: 'osd blocklist ls',
  help: 'show blocklisted clients',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { blocklist, rangeBlocklist } = services.osdmap.map
    const entries = sortedEntries(blocklist, byAddrKey)
    const ranges = sortedEntries(rangeBlocklist, byAddrKey)
    const text = `listed ${entries.length + ranges.length} entries`
    const work = wantsJson(command)
      ? structuredLists(command, entries, ranges)
      : plainList([...entries, ...ranges])
    return longReply(withText(work, text))
  },
})

export const blacklistLs = {
  ...blocklistLs,
  signature: 'osd blacklist ls',
  help: 'show blacklisted clients',
  flags: COMMAND_FLAG.deprecated,
}
