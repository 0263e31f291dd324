/** Runs the monitor with all sizes of its store divided by a number: `node scaled-monitor.ts SCALE ARGUMENT...`. */
import { enableCompileCache, flushCompileCache } from 'node:module'

enableCompileCache()
const [{ cephMon }, { rocksdbLibrary }, { STORE_LIMITS }, { MONITOR_LIMITS }, { unwrapTask }] =
  await Promise.all([
    import('#daemon/start/ceph-mon.ts'),
    import('#io/download/rocksdb.ts'),
    import('#io/rocksdb/limit.ts'),
    import('#monitor/core/limits.ts'),
    import('#toolkit/library/client.ts'),
  ])

// The cache is otherwise saved at the exit, which SIGKILL prevents.
flushCompileCache()

const [scale, ...args] = process.argv.slice(2)
const scaled = (bytes: number): number => Math.floor(bytes / Number(scale))

/** RocksDB's defaults, which the monitor's options follow and override. Source: rocksdb include/rocksdb/options.h. */
const DEFAULTS = [
  `target_file_size_base=${64 << 20}`,
  `max_bytes_for_level_base=${256 << 20}`,
  `manifest_preallocation_size=${4 << 20}`,
].join(';')

const library = await unwrapTask(rocksdbLibrary)
const { optionsFromText } = library
const withScaledSizes: typeof optionsFromText = (base, text, changed, error) => {
  const options = new Map(`${DEFAULTS};${text}`.split(/;(?![^{]*\})/).map((one) => [one.split('=')[0], one]))
  const scaledText = [...options.values()].join(';').replace(/(?<==)\d{7,}/g, (n) => `${scaled(Number(n))}`)
  optionsFromText(base, scaledText, changed, error)
}
Object.assign(library, { optionsFromText: withScaledSizes })
Object.assign(STORE_LIMITS, { deadBytesFree: scaled(STORE_LIMITS.deadBytesFree) })
// Replies expire only after 15 minutes. An eviction erases them in the same way.
Object.assign(MONITOR_LIMITS, { repliesMax: 100 })

process.exit(await cephMon(args, process.env, { onRunning: () => undefined }))
