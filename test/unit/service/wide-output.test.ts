/** Replies of Ceph 16.2.15, 18.2.7 and 20.2.4, which `make differential ARGS=--wide` compares. */
import assert from 'node:assert/strict'
import { RELEASE } from '../../../src/codec/type/release.ts'
import { auditFinished, auditSubject } from '../../../src/monitor/log/audit.ts'
import type { Request } from '../../../src/service/contract.ts'
import { structured } from '../../../src/service/reply.ts'
import { goodCommand } from '../../../tools/harness/service/command-of.ts'
import { withOsdsUp } from '../../../tools/harness/service/osds.ts'
import { freshOsdmap } from '../../../tools/harness/service/transcript.ts'
import { FSID, testSession } from '../../../tools/harness/service/context.ts'
import { SmallMonitor } from './small-monitor.ts'
import { monMapOf } from './small-monmap.ts'

describe('as in Ceph,', () => {
  it('`osd map` prints a missing shard as NONE', () => {
    const harness = withOsdsUp(1)
    harness.command({ prefix: 'osd pool create', pool: 'e', pool_type: 'erasure', pg_num: 1 })
    const { data } = harness.command({ prefix: 'osd map', pool: 'e', object: 'a' })
    assert.match(data.toString(), /up \(\[(0,)?NONE,.* acting \(\[(0,)?NONE,/)
  })

  it('a new OSD is `created_osd` in XML', () => {
    const { data } = freshOsdmap().command({ prefix: 'osd create', format: 'xml' })
    assert.equal(data.toString(), '<created_osd><osdid>0</osdid></created_osd>')
  })

  it('an allowed cipher of the monmap is `key_type` in XML', () => {
    const { command } = goodCommand({ prefix: 'mon dump', format: 'xml' })
    assert.equal(
      structured(command, { auth_allowed_ciphers: [{ value: 1 }] }),
      '<monmap><auth_allowed_ciphers><key_type><value>1</value></key_type></auth_allowed_ciphers></monmap>',
    )
  })

  it('a rule of another pool type is named from release 18 on', () => {
    const texts = [RELEASE.pacific, RELEASE.reef].map((release) => {
      const harness = freshOsdmap()
      harness.context = { ...harness.context, release, monmap: { ...monMapOf(FSID), minMonRelease: release } }
      const fields = {
        pool: 'e',
        pool_type: 'erasure',
        erasure_code_profile: 'default',
        rule: 'replicated_rule',
      }
      return harness.command({ prefix: 'osd pool create', pg_num: 1, ...fields }).text
    })
    assert.deepEqual(texts, ['(22) Invalid argument', 'crush rule 0 type does not match pool'])
  })

  it('the list of config-key ends with one line break in every format', () => {
    const monitor = new SmallMonitor(FSID)
    for (const format of ['plain', 'json', 'json-pretty', 'xml', 'xml-pretty', 'html-pretty'])
      assert.match(monitor.command({ prefix: 'config-key ls', format }).data.toString(), /[^\n]\n$/, format)
  })

  it('audit lines of release 20 have brackets only when the command has finished', () => {
    const { command } = goodCommand({ prefix: 'osd set', key: 'noout' })
    const request: Request = { session: testSession(), message: { _tag: 'MMonGetMap' }, tid: 1n, command }
    assert.match(auditSubject(request, RELEASE.tentacle), / cmd=\{.*\} $/)
    assert.match(auditFinished(request), / cmd='\[\{.*\}\]': finished$/)
  })

  it('`config set` refuses an empty address', () => {
    const monitor = new SmallMonitor(FSID)
    const set = (name: string, value: string): number =>
      monitor.command({ prefix: 'config set', who: 'osd', name, value }).code
    assert.deepEqual(
      [set('public_addr', ''), set('public_addrv', ''), set('public_addr', '-')],
      [-22, -22, 0],
    )
  })
})
