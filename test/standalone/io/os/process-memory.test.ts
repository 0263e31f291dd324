import { privateBytes, startCollection, trimAllocator } from '#io/os/process-memory.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'
import { liveBytes } from '#tools/harness/live-bytes.ts'
import { until } from '../net/loopback.ts'

linuxOnly('RssAnon and malloc_trim').describe('the memory of the process', () => {
  it('shrinks after a garbage collection was started', async () => {
    const BYTES = 128 << 20
    const held = [Buffer.alloc(BYTES, 1)]
    // Now the buffer is old, and only a full collection frees it.
    await liveBytes()
    const before = privateBytes()
    held.length = 0
    await startCollection()
    await trimAllocator()
    await until(() => privateBytes() < before - BYTES / 2, 'the memory to be returned')
  })
})
