/**
 * Preloaded into a process whose memory is measured. Each connection to the socket $PROBE_DIRECTORY/NAME gets what the process retains
 * after a full garbage collection, as JSON. NAME is the argument after `-i`, or `other`.
 */
const { readdirSync, rmSync } = require('node:fs')
const { createServer } = require('node:net')
const { join } = require('node:path')
const { setImmediate: nextTurn } = require('node:timers/promises')
const { getHeapCodeStatistics, getHeapSpaceStatistics } = require('node:v8')
const { isMainThread } = require('node:worker_threads')

/** Source: mallinfo2(3). */
const FIELDS = 'arena ordblks smblks hblks hblkhd usmblks fsmblks uordblks fordblks keepcost'.split(' ')
let mallinfo

/** Loads koffi late, because a monitor must configure it first. */
const mallocBytes = () => {
  if (mallinfo === undefined) {
    const koffi = require('koffi')
    const result = koffi.struct(Object.fromEntries(FIELDS.map((name) => [name, 'size_t'])))
    mallinfo = koffi.load(null).func('mallinfo2', result, [])
  }
  const { uordblks, hblkhd } = mallinfo()
  return uordblks + hblkhd
}

const sample = async () => {
  globalThis.gc()
  // Finalizers run, and free native memory, between turns of the event loop.
  await nextTurn()
  globalThis.gc()
  globalThis.gc()
  // This call walks the heap, so it completes the sweeping, without which the sizes of the spaces are inexact.
  const bytecodeBytes = getHeapCodeStatistics().bytecode_and_metadata_size
  const spaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('code_'))
  return {
    heap: spaces.reduce((sum, space) => sum + space.space_used_size, -bytecodeBytes),
    native: mallocBytes(),
    descriptors: readdirSync('/proc/self/fd').length,
    // The other timers, which do not keep a process alive, count only as a part of the heap.
    timers: process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length,
  }
}

if (isMainThread && process.argv.length > 2 && !process.argv.includes('--mkfs')) {
  const name = process.argv.includes('-i') ? process.argv[process.argv.indexOf('-i') + 1] : 'other'
  const path = join(process.env.PROBE_DIRECTORY, name)
  rmSync(path, { force: true })
  createServer((socket) => void sample().then((found) => socket.end(JSON.stringify(found))))
    .listen(path)
    .unref()
}
