/** Runs the steps of `make check-cephadm` in the namespaces that main.ts has created, and prints the client's longest waits. */
import { writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { admin, Cluster, FSID } from './cluster.ts'
import { HOSTS, on } from './hosts.ts'
import { parseOptions } from './options.ts'
import { podman, useStorage } from './podman.ts'
import { Operator } from './steps.ts'

interface Step {
  readonly title: string
  readonly run: (operator: Operator) => Promise<void>
  readonly isInShortForm?: true
  /** Ceph's monitor has no such function. */
  readonly needsMonclave?: true
}

const STEPS: readonly Step[] = [
  { title: 'replace the monitors', run: (one) => one.replaceMonitors(), isInShortForm: true },
  {
    title: 'configure and redeploy',
    run: (one) => one.configure(),
    isInShortForm: true,
    needsMonclave: true,
  },
  { title: 'export an OSD', run: (one) => one.exportOsds(), isInShortForm: true, needsMonclave: true },
  { title: 'upgrade from 18 to 20', run: (one) => one.upgrade() },
  { title: 'reboot three hosts', run: (one) => one.rebootInTurn() },
  { title: 'maintenance', run: (one) => one.maintenance() },
  { title: 'lose power and network', run: (one) => one.losePower() },
  { title: 'move a monitor', run: (one) => one.moveMonitor() },
  { title: 'check the traces', run: (one) => one.checkTraces(), needsMonclave: true },
  {
    title: 'lose two, recover',
    run: (one) => one.loseMajority('When a majority is lost'),
    needsMonclave: true,
  },
  { title: 'lose two, inject a monmap', run: (one) => one.loseMajority('Inject a monmap') },
  {
    title: 'lose all, restore',
    run: (one) => one.loseAll('running'),
    isInShortForm: true,
    needsMonclave: true,
  },
  { title: 'lose all, restore with --osd', run: (one) => one.loseAll('restarted'), needsMonclave: true },
  { title: "return to Ceph's monitors", run: (one) => one.replaceMonitors('ceph'), isInShortForm: true },
]

const { short, real } = parseOptions(process.argv.slice(2))
const directory = tmpdir()
const seconds = (): number => Math.round(performance.now() / 1000)

const saveLogs = async (): Promise<void> => {
  const sources = {
    ...Object.fromEntries(
      HOSTS.map((host) => [host, () => on(host, 'journalctl --no-pager; cat /var/log/ceph/cephadm.log')]),
    ),
    status: () =>
      admin(
        `timeout 20 sh -c 'ceph status; ceph health detail; ceph orch ps; ceph log last 100 info cephadm' 2>&1`,
      ),
  }
  for (const [name, read] of Object.entries(sources))
    writeFileSync(join(directory, `${name}.log`), await read().catch(String))
}

useStorage(join(directory, 'storage'))
try {
  console.log(`creating cluster ${FSID} with Ceph 18`)
  const cluster = await Cluster.create(directory)
  const operator = new Operator(cluster, real ? 'ceph' : 'monclave', directory)
  const rows = [`| step | duration (s) | longest I/O (s) | longest command (s) |`, '|---|--:|--:|--:|']
  for (const step of STEPS.filter((one) => (!short || one.isInShortForm) && !(real && one.needsMonclave))) {
    const beganS = seconds()
    console.log(`${beganS} s: ${step.title}`)
    await step.run(operator)
    await cluster.waitForHealth()
    const { io, command } = await cluster.takeWaits()
    console.log(`    longest waits: ${io} s for I/O, ${command} s for a command`)
    rows.push(`| ${step.title} | ${seconds() - beganS} | ${io} | ${command} |`)
  }
  console.log(`\n${rows.join('\n')}\n\nAll steps have passed in ${seconds()} s, and every read was correct.`)
} catch (error) {
  console.error(error)
  process.exitCode = 1
  await saveLogs()
} finally {
  await podman('rm', '--all', '--force', '--time=0')
}
process.exit()
