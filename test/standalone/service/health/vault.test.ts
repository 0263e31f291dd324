import assert from 'node:assert/strict'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { authService } from '#service/auth/service.ts'
import { vaultHealth } from '#service/health/vault.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { Harness } from '#tools/harness/service/context.ts'

const TIME = '2026-01-01T00:00:00.000Z'

const detailsAfter = (ms: number, report: string): readonly string[] => {
  const store = StoreView.empty.apply(
    transactionOf([put(KV_PREFIX, 'monclave/vault/attic', Buffer.from(report))]),
  )
  const context = { ...Harness.created(authService).context, store, now: Date.parse(TIME) + ms }
  return vaultHealth(context).flatMap(([, { detail }]) => detail.map((line) => line.split(': see', 1).join()))
}

describe('MON_VAULT_LATE', () => {
  for (const [what, report, detail] of [
    ['last report', TIME, `vault attic was last up to date at ${TIME}`],
    [
      'start, if it has no base',
      `started ${TIME}`,
      `vault attic has not been up to date since it started at ${TIME}`,
    ],
  ] as const)
    it(`is raised 150 s after a vault's ${what}`, () => {
      assert.deepEqual(detailsAfter(150_000, report), [])
      assert.deepEqual(detailsAfter(150_001, report), [detail])
    })
})
