import assert from 'node:assert/strict'
import { printBytes, printCount } from '#base/si-units.ts'

describe('numbers with units', () => {
  it('have up to two decimals, as long as number and unit fit into seven characters', () => {
    const sizes = [1023n, 1536n, 9841n, 16_693n, 1_073_725_131n, 3n << 40n]
    assert.deepEqual(sizes.map(printBytes), ['1023 B', '1.5 KiB', '9.6 KiB', '16 KiB', '1024 MiB', '3 TiB'])
    assert.deepEqual([999n, 1234n, 12_345n, 244_500n].map(printCount), ['999', '1.23k', '12.35k', '244.50k'])
  })
})
