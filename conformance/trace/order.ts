/**
 * Merges the monitors' entries by their causes, and cuts them into windows. An entry waits for the sending of its message, a copy for the
 * commit of its versions, a commit for the requests of its writes, and a reply for its commit. Clocks only choose among entries that do not
 * wait.
 *
 * When all monitors wait, a cause is in no trace. If it may be in a gap, the earliest such entry is taken with its cause assumed: for
 * example, the leader's HandleAccept from a peon whose trace begins later. Otherwise the earliest entry is taken, and TLC refuses it.
 */
import { expectDefined } from '#base/assert.ts'
import type { Entry, Streams, Wait } from './entry.ts'
import { Translator, type Window } from './translate.ts'

interface Head {
  readonly name: string
  readonly rest: AsyncIterator<Entry> | Iterator<Entry>
  readonly entry: Entry
  readonly timeMs: number
}

const choose = (translator: Translator, heads: readonly Head[]): readonly [Head, isAssumed: boolean] => {
  const waits: (readonly [Head, Wait])[] = []
  for (const head of heads) {
    const wait = translator.waitOf(head.entry)
    if (wait === undefined) return [head, false]
    waits.push([head, wait])
  }
  waits.sort(([, a], [, b]) => Number(b.mayBeMissing) - Number(a.mayBeMissing) || a.position - b.position)
  const [head, { mayBeMissing }] = expectDefined(waits[0], 'a monitor with an entry')
  return [head, mayBeMissing]
}

export async function* windowsOf(streams: Streams, windowLines: number): AsyncGenerator<Window, void> {
  const translator = new Translator([...streams.keys()])
  /** In the order of their times. */
  const heads: Head[] = []
  const advance = async (name: string, rest: Head['rest']): Promise<void> => {
    const next = await rest.next()
    if (next.done === true) return void translator.ended(name)
    const timeMs = translator.timeOf(next.value) ?? -Infinity
    heads.splice(heads.findLastIndex((head) => head.timeMs <= timeMs) + 1, 0, {
      name,
      rest,
      entry: next.value,
      timeMs,
    })
  }
  try {
    for (const [name, stream] of streams)
      await advance(
        name,
        Symbol.asyncIterator in stream ? stream[Symbol.asyncIterator]() : stream[Symbol.iterator](),
      )
    while (heads.length > 0) {
      const [head, isAssumed] = choose(translator, heads)
      heads.splice(heads.indexOf(head), 1)
      translator.take(head.entry, isAssumed)
      await advance(head.name, head.rest)
      if (translator.lineCount >= windowLines || heads.length === 0) yield translator.endWindow()
    }
  } finally {
    for (const { rest } of heads) await rest.return?.()
  }
}
