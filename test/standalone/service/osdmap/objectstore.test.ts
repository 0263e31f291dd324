import assert from 'node:assert/strict'
import type { CommandReply } from '#service/contract.ts'
import { bootOf, sessionOf } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const IDS = [0, 1, 2]

/** The reply to allowing overwrites in an erasure coded pool of three OSDs with the object store `store`. */
const allowOverwrites = (store: string): CommandReply => {
  const harness = freshOsdmap()
  for (const osd of IDS) {
    harness.command({ prefix: 'osd create' })
    harness.message({ ...bootOf(osd), metadata: new Map([['osd_objectstore', store]]) }, sessionOf(osd))
    harness.command({ prefix: 'osd crush add', id: osd, weight: 1, args: ['host=h', 'root=default'] })
  }
  const profile = ['k=2', 'm=1', 'crush-failure-domain=osd']
  harness.command({ prefix: 'osd erasure-code-profile set', name: 'small', profile })
  harness.command({ prefix: 'osd crush rule create-erasure', name: 'coded', profile: 'small' })
  const pool = {
    pool: 'coded',
    pg_num: 8,
    pool_type: 'erasure',
    erasure_code_profile: 'small',
    rule: 'coded',
  }
  harness.command({ prefix: 'osd pool create', ...pool })
  return harness.command({ prefix: 'osd pool set', pool: 'coded', var: 'allow_ec_overwrites', val: 'true' })
}

describe('overwrites in an erasure coded pool', () => {
  it('are allowed on bluestore', () => {
    assert.equal(allowOverwrites('bluestore').code, 0)
  })

  it('are refused when an OSD of the pool does not use bluestore', () => {
    const { code, text } = allowOverwrites('memstore')
    assert.equal(code, -22)
    assert.match(text, /^pool must only be stored on bluestore for scrubbing to work: osd\.\d uses memstore$/)
  })
})
