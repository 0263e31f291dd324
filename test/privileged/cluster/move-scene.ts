/** The addresses of all monitors change at once. This scenario runs in its own network namespace; see move.test.ts. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { judgeTimes, ROUNDS } from '#test/ceph/support/disaster-tools.ts'
import {
  instancesOf,
  startDaemons,
  startWriters,
  WORKING_SETTINGS,
} from '#test/ceph/support/working-cluster.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { startQuorum, waitForQuorum } from '#tools/harness/real/quorum-cluster.ts'

const PORT = 3300
const FIRST = '127.0.0.1'
/** Where the other daemons are, all the time. */
const DAEMONS = '10.9.0.200'
const SERVES_MS_MAX = 5000

const ip = (line: string): void => void execFileSync('ip', line.split(' '))
ip('link set lo up')
ip(`address del ${FIRST}/8 dev lo`)
for (const address of [FIRST, DAEMONS]) ip(`address add ${address}/32 dev lo`)

const places = ['osd', 'mds', 'mgr'].flatMap((kind) => [`[${kind}]`, `public addr = ${DAEMONS}`])
const cluster = startQuorum(PORT, ['ours', 'ours', 'ours'], [...WORKING_SETTINGS, ...places])
process.on('exit', () => cluster.stop())
await waitForQuorum(cluster)
const daemons = await startDaemons(cluster)
const writers = await startWriters(cluster)

let here = FIRST
/** Returns the time from the start of the monitors until a new client has written. */
const moveTo = async (next: string): Promise<number> => {
  cluster.kill(cluster.names)
  await sleep(200)
  ip(`address del ${here}/32 dev lo`)
  ip(`address add ${next}/32 dev lo`)
  writeFileSync(cluster.conf, readFileSync(cluster.conf, 'utf8').replaceAll(`${here}:`, `${next}:`))
  here = next
  const began = performance.now()
  await Promise.all(
    cluster.names.map((name) => once(spawn(...cluster.program(name), { stdio: 'inherit' }), 'exit')),
  )
  cluster.ok(['config-key', 'set', 'place', next])
  const ms = performance.now() - began
  await waitForQuorum(cluster)
  assert.equal(cluster.ok(['mon', 'dump']).split(`v2:${next}:`).length - 1, cluster.names.length)
  return ms
}

const health = (): string => cluster.ok(['health', 'detail'])
const untilListed = (osds: string | undefined): Promise<void> =>
  until(`the list ${osds ?? 'gone'}`, () => /^ +restart (.*)$/m.exec(health())?.[1] === osds, health)

const instances = instancesOf(cluster)
await moveTo('10.9.0.1')
await untilListed('osd.0 osd.1 osd.2')
console.log('without a former address, all OSDs are listed')

ip(`address add ${FIRST}/32 dev lo`)
await untilListed(undefined)
await writers.finish()
assert.deepEqual(instancesOf(cluster), instances)
console.log('with one, daemons and clients go on without a restart')

await moveTo('10.9.0.2')
await untilListed('osd.0 osd.1 osd.2')
daemons.kill('osd', '1')
await daemons.ended('osd', '1')
daemons.makeOsd('3')
daemons.start('osd', '3')
cluster.ok(['osd', 'down', '1'])
cluster.ok(['osd', 'rm', '1'])
await untilListed('osd.0 osd.2')
console.log('OSDs that are new or gone are not listed')

daemons.stop()
const times: number[] = []
for (let round = 0; round < ROUNDS; round++) times.push(await moveTo(`10.9.0.${3 + (round % 100)}`))
judgeTimes('a write after a move', times, SERVES_MS_MAX)
process.exit()
