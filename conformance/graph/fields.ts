/** Splits a state's canonical text into named fields, to make differences readable. */

/** The values of a state, by name. */
export type Fields = ReadonlyMap<string, string>

const ELECTION_MONITOR =
  /^(?<mode>\S+) (?<epoch>\d+)\/(?<storedEpoch>\d+)\/(?<epochOnDisk>\d+) (?<votedFor>\S+) (?<votes>\S+) (?<leader>\S+) (?<quorum>\{[\d,]*\})(?<scores> \([^|]*\))?(?: \| (?<outbox>.*))?$/
const PAXOS_MONITOR =
  /^(?<mode>\S+) (?<epoch>\d+) (?<leader>\S+) (?<quorum>\S+) (?<store>\[[^\]]*\]) (?<lasts>\S+) (?<peers>\S+) (?<uncommitted>\S+) (?<acceptedBy>\S+) (?<leaseAckedBy>\S+) (?<lease>\S+) \/ (?<disk>\[[^\]]*\])(?: \|(?<outbox>.*))?$/
const MEMBERSHIP_MONITOR =
  /^log (?<log>\S+) accepted (?<accepted>\S+) promise (?<promise>\S+) needs (?<needs>\S+) map (?<map>\S+) term (?<term>\S+) acks (?<acks>\S+) provider (?<provider>\S+)$/
const PRE_VOTE_MONITOR =
  /^(?<mode>\S+) links (?<links>\S+) (?<reach>\S+) (?<offer>\S+) (?<plan>\S+) (?<leader>\S+) (?<quorum>\S+) (?<barred>\S+) (?<due>\S+)$/
const STORE =
  /^\[(?<firstCommitted>\d+)\.\.(?<lastCommitted>\d+) (?<values>\S*) pn (?<lastPn>\d+) (?<acceptedPn>\d+) accepted (?<acceptedValue>\d+)@(?<acceptedValuePn>\d+)\]$/
const VARIABLE = /^([a-zA-Z][\w.]*): (.*)$/
const QUEUE = /^(\d+)>(\d+): (.*)$/

type Entry = readonly [name: string, value: string]

/**
 * Converts named capture groups to fields under `path`. An unmatched group is undefined, although the declared type of `groups` excludes
 * that.
 */
const groupsOf = (path: string, groups: Readonly<Record<string, string | undefined>>): readonly Entry[] =>
  Object.entries(groups).flatMap(([name, value = '']): readonly Entry[] => {
    const store = STORE.exec(value)?.groups
    if (store !== undefined) return groupsOf(`${path}.${name}`, store)
    return value.trim() === '' ? [] : [[`${path}.${name}`, value.trim()]]
  })

/** Parses a state's text, which has one line per monitor in rank order, then the queues, then the counters that bound the model. */
export const fieldsOf = (text: string): Fields =>
  new Map(
    text.split('\n').flatMap((line, at): readonly Entry[] => {
      const monitor = (
        ELECTION_MONITOR.exec(line) ??
        PAXOS_MONITOR.exec(line) ??
        PRE_VOTE_MONITOR.exec(line) ??
        MEMBERSHIP_MONITOR.exec(line)
      )?.groups
      if (monitor !== undefined) return groupsOf(`mon[${at}]`, monitor)
      const [, name, value = ''] = VARIABLE.exec(line) ?? []
      if (name !== undefined) return [[name, value]]
      const [, from, to, messages] = QUEUE.exec(line) ?? []
      return [messages === undefined ? ['counters', line] : [`messages from ${from} to ${to}`, messages]]
    }),
  )
