/** Translates the effects of one process, from its start or from a checkpoint on, into lines of spec/TraceMonProcess.tla. */
import type { History } from '../history.ts'
import {
  fieldsOf,
  items,
  type SpecFields,
  type SpecLine,
  tlaFunction,
  tlaSet,
  tlaString,
  tlaValues,
} from '../tla.ts'
import type { ClientLines, Interval } from './clients.ts'
import type { EffectLine } from './read.ts'

export const timeMsOf = ({ time }: EffectLine): number =>
  Number(items(time)[0]) * 1e3 + Number(items(time)[1]) / 1e3

export class EffectLines {
  private readonly history: History
  private readonly clients: ClientLines
  private readonly first: EffectLine
  private readonly hasCommonClock: boolean
  /** The versions whose values were written, and not yet committed. */
  private ahead: readonly number[] = []

  constructor(history: History, clients: ClientLines, first: EffectLine, hasCommonClock: boolean) {
    this.history = history
    this.clients = clients
    this.first = first
    this.hasCommonClock = hasCommonClock
  }

  /** The reader of the traces may have added `at`, on a clock that all machines share. */
  intervalOf(line: EffectLine): Interval {
    const [earliest, latest] = items(line['at']).map(Number)
    if (earliest !== undefined && latest !== undefined) return [earliest, latest]
    return this.hasCommonClock ? [timeMsOf(line), timeMsOf(line)] : [-Infinity, Infinity]
  }

  /** Whether the step that has asked for an effect precedes the first checkpoint. */
  isAskedInGap({ asked }: EffectLine): boolean {
    return this.first.action === 'Checkpoint' && Number(asked) <= Number(this.first['steps'])
  }

  take(line: EffectLine, isAssumed: boolean): readonly SpecLine[] {
    const { action, op, epoch, pn, lastCommitted, version = 0, quorum = [] } = line
    switch (action) {
      case 'Start':
      case 'Checkpoint':
        this.clients.storeShown(line)
        return [[action, { ...this.keysOf(line), abstains: line['abstains'] === true }]]
      case 'Write': {
        const first = this.history.firsts.get(line.numbers?.['lastCommitted'] ?? 0) ?? 0
        return [
          [
            action,
            {
              ...this.keysOf(line),
              empties: line['empties'] === true,
              first,
              followsGap: this.first.action === 'Checkpoint',
            },
          ],
        ]
      }
      case 'Send':
        return [
          ['Done', { item: `Send(${tlaString(op)}, ${[epoch, pn, lastCommitted].map(Number).join(', ')})` }],
        ]
      case 'Commit':
        return [
          [
            'Done',
            { item: `Commit(${version}, ${tlaSet(quorum.map((name) => this.history.monitor(name).index))})` },
          ],
        ]
      case 'Request':
        return this.clients.request(line, this.intervalOf(line))
      case 'Reply':
        return [
          this.clients.reply(line, this.intervalOf(line), isAssumed, this.first.action === 'Checkpoint'),
        ]
      default:
        return [[action]]
    }
  }

  private keysOf({ action, numbers = {}, values, erased, empties }: EffectLine): SpecFields {
    const last = numbers['lastCommitted'] ?? 0
    const named = items(values)
      .map(fieldsOf)
      .map((value) => [Number(value['version']), this.clients.stored(value)] as const)
    if (action === 'Start')
      for (const [version, value] of named) if (version <= last) this.history.values.offer(version, value)
    const versions = [...(empties === true ? [] : this.ahead), ...named.map(([version]) => version)]
    this.ahead = versions.filter((version) => version > last)
    return {
      numbers: tlaFunction(numbers),
      values: tlaValues(named),
      erased: tlaSet(erased),
      log: this.history.log(versions.filter((version) => version <= last)),
    }
  }
}
