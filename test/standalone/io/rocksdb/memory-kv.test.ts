import { memoryKv } from '#tools/harness/store/memory-kv.ts'
import { kvContract } from './kv-contract.ts'
import { viewContract } from './view-contract.ts'

describe('memory-kv', () => {
  kvContract(() => Promise.resolve(memoryKv()))
  viewContract(() => Promise.resolve(memoryKv()))
})
