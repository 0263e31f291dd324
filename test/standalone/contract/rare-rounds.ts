/** Rounds that need a rare state or input. Each has commands that run one by one, and then some that arrive together. */
import type { Fields } from '#tools/harness/contract/workload.ts'

const KEY = 'AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA=='
/** Too long to be parsed in one step. */
const LONG_KEYRING = Array.from(
  { length: 3000 },
  (_, n) => `[client.k${n % 3}]\nkey = ${KEY}\ncaps mon = "allow r"\n`,
).join('')

const SURE = { yes_i_really_mean_it: true }
const bucket = (name: string): Fields => ({ prefix: 'osd crush add-bucket', name, type: 'host' })

interface RareRound {
  readonly before?: readonly Fields[]
  readonly together: readonly (Fields | readonly [Fields, input: string])[]
}

export const RARE_ROUNDS: readonly RareRound[] = [
  { together: [{ prefix: 'config-key set', key: 'b', val: 'c' }, [{ prefix: 'auth import' }, LONG_KEYRING]] },
  {
    before: [{ prefix: 'osd primary-affinity', id: 4, weight: 0.5 }],
    together: [
      { prefix: 'osd primary-affinity', id: 4, weight: 1 },
      { prefix: 'osd purge-actual', id: 4, ...SURE },
    ],
  },
  {
    together: [
      { prefix: 'osd pool rename', srcpool: 'p3', destpool: 'p7' },
      { prefix: 'osd pool rm', pool: 'p7', pool2: 'p7', yes_i_really_really_mean_it_not_faking: true },
    ],
  },
  {
    before: [
      { prefix: 'osd crush class create', class: 'nvme' },
      { prefix: 'osd set-group', flags: 'noin', who: ['nvme'] },
    ],
    together: [
      { prefix: 'osd crush class rm', class: 'nvme' },
      { prefix: 'osd crush class create', class: 'hdd' },
      bucket('k1'),
    ],
  },
]
