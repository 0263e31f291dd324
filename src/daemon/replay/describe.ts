/** Formats replayed steps and the results of a replay as text. */
import { isMap } from '#base/shared-map.ts'
import { oneLine } from '#base/text.ts'
import { crc32c } from '#ceph/codec/crc32c.ts'
import { type EntityAddr, printAddr, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { printEntityName } from '#ceph/codec/type/entity-name.ts'
import type { Message } from '#ceph/message/message.ts'
import { PAXOS_OP } from '#ceph/message/mon-paxos.ts'
import { splitKey } from '#ceph/store/key.ts'
import type { Op } from '#ceph/store/transaction.ts'
import { type MonitorEffect, printLogText } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { foldStateFields, isHashed } from './digest.ts'
import type { Finding, ReplayedStep, ReplayResult } from './replay.ts'

/** Longer lines are truncated, because recorded text may come from clients. */
const LINE_CHARS_MAX = 400
const DEPTH_MAX = 2

const isAddr = (value: object): value is EntityAddr => 'sockaddr' in value

const printBriefly = (value: unknown, depth = DEPTH_MAX): string => {
  if (typeof value !== 'object' || value === null) return String(value)
  if (Buffer.isBuffer(value)) return `${value.length} bytes`
  if (isMap(value) || value instanceof Set) return `${value.size} entries`
  if (isAddr(value)) return printAddr(value)
  if (depth === 0) return '…'
  return Array.isArray(value)
    ? `[${value.map((item) => printBriefly(item, depth - 1)).join(', ')}]`
    : `{${printFields(value, depth - 1)}}`
}

const EMPTY_TEXTS = ['', '0', '0 bytes', '0 entries', 'undefined', '{}']

const printFields = (object: object, depth = DEPTH_MAX): string =>
  Object.entries(object)
    .map(([name, value]) => [name, printBriefly(value, depth)] as const)
    .filter(([name, text]) => name !== 'fsid' && !EMPTY_TEXTS.includes(text))
    .map(([name, text]) => (name === '_tag' ? text : `${name}=${text}`))
    .join(' ')

const printMessage = (message: Message): string =>
  message._tag === 'MMonPaxos'
    ? printFields({
        ...message,
        op: Object.entries(PAXOS_OP).find(([, op]) => op === message.op)?.[0] ?? message.op,
      })
    : printFields(message)

const printPeer = (state: MonitorState | undefined, connection: number): string => {
  const session = state?.sessions.get(connection)
  return session === undefined
    ? `connection ${connection}`
    : `${printEntityName(session.identity.entityName)} ${printAddrvec(session.addrs)}`
}

/** Formats a step's number, time and event. */
export const printCause = ({
  number,
  cause,
  before,
}: Pick<ReplayedStep, 'number' | 'cause'> & Partial<ReplayedStep>): string => {
  if (cause._tag === 'Start')
    return `step ${number}, ${printTime(cause.config.startedMs)}: the process starts`
  const { now, bootMs: _bootMs, awakeMs: _awakeMs, entropy: _entropy, ...unstamped } = cause
  const event =
    unstamped._tag === 'MessageReceived'
      ? `from ${printPeer(before, unstamped.connection)}: ${printMessage(unstamped.message)}`
      : printFields(unstamped)
  return `step ${number}, ${printTime(now)}: ${oneLine(event, LINE_CHARS_MAX)}`
}

const printTime = (ms: number): string => new Date(ms).toISOString()

const printHash = (hash: number): string => hash.toString(16).padStart(8, '0')

const printOp = (op: Op): string =>
  `${op.type} ${op.prefix}/${op.key}${op.type === 'put' ? `, ${op.value.length} bytes, crc ${printHash(crc32c(0, op.value))}` : ''}`

const effectLines = (effect: MonitorEffect, state: MonitorState | undefined): readonly string[] => {
  switch (effect._tag) {
    case 'Send':
      return [`to ${printPeer(state, effect.connection)}: ${printMessage(effect.message)}`]
    case 'SendToMon':
      return [`to mon. ${printAddrvec(effect.addrs)}: ${printMessage(effect.message)}`]
    case 'Write':
      return effect.transaction.ops.map((op) => `${effect.durable ? 'durable ' : ''}write: ${printOp(op)}`)
    case 'Log':
      return [`log ${effect.level}: ${printLogText(effect.text)}`]
    default:
      return isHashed(effect._tag) ? [printFields(effect)] : []
  }
}

const stateFieldLines = (state: MonitorState): readonly string[] =>
  foldStateFields<readonly string[]>(state, [], (lines, value, name) => [...lines, `state: ${name}=${value}`])

/** Lists a step's changes to the hashed part of the state, and its effects, including log lines of every level. */
export const outcomeLines = ({ before, after, effects }: ReplayedStep): readonly string[] => {
  if (after === undefined) return ['the step does not complete']
  const previousLines = before === undefined ? [] : stateFieldLines(before)
  return [
    ...stateFieldLines(after).filter((line) => !previousLines.includes(line)),
    ...effects.flatMap((effect) => effectLines(effect, after)),
    ...[...after.prepared.values()]
      .filter(({ id }) => before?.prepared.has(id) !== true)
      .map(({ code, text }) => `reply after the commit: result=${code} text=${text}`),
  ].map((line) => oneLine(line, LINE_CHARS_MAX))
}

export const printFinding = (finding: Finding): string => {
  switch (finding._tag) {
    case 'Differs':
      return `differs in its ${finding.parts.join(', ')}`
    case 'StateDiffers':
      return `begins with a state that differs in ${finding.field}`
    case 'ReadsMore':
      return `reads ${oneLine(splitKey(finding.key).join('/'), LINE_CHARS_MAX)} from the store, which the recording does not have`
    case 'Fails':
      return `fails, ${finding.isRecorded ? 'as it did' : 'but did not'} when it was recorded: ${oneLine(String(finding.error), LINE_CHARS_MAX)}`
    case 'FailsNoMore':
      return 'failed when it was recorded, and does not fail now'
    case 'SnapshotUnreadable':
      return `begins with a state that this release cannot read: ${finding.why}`
  }
}

/** Formats a one-line summary of a monitor's replay. */
export const printResult = (name: string, result: ReplayResult): string => {
  const { stepCount, replayedCount, findingCount, hash, fromMs, untilMs } = result
  if (stepCount === 0) return `mon.${name}: no steps`
  const steps = replayedCount === stepCount ? `${stepCount} steps` : `${replayedCount} of ${stepCount} steps`
  const verdict =
    findingCount === 0 && hash.recorded === hash.replayed
      ? `hash ${printHash(hash.replayed)}, as recorded`
      : `hash ${printHash(hash.replayed)}, recorded ${printHash(hash.recorded)}, ${findingCount} ${findingCount === 1 ? 'step differs' : 'steps differ'}`
  return `mon.${name}: ${steps} from ${printTime(fromMs)}, ${((untilMs - fromMs) / 1000).toFixed(1)} s: ${verdict}`
}
