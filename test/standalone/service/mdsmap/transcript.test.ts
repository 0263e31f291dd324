/**
 * The `fs …` and `mds …` commands as ceph-mon 16.2.15 replies to them. The transcript is NDJSON, one command a line with
 * its outcome, recorded with librados from a single new monitor without daemons.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { testSession } from '#tools/harness/service/context.ts'
import { FsCluster } from './fs-cluster.ts'

interface Exchange {
  readonly command: Readonly<Record<string, unknown>>
  readonly code: number
  readonly text: string
  readonly data: string
}

const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}\+0000/g
// Ceph makes a new epoch even when nothing changes.
const EPOCH = /(epoch|last_committed)("?:| |\t)\d+|^e\d+$/gm

const comparable = ({ code, text, data }: Omit<Exchange, 'command'>): string =>
  `${code} ${text}\n${data}`.replace(TIME, '<time>').replace(EPOCH, '<epoch>')

const { identity } = testSession()
const MDS = testSession({ identity: { ...identity, entityName: { type: ENTITY_TYPE.mds, id: 'x' } } })

describe('commands about file systems', () => {
  it('get the recorded replies', () => {
    const cluster = new FsCluster({ osd_pool_default_size: '1', osd_pool_default_min_size: '1' })
    const recording = new URL('../../../fixture/service/mdsmap/fs.ndjson', import.meta.url)
    const lines = readFileSync(recording, 'utf8').trim().split('\n')
    const differences = lines.flatMap((line) => {
      const { command, ...expected } = JSON.parse(line) as Exchange
      // Only an MDS sends this argument.
      const { code, text, data } = cluster.command(command, '', 'confirm' in command ? MDS : testSession())
      const actual = comparable({ code, text, data: data.toString() })
      return actual === comparable(expected)
        ? []
        : [{ command: JSON.stringify(command), expected: comparable(expected), actual }]
    })
    assert.deepEqual(differences, [])
  })
})
