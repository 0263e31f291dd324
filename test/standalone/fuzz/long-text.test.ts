import assert from 'node:assert/strict'
import { parseTimespan } from '#base/timespan.ts'
import { checkMdsCap } from '#ceph/auth/cap/mds-cap-grammar.ts'
import { checkMgrCap } from '#ceph/auth/cap/mgr-cap-grammar.ts'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import { checkOsdCap } from '#ceph/auth/cap/osd-cap-grammar.ts'
import { parseKeyring } from '#ceph/auth/keyring.ts'
import { parseConfFile } from '#ceph/config/conf-file.ts'
import { growth } from '#tools/harness/cpu-time.ts'

const LENGTH = 100_000
const PARTS_COUNT = 100
/** A quadratic parser takes 100 times as long for the whole text as for its 100 parts. */
const GROWTH_MAX = 10

const filledWith = (part: string, length: number): string => part.repeat(length / part.length)

const keyring = (text: string) => parseKeyring(Buffer.from(`[client.x]\n${text}\n`))
const conf = (text: string) => parseConfFile(`[global]\n${text}\n`)

const FILLERS = [' ', 'a', '"', "'", '\\', '[', '=', 'a=b ', 'a = ', ', ', 'allow r, ', 'r pool=a ', '1,']
const CAPS = { mon: parseMonCap, mgr: checkMgrCap, osd: checkOsdCap, mds: checkMdsCap }

type Read = (length: number) => unknown

const CASES: readonly (readonly [what: string, read: Read])[] = [
  ...FILLERS.flatMap((part) => [
    [
      `a line of a keyring full of '${part}'`,
      (length: number) => keyring(`${filledWith(part, length)}x`),
    ] as const,
    [
      `a line of a configuration file full of '${part}'`,
      (length: number) => conf(`${filledWith(part, length)}x`),
    ] as const,
    ...Object.entries(CAPS).flatMap(([service, read]) =>
      ['allow ', 'allow command a with a="b" ', 'allow rw path=a uid=1 gids='].map(
        (start) =>
          [
            `a capability for ${service}, '${start}' and many '${part}'`,
            (length: number) => read(start + filledWith(part, length)),
          ] as const,
      ),
    ),
  ]),
  [
    'a keyring with many capabilities of one entity',
    (length) => keyring(Array.from({ length: length / 4 }, (_, i) => `caps s${i} = x\n`).join('')),
  ],
  ['a line that goes on over many', (length) => conf(`a = ${filledWith('b\\\n', length)}`)],
  ['a span of many times', (length) => parseTimespan(filledWith('1s', length))],
]

describe('untrusted text', () => {
  it('is parsed in roughly linear time, whatever it contains', () => {
    for (const [what, read] of CASES) {
      const times = growth(
        () => read(LENGTH),
        () => {
          for (let part = 0; part < PARTS_COUNT; part++) read(LENGTH / PARTS_COUNT)
        },
      )
      assert(times < GROWTH_MAX, `${what}: ${times.toFixed(1)} times as long as in ${PARTS_COUNT} parts`)
    }
  })
})
