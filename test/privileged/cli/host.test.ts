/** `ceph-mon` and what it finds on its machine: another user's data directory, interfaces without carrier, a port in `public_addr`. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { decodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { haveNamespaces } from '../namespaces.ts'

const PORT = firstPort(import.meta.filename)
const USER = 1234
const CEPH_MON = 'bin/ceph-mon'

describe('ceph-mon on its machine', () => {
  let root: string
  let child: ChildProcess | undefined
  const at = (path: string): string => join(root, path)
  const log = (): string => (fs.existsSync(at('log')) ? fs.readFileSync(at('log'), 'utf8') : '')
  const args = (...more: readonly string[]): readonly string[] => ['-c', at('ceph.conf'), '-i', 'a', ...more]

  const configure = (hosts: string, ...lines: readonly string[]): void => {
    const settings = [
      'fsid = 11111111-2222-4333-8444-555555555555',
      `mon host = ${hosts}`,
      `mon data = ${at('data')}`,
      `log file = ${at('log')}`,
      `run dir = ${root}`,
      'mon cluster log to file = false',
      'mon data avail crit = 0',
      ...['cluster', 'service', 'client'].map((part) => `auth ${part} required = none`),
    ]
    fs.writeFileSync(at('ceph.conf'), ['[global]', ...settings, ...lines, ''].join('\n'))
  }
  const run = (program: string, words: readonly string[]): string => {
    const { status, stderr } = spawnSync(program, words, { encoding: 'utf8' })
    assert.equal(status, 0, stderr)
    return stderr
  }
  const runUntil = async (line: RegExp, ...more: readonly string[]): Promise<void> => {
    child = spawn(CEPH_MON, args('-f', ...more), { stdio: 'ignore' })
    await until(String(line), () => line.test(log()), log)
  }
  const kill = async (): Promise<void> => {
    if (child?.kill('SIGKILL') === true) await once(child, 'exit')
    child = undefined
  }
  const filesOfRoot = (): readonly string[] =>
    fs
      .readdirSync(at('data'), { recursive: true, encoding: 'utf8' })
      .filter((name) => fs.lstatSync(at(`data/${name}`), { throwIfNoEntry: false })?.uid === 0)

  before(function () {
    if (!haveNamespaces()) this.skip()
  })
  beforeEach(() => {
    root = fs.mkdtempSync(join(tmpdir(), 'host-'))
  })
  afterEach(async () => {
    await kill()
    fs.rmSync(root, { recursive: true })
  })

  describe("as root in another user's data directory", () => {
    beforeEach(() => {
      configure(`v2:127.0.0.1:${PORT}`)
      fs.mkdirSync(at('data'))
      fs.chownSync(at('data'), USER, USER)
      run(CEPH_MON, args('--mkfs'))
    })

    it('leaves all files to that user after --mkfs, --extract-monmap and --inject-monmap', () => {
      assert.deepEqual(filesOfRoot(), [])
      for (const flag of ['--extract-monmap', '--inject-monmap']) {
        run(CEPH_MON, args(flag, at('monmap')))
        assert.deepEqual(filesOfRoot(), [], flag)
      }
    })

    it('gives them to that user while it runs, as it may be killed', async () => {
      await runUntil(/log_channel\(cluster\) log \[INF\] : mon\.a is new leader/)
      const isDone = (): boolean => fs.existsSync(at('data/external_log_to')) && filesOfRoot().length === 0
      await until('no file of root', isDone, () => filesOfRoot().join())
    })

    it("gives that user the files that root's other programs have left, but not what a link leads to", () => {
      fs.mkdirSync(at('outside'))
      for (const path of ['outside/secret', 'data/store.db/left']) fs.writeFileSync(at(path), '')
      fs.symlinkSync(at('outside'), at('data/link'))
      run(CEPH_MON, args('--extract-monmap', at('monmap')))
      const owners = ['data/store.db/left', 'outside', 'outside/secret'].map(
        (path) => fs.statSync(at(path)).uid,
      )
      assert.deepEqual(owners, [USER, 0, 0])
    })
  })

  for (const [what, ip, address, lines] of [
    ['mon_host', '192.0.2.11', '192.0.2.11/24', []],
    ['public_network', '[2001:db8::11]', '2001:db8::11/64', ['public network = 2001:db8::/64']],
  ] as const)
    it(`finds its address by ${what} on an interface without carrier`, () => {
      configure(ip, ...lines)
      const script = `ip link add near type veth peer name far; ip addr add ${address} dev near; ip link set near up; "$@"`
      run('unshare', ['--net', 'sh', '-ec', script, 'sh', CEPH_MON, ...args('--mkfs')])
      run(CEPH_MON, args('--extract-monmap', at('monmap')))
      const monmap = getOrThrow(decodeFrom(decodeMonMap, fs.readFileSync(at('monmap'))), describeDecodeError)
      assert.deepEqual(monmap.ranks, ['a'])
    })

  it('starts once, at both ports that mon_host lists, if public_addr names only one of them', async () => {
    configure(`[v2:127.0.0.11:${PORT},v1:127.0.0.11:${PORT + 1}]`)
    run(CEPH_MON, args('--mkfs'))
    await runUntil(/stopped: |is new leader|mon\.a abstains/, '--public-addr', `127.0.0.11:${PORT}`)
    assert.deepEqual(log().match(/(?<=at public addrs )\S+|stopped: .*/g), [
      `[v2:127.0.0.11:${PORT}/0,v1:127.0.0.11:${PORT + 1}/0]`,
    ])
  })
})
