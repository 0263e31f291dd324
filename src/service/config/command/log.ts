/** `config log [num]`. Source: ceph src/mon/ConfigMonitor.cc; src/mon/ConfigMap.cc ConfigChangeSet::dump, print. */
import type { JsonRecord } from '#base/json.ts'
import { mapWorkResult } from '#base/work.ts'
import { printUtime } from '#ceph/codec/type/utime.ts'
import type { StoreWork } from '#ceph/store/long-range.ts'
import { serviceCommand } from '#service/command/command.ts'
import { longFormatted } from '#service/command/long-reply.ts'
import type { Context } from '#service/contract.ts'
import { loadChangesets, type Changeset } from '../changeset.ts'

const NUM_DEFAULT = 10

export const configLog = serviceCommand({
  service: 'config',
  signature: 'config log name=num,type=CephInt,req=False,until=17 name=num,type=CephInt,req=false,since=18',
  help: 'Show recent history of config changes',
  module: 'config',
  perms: 'r',
  query: (context, _request, command) => {
    const changesets = lastChangesets(context, command.args.num ?? NUM_DEFAULT)
    return longFormatted(
      command,
      mapChangesets(changesets, changesetJson),
      mapWorkResult(mapChangesets(changesets, printChangeset), (texts) => texts.join('')),
    )
  },
})

// Loads the last `num` changesets, newest first. A negative `num` means all.
const lastChangesets = ({ services }: Context, num: number): StoreWork<readonly Changeset[]> => {
  const { lastCommitted } = services.config
  const count = num < 0 || BigInt(num) > lastCommitted ? lastCommitted : BigInt(num)
  return mapWorkResult(loadChangesets(lastCommitted - count + 1n, lastCommitted), (all) => all.toReversed())
}

function* mapChangesets<A>(
  changesets: StoreWork<readonly Changeset[]>,
  show: (one: Changeset) => A,
): StoreWork<A[]> {
  const results: A[] = []
  for (const changeset of yield* changesets) {
    results.push(show(changeset))
    yield 1 + changeset.diff.size
  }
  return results
}

const changesetJson = ({ version, stamp, description, diff }: Changeset): JsonRecord => ({
  version,
  timestamp: printUtime(stamp),
  name: description,
  changes: [...diff].map(([name, { before, after }]) => ({
    name,
    previous_value: before,
    new_value: after,
  })),
})

const printChangeset = ({ version, stamp, description, diff }: Changeset): string => {
  const title = `--- ${version} --- ${printUtime(stamp)}${description === '' ? '' : ` --- ${description}`} ---\n`
  const lines = [...diff].flatMap(([name, { before, after }]) => [
    ...(before === undefined ? [] : [`- ${name} = ${before}\n`]),
    ...(after === undefined ? [] : [`+ ${name} = ${after}\n`]),
  ])
  return title + lines.join('')
}
