/**
 * Extracts trace fields from the Paxos lines of a ceph-mon log.
 *
 * Four fields exist here that traces do not have: `state` is Ceph's name of the mode; `next` is the version after the last committed
 * version; `answered` counts the monitors that have promised; `unacknowledged` counts the monitors that have not acknowledged the lease.
 *
 * Source: ceph src/mon/Paxos.cc, the log lines up to debug level 10.
 */
import { parseLeaseExpiry, parseLoggedMessage, type EntryOf } from './entry.ts'
import { parseRankSet, type LoggedStep } from './step.ts'

/** For each action, the prefix of the log line with which its step begins. */
const STEP_PREFIXES: readonly (readonly [start: string, action: string])[] = [
  ['handle_collect paxos(', 'HandleCollect'],
  ['handle_last paxos(', 'HandleLast'],
  ['handle_begin ', 'HandleBegin'],
  ['handle_accept ', 'HandleAccept'],
  ['handle_commit ', 'HandleCommit'],
  ['handle_lease ', 'HandleLease'],
  ['handle_lease_ack ', 'HandleLeaseAck'],
  ['propose_pending ', 'Propose'],
  ['commit_proposal', 'RefreshDone'],
  ["that's everyone.  active!", 'RefreshDone'],
  ['restart -- ', 'Restart'],
  ['collect timeout', 'CollectTimeout'],
  ['accept timeout', 'AcceptTimeout'],
  ['lease_ack_timeout ', 'LeaseAckTimeout'],
  ['lease_timeout ', 'LeaseTimeout'],
]

/** The action whose step begins with this log line, if the text alone determines it. */
export const actionOpenedBy = (text: string): string | undefined =>
  STEP_PREFIXES.find(([start]) => text.startsWith(start))?.[1]

type LineFields = Partial<
  Record<Parameters<LoggedStep['record']>[0] | 'next', Readonly<Record<string, unknown>>>
>

const sizeFields = (version = '', bytes = ''): LineFields => ({ size: { [version]: Number(bytes) } })

const RULES: readonly (readonly [RegExp, (...parts: readonly string[]) => LineFields])[] = [
  [/^is_readable = 1 /, () => ({ after: { mayRead: true } })],
  [/^is_readable = .* lc (\d+)$/, (lastCommitted) => ({ during: { lastCommitted } })],
  [/^handle_(?:commit|lease) on (\d+)/, (lastCommitted) => ({ args: { lastCommitted } })],
  [/^handle_lease_ack from mon\.(\d+)/, (from) => ({ args: { from: Number(from) } })],
  [/^handle_lease_ack .* got everyone/, () => ({ after: { unacknowledged: 0 } })],
  [/^handle_lease_ack .* still need (\d+)/, (count) => ({ after: { unacknowledged: Number(count) } })],
  [
    /^init last_pn: (\d+) accepted_pn: (\d+) last_committed: (\d+) first_committed: (\d+)/,
    (lastPn, acceptedPn, lastCommitted, firstCommitted) => ({
      after: { lastPn, acceptedPn, lastCommitted, firstCommitted },
    }),
  ],
  [/^get_new_proposal_number = (\d+)/, (lastPn) => ({ after: { lastPn } })],
  [/^(?:collect with|accepting) pn (\d+)/, (acceptedPn) => ({ after: { acceptedPn } })],
  [
    /^NOT accepting pn (\d+) from \d+, we already accepted (\d+)/,
    (pn, acceptedPn) => ({ args: { pn }, before: { acceptedPn } }),
  ],
  [/^learned uncommitted (\d+) pn (\d+)/, (next, valuePn) => ({ after: { next, valuePn } })],
  [
    /^(?:we learned an|ignoring) uncommitted value for \d+ pn (\d+)/,
    (uncommittedPn) => ({ args: { uncommittedPn } }),
  ],
  [/^they accepted our pn, we now have (\d+)/, (count) => ({ after: { answered: Number(count) } })],
  [/^sharing (?:our accepted but uncommitted value for )?(\d+) \((\d+) bytes/, sizeFields],
  [
    /^store_state \[(\d+)\.\.(\d+)\]/,
    (next, lastCommitted) => ({ before: { next }, after: { lastCommitted } }),
  ],
  [
    /^(?:propose_pending|begin for) (\d+) (\d+) bytes/,
    (next, bytes) => ({ after: { next }, ...sizeFields(next, bytes) }),
  ],
  [/^sending (?:begin|commit) to mon\.(\d+)/, (to) => ({ next: { to: Number(to) } })],
  [/^accepting value for (\d+) pn (\d+)/, (next, valuePn) => ({ after: { next, valuePn } })],
  [/^now ([\d,]+) have accepted/, (ranks = '') => ({ after: { acceptedBy: parseRankSet(ranks) } })],
  [/^commit_start (\d+)/, (next) => ({ after: { next, isWriting: true } })],
]

/** Records the field values in a log line as facts of the step to which the line belongs. */
export const recordPaxosLine = (step: LoggedStep, entry: EntryOf<'Paxos'>): void => {
  const { text, place, first, last } = entry
  step.record('during', { firstCommitted: first, lastCommitted: last }, place)
  const leaseEnd = parseLeaseExpiry(entry)
  if (leaseEnd !== undefined) step.args['leaseEnd'] = leaseEnd
  const message = text.startsWith('handle_')
    ? parseLoggedMessage(text.slice(text.indexOf(' ') + 1))
    : undefined
  if (message !== undefined) step.record('args', message.fields, place)
  // A leader that has an accepted, uncommitted value logs it before this line. If no such line was logged, the leader has no uncommitted
  // value.
  if (text.startsWith('collect with pn') && step.after['valuePn'] === undefined)
    step.facts.push({ path: 'after.valuePn', value: undefined, place })
  for (const [pattern, fieldsOf] of RULES) {
    const match = pattern.exec(text)
    if (match === null) continue
    const fields = fieldsOf(...match.slice(1))
    for (const part of ['args', 'before', 'after', 'during', 'size'] as const)
      step.record(part, fields[part] ?? {}, place)
    step.announce(fields.next ?? {}, place)
  }
}

/** Actions whose first line shows a Ceph state that does not correspond to the mode before the step. */
const ACTIONS_WITHOUT_PRIOR_STATE: ReadonlySet<string> = new Set([
  'HandleLease',
  'RefreshDone',
  'LeaseRenewTimeout',
])

/** Records the state before a step, which its first line shows. */
export const recordStateBefore = (
  step: LoggedStep,
  { first, last, state, place }: EntryOf<'Paxos'>,
): void => {
  step.record('before', { firstCommitted: first, lastCommitted: last }, place)
  if (!ACTIONS_WITHOUT_PRIOR_STATE.has(step.action) && step.action !== 'Restart')
    step.record('before', { state }, place)
}
