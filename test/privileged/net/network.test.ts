/**
 * A monitor whose network fails and works again. TCP retransmits a lost packet with exponential backoff, and would notice late
 * that the network works. Here it retransmits only after two minutes, so a monitor that is back earlier has connected anew, however
 * busy the machine is. `make sweep` checks how soon it does that.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { leaderOfAll, wholeQuorum } from '#tools/harness/real/mon-status.ts'

const BIN = resolve(import.meta.dirname, '../../../bin')
const NAMES = ['a', 'b', 'c']
const CUT_MS = 14_000
const RETRANSMIT_SECONDS = 120
const BACK_MS_MAX = 80_000
const START_MS_MAX = 120_000
/** `unshare` with these options gives a program networks of its own, without privileges. */
const ALONE = ['--map-root-user', '--net', '--mount']

describe('a network outage', () => {
  let directory: string
  let network: ChildProcess | undefined

  const adminSocket = (name: string): string => join(directory, `${name}.asok`)

  const wholeWithin = (ms: number): Promise<string> => wholeQuorum(adminSocket, NAMES, ms)

  const command = (line: string): void => {
    network?.stdin?.write(`${line}\n`)
  }

  before(async function () {
    if (spawnSync('unshare', [...ALONE, 'ip', 'link']).status !== 0) {
      console.log('      skipped: needs ip and the permission to create networks')
      this.skip()
    }
    directory = mkdtempSync(join(tmpdir(), 'network-'))
    const script = join(import.meta.dirname, 'network.sh')
    network = spawn('unshare', [...ALONE, 'bash', script, ...NAMES], {
      stdio: ['pipe', 'pipe', 'inherit'],
      // The script ends its whole process group.
      detached: true,
    })
    const [said] = (await Promise.race([
      once(network.stdout ?? network, 'data'),
      once(network, 'exit').then(() => ['the network cannot be made']),
    ])) as readonly unknown[]
    assert.equal(String(said), 'ready\n')

    const monitors = NAMES.map((name, i) => `${name}=10.9.0.${i + 1}`)
    execFileSync(join(BIN, 'monclave'), ['new', '--dir', directory, ...monitors])
    for (const name of NAMES) {
      const files = `-c ${directory}/ceph.conf --monmap ${directory}/monmap --keyring ${directory}/ceph.keyring`
      const own = `--mon-data ${directory}/mon.${name} --admin-socket ${adminSocket(name)} --log-file ${directory}/${name}.log`
      const clusterLog = `--mon-cluster-log-file ${directory}/${name}.cluster.log`
      command(`on ${name} ip route replace 10.9.0.0/24 dev eth0 rto_min ${RETRANSMIT_SECONDS}s || kill 0`)
      command(
        `on ${name} ${BIN}/ceph-mon -f -i ${name} --monclave-mkfs ${files} ${own} ${clusterLog} > ${directory}/${name}.out 2>&1 &`,
      )
    }
    await wholeWithin(START_MS_MAX)
  })

  after(async () => {
    if (network === undefined) return
    if (network.exitCode === null && network.signalCode === null) {
      network.stdin?.end()
      await once(network, 'exit')
    }
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  })

  for (const victim of ['leader', 'follower'])
    it(`keeps a ${victim} out of the quorum only while it lasts, not until TCP retransmits`, async () => {
      const leader = await wholeWithin(START_MS_MAX)
      const name = victim === 'leader' ? leader : NAMES.findLast((other) => other !== leader)
      assert(name !== undefined)
      command(`unplug ${name}`)
      await sleep(CUT_MS)
      assert.equal(await leaderOfAll(adminSocket, NAMES), undefined)
      command(`plug ${name}`)
      await wholeWithin(BACK_MS_MAX)
    })
})
