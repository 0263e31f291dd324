/**
 * Tests a cluster stretched over two sites: with our monitors and with real ones, it must have the same states and maps.
 */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Implementation, makeQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'
import { type CommandResult, startStockClient } from '#tools/harness/real/stock-client.ts'
import { MonProcesses } from '../support/mon-process.ts'
import { firstPort } from '../support/ports.ts'
import { haveCeph } from '../support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const SETTINGS = [
  'paxos propose interval = 0.05',
  'paxos min wait = 0.01',
  'mon lease = 2',
  // A site whose OSDs were never up counts as lost as soon as a quorum forms without its monitor, so no monitor may be
  // late.
  'mon election timeout = 8',
  'mon tick interval = 1',
  'mon down mkfs grace = 0',
  'osd pool default size = 3',
  'osd pool default min size = 0',
  'osd crush chooseleaf type = 1',
]

const WORDS = (text: string): readonly (readonly string[])[] =>
  text
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/))

const SITES = WORDS(`
  osd create
  osd create
  osd crush add-bucket east datacenter root=default
  osd crush add-bucket west datacenter root=default
  osd crush add osd.0 1 root=default datacenter=east host=e1
  osd crush add osd.1 1 root=default datacenter=west host=w1
  osd crush rule create-replicated stretch_rule default host
  osd pool create before 8
  mon enable_stretch_mode c stretch_rule datacenter
  mon set election_strategy connectivity
  mon set_location a datacenter=east
  mon enable_stretch_mode c stretch_rule datacenter
  mon set_location b datacenter=west
  mon set_location c datacenter=west
  mon enable_stretch_mode c nothing datacenter
  mon enable_stretch_mode d stretch_rule datacenter
  mon enable_stretch_mode c stretch_rule datacenter
  mon set_location c datacenter=third
  mon enable_stretch_mode c stretch_rule rack
  osd crush reweight osd.1 2
  mon enable_stretch_mode c stretch_rule datacenter
  osd crush reweight osd.1 1
  mon enable_stretch_mode c stretch_rule datacenter
  mon enable_stretch_mode c stretch_rule datacenter
  mon set_new_tiebreaker z
  mon rm c
  mon add d 127.0.0.1:3399
  osd pool create sized 8 8 replicated --size 3
  osd pool create coded 8 8 erasure`)

const LOOKS = WORDS(`
  osd pool ls detail
  osd dump
  mon dump
  health detail`)

const LOST = WORDS(`
  osd pool create alone 8`)
const BACK = WORDS(`
  osd force_recovery_stretch_mode --yes-i-really-mean-it`)
const HEALED = WORDS(`
  osd force_healthy_stretch_mode --yes-i-really-mean-it`)

/** Returns a function that replaces what differs between clusters and from run to run, in the output of command number `at`. */
const masking = (): ((text: string, at: number) => string) => {
  const firstSeen = new Map([['0', '0']])
  return (text, at) => {
    const label = (epoch: string): string => {
      const known = firstSeen.get(epoch) ?? `<new at ${at}>`
      firstSeen.set(epoch, known)
      return known
    }
    return (
      text
        // Random.
        .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<fsid>')
        // The clusters get a command at different times.
        .replace(/\d{4}-\d\d-\d\dT\S+/g, '<time>')
        // They share a machine, so their ports differ.
        .replace(/127\.0\.0\.1:\d+/g, '<addr>')
        // The number of epochs depends on how changes were grouped into commits.
        .replace(/^(epoch|dumped.*epoch) \d+/gm, '$1 <epoch>')
        // Likewise, but clients resend requests by these: so zero, unchanged and new epochs stay apart.
        .replace(/(?<=(last_change|lfor) )[\d/]+/g, (epochs) => epochs.replace(/\d+/g, label))
    )
  }
}

describe('a stretched cluster', () => {
  const live = async (as: Implementation, port: number): Promise<readonly string[]> => {
    const cluster = makeQuorum(port, [as, as, as], SETTINGS)
    const monitors = new MonProcesses(cluster)
    const client = startStockClient()
    const lines: string[] = []
    const comparable = masking()
    const ask = (words: readonly string[]): Promise<CommandResult> => client.run(['-c', cluster.conf], words)
    const monmapEpoch = async (): Promise<string> =>
      /^epoch \d+/m.exec((await ask(['mon', 'dump'])).stdout)?.[0] ?? ''
    const run = async (commands: readonly (readonly string[])[]): Promise<void> => {
      for (const words of commands) {
        const before = words[1]?.startsWith('set') === true ? await monmapEpoch() : undefined
        const { code, stdout, stderr } = await ask(words)
        lines.push(comparable(`${words.join(' ')} -> ${code}\n${stdout}${stderr}`, lines.length))
        // Monitors reply before they propose a new monmap.
        while (code === 0 && before !== undefined && before === (await monmapEpoch())) await sleep(50)
      }
    }
    const until = async (what: RegExp, asked: readonly string[] = ['osd', 'dump']): Promise<void> => {
      for (let tries = 0; !what.test((await ask(asked)).stdout); tries++) {
        assert.ok(tries < 100, `${as}: not yet ${what.source}`)
        await sleep(300)
      }
    }
    // An election after a new monmap may end without a slow monitor, and health shows that until the next tick.
    const lookAtWhole = async (): Promise<void> => {
      await waitForQuorum(cluster)
      await until(/^HEALTH(?![^]*MON_DOWN)/, ['health', 'detail'])
      await run(LOOKS)
    }
    try {
      for (const name of cluster.names) monitors.start(name)
      await waitForQuorum(cluster)
      await run(SITES)
      await lookAtWhole()
      await monitors.kill(['b'])
      await until(/degraded_stretch_mode 1/)
      // Health is checked at the next tick.
      await until(/MON_DOWN/, ['health', 'detail'])
      await run([...LOST, ...LOOKS])
      monitors.start('b')
      await waitForQuorum(cluster)
      await run(BACK)
      await until(/recovering_stretch_mode 1/)
      await run(HEALED)
      await until(/degraded_stretch_mode 0/)
      await lookAtWhole()
      assert.deepEqual(monitors.deaths, [])
      return lines
    } finally {
      client.stop()
      await monitors.kill(cluster.names)
      cluster.stop()
    }
  }

  before(function () {
    if (!haveCeph()) this.skip()
  })

  it('handles the loss and the return of a site in the same way as one with real monitors', async () => {
    const [real, ours] = await Promise.all([live('real', PORT), live('ours', PORT + 4)])
    // The difference that src/service/osdmap/stretch/new-pool.ts lists.
    const withFullSize = real.map((line) =>
      line.replace("'alone' replicated size 2", "'alone' replicated size 4"),
    )
    assert.deepEqual(ours, withFullSize)
  })
})
