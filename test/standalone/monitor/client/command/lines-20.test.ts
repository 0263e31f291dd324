/**
 * Commands as operators type them. A simulated quorum of release 20 must reply to them as ceph-mon 20.2.4 did
 * (test/fixture/service/lines-20.json): with the same error codes, texts, and changes of JSON keys since release 16, except
 * for the commands listed here. The recorded cluster had a manager, two metadata servers and three OSDs; ours has only OSDs.
 */
import assert from 'node:assert/strict'
import recorded from '#test/fixture/service/lines-20.json' with { type: 'json' }
import { type Reply, LineCluster } from './lines-20.ts'

interface Recorded {
  readonly line: string
  readonly code: number | string
  readonly text: string
  /** Paths of keys that release 16 does not have, and of those that only it has. */
  readonly newKeys?: readonly string[]
  readonly goneKeys?: readonly string[]
}

/** Commands that get different replies, by reason. */
const DIFFERENT: Readonly<Record<string, readonly string[]>> = {
  'a simulated monitor has no data directory that was made some day': ['mon metadata '],
  'a cipher policy must not lock its sender out, and its reply names the excluded clients': [
    'mon set auth_allowed_ciphers ',
    'auth get-or-create client.k2 ',
  ],
  'we answer, and Ceph never does': ['mgr set down maybe'],
  'we say what is removed; the recorded client had lost its monitor by then': ['mon rm '],
  'keys of type aes may be made as soon as the monmap allows them, and not after a restart': [
    'auth add client.k1 ',
    'auth caps client.k1 ',
    'auth clear-pending client.k1',
    'auth commit-pending client.k1',
    'auth get client.k1',
    'auth get-or-create client.k1 ',
    'auth get-or-create-pending client.k1',
    'auth rotate client.k1',
  ],
  'no manager reports, none has modules, and none stores anything': [
    'config-key dump --format json',
    'mgr fail',
    'mgr module enable balancer',
    'mgr module enable iostat',
    'osd pool clear-availability-status s1',
    'osd pool get-quota rep',
  ],
  'there is no metadata server': [
    'fs new fsx cm cd',
    'fs swap fsz 2 fsb 3 yes --yes-i-really-mean-it',
    'mds fail p',
    'mds ok-to-stop p',
  ],
  'OSDs say nothing: they do not come back, nor take an option out of the database': [
    'config dump --format json',
    'config get osd.0 --format json',
    'config log 2 --format json',
    'osd rm 0',
  ],
  'another history: ids, and a pool that was renamed': [
    'osd crush move rk1 root=default',
    'osd crush rm rk1',
    'osd getcrushmap',
    'osd pool create .y 8 --yes-i-really-mean-it',
    'osd pool set .mgr read_ratio 101',
  ],
}
const EXCEPTIONS = Object.values(DIFFERENT).flat()

const comparable = (text: string): string =>
  text
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+\+0000/g, 'TIME')
    .replaceAll(/:\d{4,5}\/0/g, ':PORT/0')
    .replaceAll(/\b(epoch|report) \d+/g, '$1 N')
    .trim()

const sameText = (expected: string, actual: string): boolean => {
  const [a, b] = [comparable(expected), comparable(actual)]
  // Long recorded texts are cut off.
  return a.endsWith('...') ? b.startsWith(a.slice(0, -3)) : a === b
}

// An empty list shows none of the keys of its items.
const isShown = ({ keys }: Reply, path: string): boolean => {
  const parent = path.slice(0, path.lastIndexOf('.'))
  return parent === '' || [...keys].some((key) => key.startsWith(`${parent}.`))
}

const isSame = ({ code, text, newKeys = [], goneKeys = [] }: Recorded, reply: Reply): boolean =>
  code === 'invalid'
    ? reply.code === 'invalid'
    : reply.code === code &&
      sameText(text, reply.text) &&
      newKeys.every((key) => reply.keys.has(key) || !isShown(reply, key)) &&
      !goneKeys.some((key) => reply.keys.has(key))

describe('a quorum of release 20', () => {
  it(`replies to ${recorded.length} commands like ceph-mon 20.2.4, except those listed with a reason`, () => {
    const cluster = new LineCluster({
      mon_allow_pool_delete: 'true',
      mon_allow_pool_size_one: 'true',
      osd_pool_default_size: '1',
    })
    const different = (recorded as readonly Recorded[]).flatMap((one) => {
      const reply = cluster.ask(one.line)
      return isSame(one, reply) ? [] : [`${one.line}: ${reply.code} ${reply.text}`]
    })
    const isException = (line: string): boolean => EXCEPTIONS.some((start) => line.startsWith(start))
    assert.deepEqual(
      different.filter((line) => !isException(line)),
      [],
    )
    assert.deepEqual(
      EXCEPTIONS.filter((start) => !different.some((line) => line.startsWith(start))),
      [],
    )
  })
})
