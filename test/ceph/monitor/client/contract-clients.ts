/** The clients through which contract.test.ts sends its commands: librados, and Monclave's own. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import * as t from 'io-ts'
import { until } from '#test/standalone/io/net/loopback.ts'
import { targetOfArguments } from '#toolkit/client/ceph-command.ts'
import { MonSession } from '#toolkit/client/mon-session.ts'
import { connect, unwrapTask } from '#toolkit/library/client.ts'
import { CLIENTS, type Fields } from '#tools/harness/contract/workload.ts'

const Replies = t.array(
  t.type({ fromMs: t.number, toMs: t.number, code: t.number, text: t.string, data: t.string }),
)

export interface Clients {
  /** Sends the commands at once, each by another client. */
  readonly ask: (round: readonly Fields[]) => Promise<t.TypeOf<typeof Replies>>
  readonly checkSubscriptions?: () => Promise<void>
  readonly close: () => unknown
}

export const libradosClients = (conf: string): Promise<Clients> => {
  const args = ['-B', join(import.meta.dirname, 'contract-client.py'), conf, String(CLIENTS)]
  const child = spawn('/usr/bin/python3', args, { stdio: ['pipe', 'pipe', 'inherit'] })
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  const ask: Clients['ask'] = async (round) => {
    child.stdin.write(`${JSON.stringify(round)}\n`)
    const replies: unknown = JSON.parse(String((await lines.next()).value))
    assert.ok(Replies.is(replies))
    return replies
  }
  return Promise.resolve({ ask, close: () => child.kill() })
}

/** A subscriber of the library, whose epochs must rise up to the newest; those of the osdmap without a gap. */
const subscribe = async (conf: string, what: 'osdmap' | 'fsmap' | 'monmap') => {
  const client = await connect({ conf })
  const epochs: number[] = []
  const reading = (async () => {
    for await (const { epoch } of client.subscribe(what)) epochs.push(epoch)
  })()
  const check = async (): Promise<void> => {
    const { newest } = await client.getVersion(what)
    await until(() => (epochs.at(-1) ?? 0) >= newest, `${what} ${newest}`)
    const steps = epochs.slice(1).map((epoch, i) => epoch - epochs[i]!)
    const isRight =
      what === 'osdmap'
        ? steps.length > 0 && steps.every((step) => step === 1)
        : steps.every((step) => step > 0)
    assert.ok(isRight, `${what}: ${epochs.join()}`)
  }
  return { check, close: () => client.close().then(() => reading) }
}

export const ownClients = async (conf: string): Promise<Clients> => {
  const target = await unwrapTask(targetOfArguments({ conf, help: false, words: [] }, {}))
  const sessions = Array.from({ length: CLIENTS }, () => new MonSession(target))
  for (const { opened } of sessions) await unwrapTask(() => opened)
  const maps = ['osdmap', 'osdmap', 'osdmap', 'fsmap', 'monmap'] as const
  const subscribers = await Promise.all(maps.map((what) => subscribe(conf, what)))
  return {
    ask: (round) =>
      Promise.all(
        round.map(async (fields, i) => {
          const fromMs = performance.now()
          const { code, text, data } = await unwrapTask(() => sessions[i]!.command(fields))
          return { fromMs, toMs: performance.now(), code, text, data: data.toString() }
        }),
      ),
    checkSubscriptions: async () => {
      for (const { check } of subscribers) await check()
    },
    close: () => Promise.all([...sessions, ...subscribers].map((one) => one.close())),
  }
}
