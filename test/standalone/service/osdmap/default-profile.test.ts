import assert from 'node:assert/strict'
import { pluginLines } from '#daemon/start/run-monitor.ts'
import { testOptions } from '#tools/harness/service/context.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

const OPTION = 'osd_pool_default_erasure_code_profile'
const harnessWith = (profile: string) => freshOsdmap({ options: testOptions({ [OPTION]: profile }) })

describe('a profile of an old cluster', () => {
  for (const plugin of ['jerasure_generic', 'jerasure_neon', 'shec_sse4', 'shec_neon'])
    it(`may name the plugin ${plugin}`, () => {
      const harness = freshOsdmap()
      const technique = plugin.startsWith('jerasure') ? ['technique=reed_sol_van'] : []
      const profile = [`plugin=${plugin}`, ...technique]
      assert.equal(harness.command({ prefix: 'osd erasure-code-profile set', name: 'old', profile }).code, 0)
    })

  it('is reported in the log at the start, like one that does not exist', () => {
    assert.deepEqual(pluginLines('jerasure shec_sse3, nope'), [
      'WARNING: osd_erasure_code_plugins contains plugin shec_sse3, an old name: write shec instead',
      'WARNING: osd_erasure_code_plugins contains plugin nope, which this monitor does not have: profiles cannot use it',
      'erasure code plugins are built in, no need to load: jerasure shec_sse3',
    ])
  })
})

describe('the default erasure code profile', () => {
  for (const user of [
    { prefix: 'osd pool create', pool: 'coded', pg_num: 8, pool_type: 'erasure' },
    { prefix: 'osd crush rule create-erasure', name: 'coded' },
  ])
    it(`is recreated by \`${user.prefix}\` after it was removed`, () => {
      const harness = freshOsdmap()
      harness.command({ prefix: 'osd erasure-code-profile rm', name: 'default' })
      const list = (): string => harness.command({ prefix: 'osd erasure-code-profile ls' }).data.toString()
      assert.equal(list(), '')
      assert.equal(harness.command(user).code, 0)
      assert.equal(list(), 'default\n')
    })

  it('may be written as a JSON object', () => {
    const harness = harnessWith('{"plugin": "jerasure", "k": "3", "m": "1", "technique": "reed_sol_van"}')
    const { data } = harness.command({ prefix: 'osd erasure-code-profile get', name: 'default' })
    assert.match(data.toString(), /^k=3$/m)
  })

  it('that is not a JSON object is reported where it is used', () => {
    const harness = harnessWith('1')
    const { code, text } = harness.command({ prefix: 'osd erasure-code-profile set', name: 'p' })
    assert.deepEqual([code, text], [-22, '1 must be a JSON object but is of type 4 instead'])
  })
})
