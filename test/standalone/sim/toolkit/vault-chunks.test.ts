import { assertComplete, copy, started } from '#test/standalone/toolkit/backup/first-copy.ts'

/** Keys are copied in the order of their text, so an epoch with fewer digits may come before or after the others. */
const FIRST_EPOCHS = [1, 2, 9, 10, 12, 55, 99, 100]
const CHUNK_KEYS = [1, 2, 5, 40]

describe("a vault's first copy", function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.

  it('is complete for each size of chunks and each first epoch', async () => {
    const quorum = started()
    const set = (name: string, value: unknown): unknown =>
      quorum.ask(0, { prefix: 'config set', who: 'mon', name, value: String(value) })
    for (const first of FIRST_EPOCHS) {
      set('mon_osd_force_trim_to', first)
      set('mon_debug_block_osdmap_trim', false)
      quorum.until(() => quorum.mon(0).state.services.osdmap.firstCommitted === BigInt(first))
      set('mon_debug_block_osdmap_trim', true)
      for (const keys of CHUNK_KEYS) {
        set('mon_sync_max_payload_keys', keys)
        assertComplete(quorum, (await copy(quorum, () => undefined)).replica)
      }
    }
  })
})
