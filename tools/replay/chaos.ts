/** A short run of real processes under random faults, with the recorder on, and its replay. */
import assert from 'node:assert/strict'
import { randomBytes, randomUUID } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { printCryptoKey } from '#ceph/auth/crypto-key.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { listRecordedMonitors } from '#toolkit/cli/replay/directory.ts'
import { type Client, type Cluster, CommandError, connect, startCluster } from '#toolkit/library/monclave.ts'
import { Random } from '../harness/random.ts'
import { assertReplays, parsed } from './recording.ts'

/** The least that the option allows, so that files begin in the middle of the run and old ones are removed. */
const RECORDER_BYTES = 4 << 20
const FAULTS_PER_RUN = 2
const CLIENTS = 3
const VALUE_BYTES_MAX = 16_000
/** Requests that get their reply before each fault and after the last, however slow the machine is. */
const COMMANDS_BETWEEN = 100

type Fault = (cluster: Cluster, victim: string, pause: () => Promise<void>) => Promise<void>

const FAULTS: Readonly<Record<string, Fault>> = {
  killed: async (cluster, victim, pause) => {
    await cluster.kill(victim)
    await pause()
    await cluster.start(victim)
  },
  stopped: async (cluster, victim, pause) => {
    cluster.pause(victim)
    await pause()
    await cluster.resume(victim)
  },
  'cut off': async (cluster, victim, pause) => {
    await cluster.partition(
      [victim],
      cluster.monitors.filter((name) => name !== victim),
    )
    await pause()
    await cluster.heal()
  },
  'and all others killed': async (cluster) => {
    await Promise.all(cluster.monitors.map(cluster.kill))
    await Promise.all(cluster.monitors.map(cluster.start))
  },
}

const isBusy = (error: unknown): boolean => error instanceof CommandError && error.code === 'EBUSY'

/** Sends commands of several services as long as `goesOn`. Each value of `config-key` contains `secret`. */
const work = async (client: Client, random: Random, secret: string, goesOn: () => boolean): Promise<void> => {
  const set = (): Promise<unknown> =>
    client.command('config-key set', {
      key: `k${random.below(20)}`,
      val: `${secret} ${randomBytes(random.below(VALUE_BYTES_MAX)).toString('hex')}`,
    })
  const commands = [
    ...[set, set, set, set],
    () => client.command('config-key ls'),
    () => client.command('status'),
    () => client.command('osd dump'),
    () => client.command('mon scrub').catch((error: unknown) => assert.ok(isBusy(error), String(error))),
    () => client.command(random.pick(['osd set', 'osd unset']), { key: 'noout' }),
    () =>
      client.command('config set', {
        who: 'mon',
        name: 'mon_max_pg_per_osd',
        value: String(200 + random.below(99)),
      }),
    () =>
      client.command('auth get-or-create', {
        entity: `client.c${random.below(50)}`,
        caps: ['mon', 'allow r'],
      }),
  ]
  while (goesOn()) await random.pick(commands)()
}

export interface ChaosRun {
  readonly faults: readonly string[]
  readonly stepCount: number
  /** Files that begin in the middle of a process. */
  readonly snapshotCount: number
}

/** Records into `directory`. Errors: a step that differs, a secret in the recording, or a recording that is too large. */
export const chaosRun = async (seed: number, directory: string): Promise<ChaosRun> => {
  const random = new Random(seed)
  const options = {
    monclave_recorder: directory,
    monclave_recorder_size: RECORDER_BYTES,
    paxos_min: 20,
    paxos_trim_min: 10,
  }
  const cluster = await startCluster({ options })
  const keyring = parseKeyring(readFileSync(cluster.keyring))
  assert.ok(E.isRight(keyring))
  const secret = randomUUID()
  const faults: string[] = []
  const clients: Client[] = []
  let isOver = false
  let commandCount = 0
  const goesOn = (): boolean => {
    commandCount++
    return !isOver
  }
  const letWork = async (): Promise<void> => {
    for (commandCount = 0; commandCount < COMMANDS_BETWEEN && !isOver;) await sleep(20)
  }
  try {
    while (clients.length < CLIENTS) clients.push(await connect({ conf: cluster.conf }))
    const causeFaults = async (): Promise<void> => {
      while (faults.length < FAULTS_PER_RUN) {
        await letWork()
        const { leader } = await cluster.quorum()
        const victim = random.pick([leader, ...cluster.monitors])
        const [name, fault] = random.pick(Object.entries(FAULTS))
        faults.push(`${victim === leader ? 'leader' : 'peon'} ${name}`)
        await fault(cluster, victim, () => sleep(200 + random.below(1500)))
      }
      await cluster.quorum()
      await letWork()
    }
    await Promise.all([
      causeFaults().then(() => (isOver = true)),
      ...clients.map((client, i) => work(client, new Random(seed * CLIENTS + i), secret, goesOn)),
    ])
  } finally {
    isOver = true
    await Promise.all(clients.map((client) => client.close()))
    await cluster.stop()
  }
  const keys = [...keyring.right.values()].flatMap(({ auth: { key } }) => [key.secret, printCryptoKey(key)])
  return { faults, ...assertDirectoryReplays(directory, [secret, ...keys], RECORDER_BYTES) }
}

/** Every file replays as recorded, after the others and by itself, is private, and has none of `secrets`. */
export const assertDirectoryReplays = (
  directory: string,
  secrets: readonly (string | Buffer)[],
  bytesMax: number,
): Omit<ChaosRun, 'faults'> => {
  const monitors = listRecordedMonitors(directory)
  assert.ok(E.isRight(monitors))
  let [stepCount, snapshotCount] = [0, 0]
  for (const { name, paths } of monitors.right) {
    for (const path of paths) assert.equal(statSync(path).mode & 0o777, 0o600)
    const all = paths.map((path) => readFileSync(path)).filter(({ length }) => length > 0)
    assert.ok(Buffer.concat(all).length <= bytesMax, `the files of mon.${name} are too large`)
    const files = all.map(parsed)
    const content = Buffer.concat(
      files.flatMap(({ snapshot, blocks }) => [snapshot ?? Buffer.alloc(0), ...blocks]),
    )
    assert.deepEqual(
      secrets.filter((secret) => content.includes(secret)),
      [],
    )
    stepCount += assertReplays(all, `mon.${name} in ${directory}`)
    snapshotCount += files.filter(({ snapshot }) => snapshot !== undefined).length
  }
  return { stepCount, snapshotCount }
}
