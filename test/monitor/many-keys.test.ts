import assert from 'node:assert/strict'
import { printCryptoKey } from '../../src/auth/crypto-key.ts'
import { lightKey } from '../light/light-cluster.ts'
import { SimulatedQuorum } from './simulated-quorum.ts'

const KEYS = 5000

describe('thousands of keys', () => {
  it('have their capabilities checked in several steps, and the last one is still found to be bad', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 3, options: {} })
    quorum.start(0)
    quorum.wait(10_000)
    const key = printCryptoKey(lightKey('a'))
    const entryOf = (i: number): string =>
      `[client.n${i}]\nkey = ${key}\ncaps mon = "${i === KEYS - 1 ? 'nonsense' : `allow r fsname=f${i}`}"\n`
    let portions = 0
    quorum.onStep = ({ state }) => (portions += Number(state.isEncoding))
    const client = quorum.client(0)
    const keyring = Array.from({ length: KEYS }, (_, i) => entryOf(i)).join('')
    const tid = client.commandText('{"prefix": "auth import"}', Buffer.from(keyring))
    quorum.until(() => client.answers(tid).length > 0)
    assert.ok(portions >= 3, `${portions} portions`)
    assert.match(
      quorum.ask(0, { prefix: 'health', detail: 'detail' }).data,
      new RegExp(`1 auth entities .*\n +client.n${KEYS - 1} `),
    )
  })
})
