/** The metric of a vault, for node_exporter's textfile collector. It is a time, so its age also grows when the vault has stopped. */
import { Gauge, Registry } from '@prometheus-io/client'
import { replaceFile } from '#io/os/replace-file.ts'

const INTERVAL_MS = 10_000
const READABLE = 0o644

/** The result records that the vault has all changes until `atMs`. It writes at most once in INTERVAL_MS. */
export const metricsWriter = (path: string, vault: string): ((atMs: number) => Promise<void>) => {
  const registry = new Registry()
  const gauge = new Gauge({
    name: 'monclave_vault_current_timestamp_seconds',
    help: 'The time until which the vault has stored all changes of the monitors',
    labelNames: ['vault'],
    registers: [registry],
  })
  let writtenMs = -Infinity
  return async (atMs) => {
    if (Math.abs(atMs - writtenMs) < INTERVAL_MS) return
    writtenMs = atMs
    gauge.set({ vault }, atMs / 1000)
    await replaceFile(path, await registry.metrics(), { mode: READABLE })
  }
}
