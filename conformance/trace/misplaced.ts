/** Explains a refusal of the order of lines by the other line, which comes too late or too early. */
import { timeMsOf } from './effect/lines.ts'
import type { EffectLine } from './effect/read.ts'
import { type Entry, isEffect, isStep } from './entry.ts'

export type OriginOf = (entry: Entry) => string | undefined

/** No effect follows more steps than the next one of its process. */
const aheadOfNext = (effects: readonly EffectLine[], originOf: OriginOf): readonly string[] =>
  effects.flatMap((effect, at) => {
    const next = effects[at + 1]
    return next?.node === effect.node && next.n > effect.n && Number(effect.steps) > Number(next.steps)
      ? `${originOf(effect)} has steps = ${effect.steps}, but the next line has ${next.steps}`
      : []
  })

/** `text` is TLC's reason for refusing `line`. `entries` has those of each monitor together, in their order. */
export const misplacedLines = (
  line: Entry,
  text: string,
  entries: readonly Entry[],
  originOf: OriginOf,
): readonly string[] => {
  const effects = entries.filter(isEffect)
  const ahead = aheadOfNext(effects, originOf)
  if (ahead.length > 0) return ahead.slice(0, 1)
  if (isEffect(line)) {
    const [, shown] = /after a reply has shown version (\d+)/.exec(text) ?? []
    return effects
      .filter(
        (reply) =>
          reply.action === 'Reply' && reply['service'] === line['service'] && reply.version === Number(shown),
      )
      .toSorted((a, b) => timeMsOf(a) - timeMsOf(b))
      .slice(0, 1)
      .map(
        (reply) =>
          `${originOf(reply)} has version = ${reply.version}, but this later read has ${line.version}`,
      )
  }
  if (!isStep(line)) return []
  if (text.includes('has not sent this ACCEPT'))
    return effects
      .filter(
        ({ op, epoch, lastCommitted }) =>
          op === 'ACCEPT' &&
          epoch === line.args['epoch'] &&
          lastCommitted === Number(line.args['lastCommitted']),
      )
      .map(
        (send) =>
          `${originOf(send)} sends such an ACCEPT with steps = ${send.steps}, and asked = ${String(send['asked'])}`,
      )
  const next = entries.slice(entries.indexOf(line)).find(isEffect)
  return next?.node === line.node && /fsynced|not recorded/.test(text)
    ? [`${originOf(next)} comes only after this step: it has steps = ${next.steps}, not ${line.n} or fewer`]
    : []
}
