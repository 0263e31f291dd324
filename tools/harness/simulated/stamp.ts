import type { Stamp } from '#monitor/core/event.ts'

/** The stamp of a test's event: the same time on every clock, and no randomness. */
export const stampAt = (now: number): Stamp => ({
  now,
  bootMs: now,
  awakeMs: now,
  entropy: Buffer.alloc(32),
})
