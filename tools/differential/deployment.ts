/** Real monitors of one program on loopback, with default options, for the procedures of ../harness/procedures.ts. */
import assert from 'node:assert/strict'
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import * as J from 'fp-ts/lib/Json.js'
import * as t from 'io-ts'
import { expectDefined } from '#base/assert.ts'
import { type EntityAddrvec, parseAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { decodeMonMap, type MonMap, monMapBytes } from '#ceph/map/mon-map/mon-map.ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { connect } from '#toolkit/library/client.ts'
import { decoded } from '../harness/decoded.ts'
import { type Deployment, MACHINE_NAMES, type MonitorView, type OfflineTool } from '../harness/deployment.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import { type Implementation, monmapMaker } from '../harness/real/quorum-cluster.ts'

const OURS = resolve(import.meta.dirname, '../../bin/ceph-mon')
/** Several elections under Ceph's timers, on a busy machine. */
const PATIENCE_MS = 90_000
const POLL_MS = 500
/** A deployment listens on so many ports, from its first. */
export const PORT_COUNT = 2 * MACHINE_NAMES.length

const MonStatus = t.type({
  quorum: t.array(t.number),
  monmap: t.type({
    epoch: t.number,
    mons: t.array(
      t.type({
        rank: t.number,
        name: t.string,
        public_addrs: t.type({
          addrvec: t.array(t.type({ type: t.string, addr: t.string, nonce: t.number })),
        }),
      }),
    ),
  }),
})

const viewOfStatus = ({ quorum, monmap: { epoch, mons } }: t.TypeOf<typeof MonStatus>): MonitorView => ({
  quorum: mons.flatMap(({ rank, name }) => (quorum.includes(rank) ? [name] : [])).toSorted(),
  epoch,
  mons: Object.fromEntries(
    mons.map(({ name, public_addrs: { addrvec } }) => [
      name,
      addrvec.map(({ type, addr, nonce }) => `${type}:${addr}/${nonce}`).join(),
    ]),
  ),
})

export class RealDeployment implements Deployment {
  readonly directory = mkdtempSync(join(tmpdir(), 'procedures-'))
  /** The procedures so far. */
  readonly notes: string[] = []
  private readonly processes = new Map<string, ChildProcess>()
  private readonly fsid = randomUUID()
  private readonly ceph: CephRelease
  private readonly implementation: Implementation
  private readonly port: number

  constructor(ceph: CephRelease, implementation: Implementation, port: number) {
    this.ceph = ceph
    this.implementation = implementation
    this.port = port
  }

  /** Creates a cluster of `founders`, and starts it. */
  async found(founders: readonly string[]): Promise<void> {
    writeFileSync(this.at('ceph.conf'), this.conf(founders.map((name) => this.addrsOf(name, false))))
    const keyring = this.at('keyring')
    await this.run('ceph-authtool', ['-C', keyring, '--gen-key', '-n', 'mon.', '--cap', 'mon', 'allow *'])
    await this.run('ceph-authtool', [keyring, '--gen-key', '-n', 'client.admin', '--cap', 'mon', 'allow *'])
    const mons = founders.flatMap((name) => ['--addv', name, printAddrvec(this.addrsOf(name, false))])
    const file = this.at('monmap')
    await this.run('monmaptool', [
      '--create',
      '--fsid',
      this.fsid,
      ...monmapMaker(this.ceph).args,
      ...mons,
      file,
    ])
    const map = decoded(decodeMonMap, readFileSync(file))
    for (const name of founders) await this.create(name, map)
    await this.start(founders)
  }

  /** Kills the monitors, and removes their directory unless it is kept for its logs. */
  async end(isKept: boolean): Promise<void> {
    await this.stop([...this.processes.keys()], 'kill')
    if (!isKept) rmSync(this.directory, { recursive: true, force: true })
  }

  readonly addrsOf = (name: string, hasMoved: boolean): EntityAddrvec => {
    const port = this.port + MACHINE_NAMES.indexOf(name) + (hasMoved ? MACHINE_NAMES.length : 0)
    return expectDefined(parseAddrvec(`v2:127.0.0.1:${port}`), 'an address')
  }

  readonly start = (names: readonly string[]): Promise<void> => {
    for (const name of names) {
      // The monmap overrides this address, unless it lacks the monitor.
      const args = ['-f', '--public-addrv', printAddrvec(this.addrsOf(name, false))]
      this.processes.set(name, spawn(...this.monitor(name, args), { stdio: 'ignore' }))
    }
    return Promise.resolve()
  }

  readonly stop: Deployment['stop'] = async (names, how) => {
    for (const child of names.flatMap((name) => this.processes.get(name) ?? [])) {
      if (child.exitCode !== null || child.signalCode !== null) continue
      child.kill(how === 'kill' ? 'SIGKILL' : 'SIGTERM')
      await once(child, 'exit')
    }
  }

  readonly extract = async (name: string): Promise<MonMap> => {
    await promisify(execFile)(...this.monitor(name, ['--extract-monmap', this.at('monmap')]))
    return decoded(decodeMonMap, readFileSync(this.at('monmap')))
  }

  readonly inject = (name: string, map: MonMap): Promise<void> =>
    this.withMonmap(name, map, ['--inject-monmap'])

  readonly create = (name: string, map: MonMap): Promise<void> => {
    rmSync(this.at(`mon.${name}`), { recursive: true, force: true })
    return this.withMonmap(name, map, ['--mkfs', '--keyring', this.at('keyring'), '--monmap'])
  }

  readonly runTool = async (name: string, tool: OfflineTool): Promise<void> => {
    const [store, copy] = [this.at(`mon.${name}/store.db`), this.at('copy.db')]
    const args = tool === 'store-copy' ? [tool, copy, '1000', 'rocksdb'] : [tool]
    await this.run('ceph-kvstore-tool', ['rocksdb', store, ...args])
    if (tool !== 'store-copy') return
    rmSync(store, { recursive: true })
    renameSync(copy, store)
  }

  readonly getMonmap = async (at: string): Promise<MonMap> =>
    decoded(decodeMonMap, await this.ask(at, 'mon getmap', {}))

  readonly command: Deployment['command'] = async (at, prefix, fields) =>
    (await this.ask(at, prefix, fields)).toString()

  readonly viewOf = async (name: string): Promise<MonitorView | undefined> => {
    const reply = await queryAdminSocket(this.at(`mon.${name}.asok`), {
      prefix: 'mon_status',
      format: 'json',
    })()
    const json = E.isRight(reply) ? J.parse(reply.right.toString()) : reply
    return E.isRight(json) && MonStatus.is(json.right) ? viewOfStatus(json.right) : undefined
  }

  readonly waitFor = async (holds: () => Promise<boolean>): Promise<boolean> => {
    for (const endMs = Date.now() + PATIENCE_MS; Date.now() < endMs;) {
      if (await holds()) return true
      await sleep(POLL_MS)
    }
    return false
  }

  readonly wait = (ms: number): Promise<void> => sleep(ms)
  readonly abandon = (): Promise<void> => Promise.resolve()
  readonly note = (text: string): void => void this.notes.push(text)

  private at(name: string): string {
    return join(this.directory, name)
  }

  private conf(hosts: readonly EntityAddrvec[]): string {
    return `[global]
      fsid = ${this.fsid}
      mon host = ${hosts.map(printAddrvec).join(' ')}
      keyring = ${this.at('keyring')}
      run dir = ${this.directory}
      crash dir = ${this.directory}
      admin socket = ${this.at('$name.asok')}
      log file = ${this.at('$name.log')}
      mon data = ${this.at('$name')}
      mon cluster log file = ${this.at('$name.cluster.log')}
      ms bind msgr1 = false
      mon data avail crit = 0
      auth allow insecure global id reclaim = false
    `.replace(/^ +/gm, '')
  }

  private monitor(name: string, args: readonly string[]): readonly [string, readonly string[]] {
    const all = ['-c', this.at('ceph.conf'), '-i', name, ...args]
    return this.implementation === 'ours' ? [OURS, all] : this.ceph.programs('ceph-mon', all)
  }

  private async run(program: string, args: readonly string[]): Promise<void> {
    await promisify(execFile)(...this.ceph.programs(program, args))
  }

  private async withMonmap(name: string, map: MonMap, args: readonly string[]): Promise<void> {
    writeFileSync(this.at('monmap'), monMapBytes(map))
    await promisify(execFile)(...this.monitor(name, [...args, this.at('monmap')]))
  }

  /** Sends a command from a client that knows only the monitor `at`. */
  private async ask(at: string, prefix: string, fields: Readonly<Record<string, string>>): Promise<Buffer> {
    const addrs = parseAddrvec((await this.viewOf(at))?.mons[at] ?? '')
    assert.ok(addrs !== undefined, `mon.${at} does not run`)
    writeFileSync(this.at('client.conf'), this.conf([addrs]))
    const client = await connect({ conf: this.at('client.conf'), timeoutMs: PATIENCE_MS })
    try {
      return await client.commandBytes(prefix, fields)
    } finally {
      await client.close()
    }
  }
}
