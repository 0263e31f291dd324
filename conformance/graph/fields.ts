/** Splits a state's canonical text into named fields, to make differences readable. */
import type { Change } from '../tlc/steps.ts'

/** The values of a state, by name. */
export type Fields = ReadonlyMap<string, string>

/** The line of one monitor, or of one NVMe-oF gateway, in the text of each specification. */
const MONITOR_LINES = [
  /^(?<mode>\S+) (?<epoch>\d+)\/(?<storedEpoch>\d+)\/(?<epochOnDisk>\d+) (?<votedFor>\S+) (?<votes>\S+) (?<leader>\S+) (?<quorum>\{[\d,]*\})(?<scores> \([^|]*\))?(?: \| (?<outbox>.*))?$/,
  /^(?<mode>\S+) (?<epoch>\d+) (?<leader>\S+) (?<quorum>\S+) (?<store>\[[^\]]*\]) (?<lasts>\S+) (?<peers>\S+) (?<uncommitted>\S+) (?<acceptedBy>\S+) (?<leaseAckedBy>\S+) (?<lease>\S+) \/ (?<disk>\[[^\]]*\])(?: \|(?<outbox>.*))?$/,
  /^(?<mode>\S+) links (?<links>\S+) (?<reach>\S+) (?<offer>\S+) (?<plan>\S+) (?<leader>\S+) (?<quorum>\S+) (?<barred>\S+) (?<due>\S+)$/,
  /^log (?<log>\S+) accepted (?<accepted>\S+) promise (?<promise>\S+) needs (?<needs>\S+) map (?<map>\S+) term (?<term>\S+) acks (?<acks>\S+) provider (?<provider>\S+)$/,
  /^e(?<epoch>\d+) (?<quorum>\S+) v(?<version>\d+)\/(?<accepted>\d+) by (?<acceptedBy>\S+) lease (?<lease>\S+) hold (?<hold>\S*) asked (?<asked>\S+) acked (?<ackedBy>\S*) heard (?<heard>\S*) caution (?<caution>\S+)(?<flags>.*)$/,
  /^(?<mode>\S+) (?<availability>\S+) unreleased=(?<unreleased>\S*) writes=(?<writes>\S*)(?<flags>.*)$/,
]
/** The last line: the counters that bound a model, and the variables for its properties. */
const LAST_LINES = [
  /^changes (?<changes>\d+)$/,
  /^faults (?<faults>\d+)$/,
  /^(?<elections>\d+) (?<proposals>\d+) (?<crashes>\d+) (?<losses>\d+) (?<renewals>\d+) (?<chosen>\S*) (?<acked>\d+) (?<exposed>\d+)$/,
  /^quorums (?<quorums>\S+) chosen (?<chosen>\S*) faults (?<faults>\d+)$/,
  /^newest (?<newest>\d+) epoch (?<epoch>\d+) restarts (?<restarts>\d+)(?:\[(?<confirmations>\[.*\]\]\]\]),(?<notes>\[[^[\]]*\]),(?<read>.*)\])?$/,
]
const STORE =
  /^\[(?<firstCommitted>\d+)\.\.(?<lastCommitted>\d+) (?<values>\S*) pn (?<lastPn>\d+) (?<acceptedPn>\d+) accepted (?<acceptedValue>\d+)@(?<acceptedValuePn>\d+)\]$/
const PAXOS_MESSAGE =
  /^(?<op>[A-Z_]+) (?<epoch>\d+) (?<first>\d+)\.\.(?<last>\d+) pn (?<pn>\d+) (?<uncommittedPn>\d+) (?<start>\d+):(?<values>\S*)$/
const VARIABLE = /^([a-zA-Z][\w.]*): (.*)$/
const QUEUE = /^(\d+)>(\d+):? (.*)$/

type Entry = readonly [name: string, value: string]

const groupsIn = (patterns: readonly RegExp[], line: string) =>
  patterns.map((pattern) => pattern.exec(line)?.groups).find((groups) => groups !== undefined)

/**
 * Converts named capture groups to fields whose names begin with `prefix`. An unmatched group is undefined, although the declared type of
 * `groups` excludes that.
 */
const groupsOf = (prefix: string, groups: Readonly<Record<string, string | undefined>>): readonly Entry[] =>
  Object.entries(groups).flatMap(([name, value = '']): readonly Entry[] => {
    const store = STORE.exec(value)?.groups
    if (store !== undefined) return groupsOf(`${prefix}${name}.`, store)
    if (name === 'lease' && !/\d/.test(value)) return [[prefix + name, value === '-' ? 'FALSE' : 'TRUE']]
    return value.trim() === '' ? [] : [[prefix + name, value.trim()]]
  })

/** Splits the inside of a record or list of plain.ts at the spaces outside of brackets. */
const itemsOf = (text: string): readonly string[] => {
  const items: string[] = []
  let [depth, start] = [0, 1]
  for (const { 0: char, index } of text.matchAll(/[[\]<>{} ]/g)) {
    if (char !== ' ') depth += '[<{'.includes(char) ? 1 : -1
    if (depth === (char === ' ' ? 1 : 0)) {
      items.push(text.slice(start, index))
      start = index + 1
    }
  }
  return items.filter((item) => item !== '')
}

/** The fields of the records in a value of plain.ts. */
const leavesOf = (path: string, text: string): readonly Entry[] => {
  if (text.startsWith('['))
    return itemsOf(text).flatMap((item) => {
      const at = item.indexOf('=')
      return leavesOf(`${path}.${item.slice(0, at)}`, item.slice(at + 1))
    })
  if (text.startsWith('<') && text.includes('['))
    return itemsOf(text).flatMap((item, at) => leavesOf(`${path}[${at + 1}]`, item))
  return [[path, text]]
}

const entriesOf = (line: string, at: number): readonly Entry[] => {
  const monitor = groupsIn(MONITOR_LINES, line)
  if (monitor !== undefined) return groupsOf(`mon[${at}].`, monitor)
  const last = groupsIn(LAST_LINES, line)
  if (last !== undefined) return groupsOf('', last)
  const [, name, value = ''] = VARIABLE.exec(line) ?? []
  if (name !== undefined) return leavesOf(name, value)
  const [, from, to, messages] = QUEUE.exec(line) ?? []
  return [messages === undefined ? ['counters', line] : [`net[${from}][${to}]`, messages]]
}

/** Parses a state's text, which has one line per monitor in rank order, then the messages, then the counters that bound the model. */
export const fieldsOf = (text: string): Fields => {
  const fields = new Map<string, string>()
  for (const [name, value] of text.split('\n').flatMap(entriesOf))
    fields.set(name, fields.has(name) ? `${fields.get(name)}; ${value}` : value)
  return fields
}

/** Like `fieldsOf`, but each message of Paxos is split into its fields too. */
export const finestFieldsOf = (text: string): Fields =>
  new Map(
    [...fieldsOf(text)].flatMap(([name, value]) =>
      value.split('; ').flatMap((item, at, items): readonly Entry[] => {
        const message = PAXOS_MESSAGE.exec(item)?.groups
        if (message !== undefined) return groupsOf(`${name}[${at + 1}].`, message)
        return [[items.length > 1 ? `${name}[${at + 1}]` : name, item]]
      }),
    ),
  )

/** The texts leave out what is 0, false or empty. */
export const ABSENT = '(none)'

export const differingNames = (a: Fields, b: Fields): readonly string[] =>
  [...new Set([...a.keys(), ...b.keys()])].filter((name) => a.get(name) !== b.get(name))

const PAXOS_MESSAGES = new RegExp(PAXOS_MESSAGE.source.slice(1, -1).replace('\\S*', '[^\\s;]*'), 'g')

/** Names the fields of each message of Paxos in a value, as `make spec` does: `[op: BEGIN, epoch: 2, pn: 100]`. */
const withNamedFields = (value: string): string =>
  value.replace(PAXOS_MESSAGES, (message) => {
    const fields = Object.entries(PAXOS_MESSAGE.exec(message)?.groups ?? {})
    return `[${fields.flatMap(([name, text]) => (text === '' || text === '0' ? [] : `${name}: ${text}`)).join(', ')}]`
  })

/** What a step changes. */
export const changesBetween = (before: string, after: string): readonly Change[] => {
  const [old, changed] = [fieldsOf(before), fieldsOf(after)]
  return differingNames(old, changed).map((name) => [
    name,
    withNamedFields(`${old.get(name) ?? ABSENT} → ${changed.get(name) ?? ABSENT}`),
  ])
}
