import assert from 'node:assert/strict'
import { Memo } from '#base/memo.ts'
import { printCryptoKey } from '#ceph/auth/crypto-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { storedHealth } from '#service/health/gather.ts'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { lightKey } from '#tools/light/light-cluster.ts'

const KEYS = 5000
const KEY = printCryptoKey(lightKey('a'))
const IMPORT = '{"prefix": "auth import"}'
const WEAK = 'AUTH_INSECURE_CLIENT_KEY_TYPE'

const entryOf = (i: number, caps = `allow r fsname=f${i}`): string =>
  `[client.n${i}]\nkey = ${KEY}\ncaps mon = "${caps}"\n`
const KEYRING = Array.from({ length: KEYS }, (_, i) => entryOf(i)).join('')

const started = (size = 1): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed: 3, options: {} })
  quorum.startAll()
  quorum.wait(10_000)
  return quorum
}

/** In a cluster that comes from an older release, every key is of a weak type. */
const upgraded = (size = 1): SimulatedQuorum => {
  const quorum = started(size)
  quorum.ask(0, { prefix: 'mon set-min-release', release: 'tentacle', yes_i_really_mean_it: true })
  quorum.until(() => quorum.mons.every(({ state }) => state.monmap.minMonRelease === RELEASE.tentacle))
  quorum.wait(10_000)
  return quorum
}

const give = (quorum: SimulatedQuorum, command: string, input: string, mon = 0) => {
  const client = quorum.client(mon)
  const tid = client.commandText(command, Buffer.from(input))
  quorum.until(() => client.replies(tid).length > 0)
  quorum.wait(50)
  return client.replies(tid)[0]!
}

const secretsOf = (quorum: SimulatedQuorum, mon = 0) => quorum.mon(mon).state.services.auth.keys.secrets
const detailOf = (quorum: SimulatedQuorum, code: string, mon = 0): readonly string[] =>
  storedHealth(quorum.mon(mon).state.store, 'auth').get(code)?.detail ?? []

/** Calls `visit` whenever this monitor looks at the capabilities of an entity that it has now. */
const onVisit = (quorum: SimulatedQuorum, mon: number, visit: () => void): void => {
  for (const { auth } of secretsOf(quorum, mon).values()) {
    const { caps } = auth
    Object.defineProperty(auth, 'caps', { get: () => (visit(), caps) })
  }
}

/** How many steps a request waits for, from its arrival until its change is prepared. */
const stepsOfReading = (quorum: SimulatedQuorum, run: () => void): number => {
  let steps = 0
  quorum.onSlice = ({ state }, slice) => ((steps += state.jobs.size), slice())
  run()
  return steps
}

describe('thousands of keys', () => {
  it('have their capabilities checked in several steps, and the last one is still found to be bad', () => {
    const quorum = started()
    let chunks = 0
    quorum.onSlice = ({ state }, run) => ((chunks += Number(state.encodingJob !== undefined)), run())
    give(quorum, IMPORT, KEYRING + entryOf(KEYS, 'nonsense'))
    assert.ok(chunks >= 3, `${chunks} chunks`)
    assert.match(
      quorum.ask(0, { prefix: 'health', detail: 'detail' }).data,
      new RegExp(`1 auth entities .*\n +client.n${KEYS} `),
    )
  })

  for (const [release, cluster] of [
    [16, started],
    [20, upgraded],
  ] as const)
    it(`are not visited by a commit that changes one of them, in release ${release}`, () => {
      const quorum = cluster()
      give(quorum, IMPORT, KEYRING)
      const change = (i: number): number =>
        quorum.ask(0, { prefix: 'auth caps', entity: `client.n${i}`, caps: ['mon', 'allow rw'] }).code
      assert.equal(change(0), 0)
      let visits = 0
      onVisit(quorum, 0, () => visits++)
      assert.deepEqual([change(1), change(2)], [0, 0])
      quorum.wait(11_000)
      assert.ok(visits < 10, `${visits} visits`)
    })

  it('have the same health checks after single changes as when a leader checks them all', () => {
    const quorum = upgraded()
    give(quorum, IMPORT, KEYRING + entryOf(KEYS, 'nonsense') + entryOf(KEYS + 1, 'nonsense'))
    const before = detailOf(quorum, WEAK).length
    for (const fields of [
      { prefix: 'auth rm', entity: 'client.n7' },
      { prefix: 'auth rm', entity: `client.n${KEYS}` },
      { prefix: 'auth rotate', entity: 'client.n8', key_type: 'aes256k' },
      { prefix: 'auth get-or-create', entity: 'client.m', caps: ['mon', 'allow r'] },
      { prefix: 'auth caps', entity: `client.n${KEYS + 1}`, caps: ['mon', 'allow r'] },
    ])
      assert.equal(quorum.ask(0, fields).code, 0, fields.prefix)
    give(quorum, IMPORT, entryOf(9, 'rubbish'))
    const weak = detailOf(quorum, WEAK)
    assert.equal(weak.length, before - 2)
    const names = weak.map((line) => line.split(' ')[1])
    assert.deepEqual(names, names.toSorted())
    assert.deepEqual(
      ['m', 'n7', 'n8', 'n9'].map((id) => names.includes(`client.${id}`)),
      [true, false, false, true],
    )
    assert.match(detailOf(quorum, 'AUTH_BAD_CAPS').join('\n'), /^client\.n9 .*'rubbish'$/)
    const stored = quorum.mon(0).state.store.get('health', 'auth')
    Memo.clear()
    quorum.ask(0, { prefix: 'auth caps', entity: 'client.m', caps: ['mon', 'allow rw'] })
    assert.deepEqual(quorum.mon(0).state.store.get('health', 'auth'), stored)
  })

  it('are checked by a new leader in a job, which then finds a changed option', () => {
    const quorum = upgraded(3)
    give(quorum, IMPORT, KEYRING)
    let visits = 0
    onVisit(quorum, 1, () => visits++)
    let most = 0
    const note = (): void => {
      most = Math.max(most, visits)
      visits = 0
    }
    quorum.onStep = note
    quorum.onSlice = (_, run) => (note(), run())
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    const isCreatable = (): boolean =>
      storedHealth(quorum.mon(1).state.store, 'auth').has('AUTH_INSECURE_KEYS_CREATABLE')
    const was = isCreatable()
    quorum.ask(1, { prefix: 'config set', who: 'mon', name: 'mon_auth_allow_insecure_key', value: `${!was}` })
    quorum.until(() => isCreatable() !== was)
    assert.ok(most > 0 && most < KEYS / 2, `${most} in one step`)
  })

  it('are printed for the manager in a step after their commit', () => {
    const quorum = upgraded()
    const manager = quorum.client(0)
    manager.subscribe('mgrdigest', 0n)
    let together = 0
    quorum.onStep = ({ state }, before) => {
      together += Number(
        state.digestHealth !== before.digestHealth && state.services.auth !== before.services.auth,
      )
    }
    give(quorum, IMPORT, KEYRING)
    assert.match(manager.all('MMgrDigest').at(-1)!.healthJson.toString(), /client\.n4999 using/)
    assert.equal(together, 0)
  })
})

describe('a long input', () => {
  const SECTIONS = 10_000
  const CONF = Array.from({ length: SECTIONS }, (_, i) => `[osd.${i}]\nosd_max_backfills = 2\n`).join('')
  const ASSIMILATE = '{"prefix": "config assimilate-conf"}'

  it('of auth import is read in several steps', () => {
    const quorum = started()
    const { size } = secretsOf(quorum)
    assert.ok(stepsOfReading(quorum, () => give(quorum, IMPORT, KEYRING)) >= 2)
    assert.equal(secretsOf(quorum).size, size + KEYS)
  })

  it('of config assimilate-conf is read in several steps', () => {
    const quorum = started()
    const steps = stepsOfReading(quorum, () => {
      assert.equal(
        give(quorum, ASSIMILATE, `${CONF}[mon]\nno_such = 1\n`).data.toString(),
        '\n[mon]\n\tno_such = 1\n',
      )
    })
    assert.ok(steps >= 2)
    assert.equal(quorum.mon(0).state.services.config.map.byId.size, SECTIONS)
  })

  it('of mkfs is read in several steps, and a new leader starts over', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 3, options: {} })
    // These lines take work only while they are read.
    const keyring = Buffer.from(`${entryOf(0)}${'# a remark\n'.repeat(100_000)}${entryOf(1)}`)
    const store = firstStore(['a', 'b', 'c']).apply(transactionOf([put('mkfs', 'keyring', keyring)]))
    for (const { index } of quorum.mons) quorum.start(index, store)
    let chunks = 0
    quorum.onSlice = (_, run) => (chunks++, run())
    quorum.until(() => chunks === 5)
    assert.equal(secretsOf(quorum).size, 0)
    quorum.crash(0)
    quorum.until(() => secretsOf(quorum, 2).size > 0)
    assert.ok(chunks > 15, `${chunks} chunks`)
    for (const entity of ['client.n0', 'client.n1', 'client.admin'])
      assert.equal(quorum.ask(1, { prefix: 'auth get-key', entity }).code, 0)
  })

  it('is refused with its limit when it is too large for one commit', () => {
    const quorum = started()
    const file = (body: string): string =>
      Array.from({ length: 20_001 }, (_, i) => `[osd.${i}]\n${body}\n`).join('')
    const replies = [
      give(quorum, IMPORT, file(KEYRING.split('\n', 3).slice(1).join('\n'))),
      give(quorum, ASSIMILATE, file('osd_max_backfills = 2')),
    ]
    for (const { result, text } of replies)
      assert.match(`${result} ${text}`, /^-7 the input has 20001 .* limit is 20000/)
  })

  it('changes nothing when its last line is wrong', () => {
    const quorum = started()
    const { size } = secretsOf(quorum)
    const [keys, options] = [give(quorum, IMPORT, `${KEYRING}key\n`), give(quorum, ASSIMILATE, `${CONF}[\n`)]
    assert.deepEqual([keys.result, options.result], [-ERRNO.EINVAL, -ERRNO.EINVAL])
    assert.match(keys.text, new RegExp(`line ${3 * KEYS + 1}\\)`))
    assert.match(options.text, new RegExp(`line ${2 * SECTIONS + 1} `))
    assert.deepEqual([secretsOf(quorum).size, quorum.mon(0).state.services.config.map.byId.size], [size, 0])
  })

  it('is read again by the next leader when the first is lost in the middle of it', () => {
    const quorum = started(3)
    const { size } = secretsOf(quorum)
    const client = quorum.client(2)
    const tid = client.commandText(IMPORT, Buffer.from(KEYRING))
    quorum.until(() => quorum.mon(0).state.waiters.size > 0)
    quorum.crash(0)
    quorum.until(() => client.replies(tid).length > 0)
    assert.deepEqual([client.replies(tid)[0]?.result, secretsOf(quorum, 2).size], [0, size + KEYS])
  })
})
