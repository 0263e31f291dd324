import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { finishWork } from '#base/work.ts'
import { HEALTH } from '#ceph/codec/type/health.ts'
import { authHealth, reclaimHealth } from '#service/auth/health.ts'
import { authService } from '#service/auth/service.ts'
import { quorumHealth } from '#service/health/member.ts'
import { Harness, testOptions, testSession } from '#tools/harness/service/context.ts'

const NOTHING = { changes: [] }

describe('health of the auth service', () => {
  const importing = (text: string): Harness<'auth'> => {
    const harness = Harness.created(authService)
    harness.command({ prefix: 'auth import' }, text)
    return harness
  }
  const KEY = 'AQBNkgNr1NgxNBAA8utvm3oz719xHkFgaDzKuw=='

  it('reports invalid capabilities with the message of a real monitor', () => {
    const { context } = importing(`[client.j1]\nkey = ${KEY}\ncaps mon = "garbage"\n`)
    const check = finishWork(authHealth(context, NOTHING)).get('AUTH_BAD_CAPS')
    assert.deepEqual(check, {
      severity: HEALTH.ERR,
      summary: '1 auth entities have invalid capabilities',
      detail: ["client.j1 mon capability parse failed, stopped at 'garbage' of 'garbage'"],
      count: 1n,
    })
  })

  it('reads the capabilities of an entity once, not at every commit', () => {
    const entity = (i: number): string =>
      `[osd.${i}]\nkey = ${KEY}\ncaps ${i === 7 ? 'mon' : 'osd'} = "allow class-read"\n`
    const { context } = importing(Array.from({ length: 30 }, (_, i) => entity(i)).join(''))
    const first = finishWork(authHealth(context, NOTHING))
    assert.equal(first.get('AUTH_BAD_CAPS')?.count, 1n)
    // Node's types declare no prototype.
    const read = mock.method(Buffer.prototype as Buffer, 'toString')
    try {
      assert.deepEqual(finishWork(authHealth(context, NOTHING)), first)
      assert.equal(read.mock.callCount(), 0)
    } finally {
      read.mock.restore()
    }
  })

  it('takes pending changes into account', () => {
    const { context } = importing(`[client.j1]\nkey = ${KEY}\ncaps mon = "garbage"\n`)
    const change = { op: 'del', name: { type: 8, id: 'j1' }, auth: undefined as never } as const
    assert.equal(finishWork(authHealth(context, { changes: [{ _tag: 'Keys', change }] })).size, 0)
  })

  it('reports that insecure global_id reclaim is allowed, and which clients use it', () => {
    const session = testSession()
    const insecure = { ...session.identity, globalIdStatus: 'RECLAIM_INSECURE' as const }
    const { context } = Harness.created(authService, {
      sessions: [session, { ...session, identity: insecure }],
    })
    const checks = reclaimHealth(context)
    assert.deepEqual(
      [...checks].map(([code, { severity, count }]) => [code, severity, count]),
      [
        ['AUTH_INSECURE_GLOBAL_ID_RECLAIM', HEALTH.WARN, 1n],
        ['AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED', HEALTH.WARN, 1n],
      ],
    )
    assert.deepEqual(checks.get('AUTH_INSECURE_GLOBAL_ID_RECLAIM')?.detail, [
      'client.admin at v2:127.0.0.1:21600/0 is using insecure global_id reclaim',
    ])
    const options = testOptions({ auth_allow_insecure_global_id_reclaim: 'false' })
    assert.equal(reclaimHealth({ ...context, options }).size, 0)
  })

  it('reports whether one monitor or several allow insecure global_id reclaim', () => {
    const { context } = Harness.created(authService)
    const own = reclaimHealth(context)
    const monmap = { ranks: ['a', 'b', 'c'] }
    const summary = (ranks: readonly number[]): string | undefined =>
      quorumHealth(new Map(ranks.map((rank) => [rank, own])), monmap).get(
        'AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED',
      )?.summary
    assert.equal(summary([0]), 'mon is allowing insecure global_id reclaim')
    assert.equal(summary([0, 2]), 'mons are allowing insecure global_id reclaim')
  })
})
