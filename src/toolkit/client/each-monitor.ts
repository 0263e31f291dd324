/** `tell` and `ping`, which go to one monitor or to each in turn. Source: ceph src/ceph.in main, ping_monitor. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { CephArguments } from './ceph-arguments.ts'
import { type CommandOutput, errorOutput } from './command-output.ts'
import { type MonSession, withSession } from './mon-session.ts'
import { monAddressesOf, type MonTarget } from './mon-target.ts'

type Ask = (session: MonSession) => Promise<E.Either<string, CommandOutput>>

/** The names of the monitors that `target` means: `mon.NAME`, `mon.RANK` or `mon.*`. Errors: the program's output. */
export const monitorsNamed = (
  { mons, ranks }: MonMap,
  target: string,
): E.Either<CommandOutput, readonly string[]> => {
  if (target === 'mon.*') return E.right(ranks)
  const id = target.replace(/^mon\./, '')
  const name = mons.has(id) ? id : ranks.find((_, rank) => String(rank) === id)
  if (name !== undefined) return E.right([name])
  return E.left(
    /^(?:osd|mds|mgr|client)\b/.test(target) || isPgId(target)
      ? notAMonitorOutput(target)
      : targetErrorOutput(`no monitor ${target}`),
  )
}

export const isPgId = (word: string): boolean => /^\d+\.[\da-f]+$/i.test(word)

const targetErrorOutput = (why: string): CommandOutput =>
  errorOutput(`error handling command target: ${why}`, ERRNO.EINVAL)

/** For a daemon, or a PG, to which the stock program would connect itself. */
export const notAMonitorOutput = (target: string): CommandOutput =>
  targetErrorOutput(`monclave ceph can tell and ping only monitors, not ${target}; use Ceph's own ceph`)

/** Asks in a session of its own with each monitor. One that fails does not keep the others from being asked. */
export const askEach = async (
  target: MonTarget,
  { mons }: MonMap,
  names: readonly string[],
  ask: Ask,
): Promise<ReadonlyMap<string, CommandOutput>> => {
  const outputs = new Map<string, CommandOutput>()
  for (const name of names) {
    const monitors = monAddressesOf([mons.get(name) ?? []].flat())
    const output = await withSession({ ...target, monitors, isPinned: true }, ask)
    const remedy = `outside the quorum, a monitor replies only to: monclave ceph daemon mon.${name} …`
    outputs.set(
      `mon.${name}`,
      E.isRight(output)
        ? output.right
        : errorOutput(`${output.left} (error connecting to mon.${name})\n${remedy}`),
    )
  }
  return outputs
}

/** With several monitors, each reply gets its monitor's name, unless it goes to a file. The exit code is that of the last failure. */
export const joinOutputs = (
  outputs: ReadonlyMap<string, CommandOutput>,
  { words: [verb, target], outFile, format }: CephArguments,
): CommandOutput => {
  const isPing = verb === 'ping'
  const isNamed = isPing ? target === 'mon.*' : outputs.size > 1 && outFile === undefined
  const named = [...outputs].map(([name, output], i): CommandOutput => {
    if (!isNamed) return output
    const { code, out, err } = output
    const blank = i > 0 && format?.startsWith('json') === true ? '\n' : ''
    const text = isPing ? `${name}\n${out.toString()}` : `${blank}${name}: ${out.toString().trimEnd()}\n`
    return { code, out: out.length === 0 ? out : Buffer.from(text), err: err && `${name}: ${err}` }
  })
  return {
    code: named.findLast(({ code }) => code !== 0)?.code ?? 0,
    out: Buffer.concat(named.map(({ out }) => out)),
    err: named.flatMap(({ err }) => err || []).join('\n'),
  }
}

export const ping: Ask = async (session) =>
  E.map((report: string) => ({ code: 0, out: Buffer.from(`${report}\n`), err: '' }))(
    await session.request(
      () => ({ _tag: 'MPing', report: undefined }),
      (reply) => (reply._tag === 'MPing' ? (reply.report ?? '') : undefined),
    ),
  )
