/**
 * The situations in which a light OSD is compared with a real one, and the messages to the monitor as text, without what
 * differs from run to run.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Message } from '#ceph/message/message.ts'
import { linkSettings } from '../harness/real/links.ts'
import type { QuorumCluster } from '../harness/real/quorum-cluster.ts'
import type { Recording } from './recording.ts'

/** For a cluster of one monitor whose connections are recorded. */
export const lifeSettings = (port: number): readonly string[] => [
  'mon tick interval = 1',
  `osd beacon report interval = ${BEACON_SECONDS}`,
  `osd heartbeat interval = ${HEARTBEAT_SECONDS}`,
  ...['cluster', 'service', 'client'].map((who) => `ms mon ${who} mode = crc`),
  ...linkSettings(port, ['a']),
]

/** A real or a light OSD; both have the id 0. */
export interface Subject {
  readonly start: () => void
  readonly kill: () => void
}

/** What it has sent in each situation: the sessions in order, each with its messages. */
export type Life = Readonly<Record<string, readonly (readonly string[])[]>>

export const BEACON_SECONDS = 300
export const HEARTBEAT_SECONDS = 1
const POLL_MS = 100
const TIMEOUT_MS = 20_000
/** Until it has sent what follows its boot. */
const SETTLE_MS = 1700

interface OsdDump {
  readonly osds: readonly { readonly osd: number; readonly up: 0 | 1; readonly up_from: number }[]
}

export const lifeOf = async (
  cluster: QuorumCluster,
  recording: Recording,
  subject: Subject,
): Promise<Life> => {
  const upFrom = async (): Promise<number> => {
    const dump = JSON.parse(await cluster.okAt('a', ['osd', 'dump', '-f', 'json'])) as OsdDump
    const found = dump.osds.find(({ osd }) => osd === 0)
    return found?.up === 1 ? found.up_from : 0
  }
  const upAfter = async (epoch: number): Promise<void> => {
    const end = Date.now() + TIMEOUT_MS
    while ((await upFrom()) <= epoch) {
      if (Date.now() > end) throw new Error(`osd.0 is not up after epoch ${epoch}`)
      await sleep(POLL_MS)
    }
    await sleep(SETTLE_MS)
  }
  const life: Record<string, readonly (readonly string[])[]> = {}
  const seen: number[] = []
  const record = (situation: string): void => {
    const sessions = recording.sent('osd.0')
    const fresh = sessions.map((messages, i) => messages.slice(seen[i] ?? 0))
    for (const [i, { length }] of sessions.entries()) seen[i] = length
    life[situation] = fresh.map(story).filter(({ length }) => length > 0)
  }
  subject.start()
  await upAfter(0)
  record('first start')
  let before = await upFrom()
  subject.kill()
  await cluster.okAt('a', ['osd', 'down', '0'])
  subject.start()
  await upAfter(before)
  record('start after SIGKILL')
  before = await upFrom()
  await cluster.okAt('a', ['osd', 'down', '0'])
  await upAfter(before)
  record('marked down while it runs')
  recording.cut()
  await sleep(SETTLE_MS)
  record('a new session while it is up')
  return life
}

/** Lines for the cluster log are sent by a timer of their own, so their place among the other messages is left out. */
const story = (messages: readonly Message[]): readonly string[] => {
  const logged = messages.flatMap((message) => (message._tag === 'MLog' ? message.entries : []))
  const rest = messages.filter(({ _tag }) => _tag !== 'MLog').map(textOf)
  const once = rest.filter(
    (text, i) =>
      // The client inside the OSD asks again when another epoch arrives before its first complete map.
      text !== rest[i - 1] &&
      // A timer asks for a new map if the reply to the boot takes longer than a second.
      !(text === NEXT_MAP && rest[i - 1] === 'MOSDBoot'),
  )
  return [...once, ...logged.map(({ msg }) => `logs: ${msg.replace(/e\d+/g, 'eN')}`)]
}

const NEXT_MAP = 'MMonSubscribe osdmap next once'

export const textOf = (message: Message): string => {
  switch (message._tag) {
    case 'MMonSubscribe':
      return `MMonSubscribe ${[...message.what]
        .map(
          ([what, { start, onetime }]) =>
            `${what} ${start === 0n ? 'newest' : 'next'}${onetime ? ' once' : ''}`,
        )
        .join(', ')}`
    case 'MMonCommand':
      return `MMonCommand ${(JSON.parse(message.cmd[0] ?? '{}') as { readonly prefix: string }).prefix}`
    default:
      return message._tag
  }
}
