/** The state of the limit on osdmap epochs; see epoch-budget.ts. */

export type Payer = 'client' | 'osd'
export const PAYERS: readonly Payer[] = ['client', 'osd']

/** When an account is full again, and when it next has an epoch, on the `steadyMs` clock. */
export type EpochAccounts = Readonly<Record<Payer, { readonly fullMs: number; readonly dueMs: number }>>
/** How many requests of each account have changed the open epoch. */
export type EpochSteps = Readonly<Record<Payer, number>>

const FULL = { fullMs: -Infinity, dueMs: -Infinity }
export const FULL_ACCOUNTS: EpochAccounts = { client: FULL, osd: FULL }
export const NO_EPOCH_STEPS: EpochSteps = { client: 0, osd: 0 }
