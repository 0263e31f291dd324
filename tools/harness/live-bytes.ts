/** Measures retained memory: it is counted after a garbage collection, or found by following an object's fields. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
// The flag defines this function in every new context.
const collect = runInNewContext('gc') as () => void

/** Objects and buffers of this process that are reachable. */
export const liveBytes = async (): Promise<number> => {
  await nextTurn()
  // The second collection waits until the buffers of the first are freed.
  collect()
  collect()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

const SLACK_BYTES_MAX = 1024

/** For each block of memory that `root` keeps only for a small part of it, the path of one view; numbers in it are `*`. */
export const pinningViews = (root: object): readonly string[] => {
  const paths = new Map<object, string>([[root, '']])
  const blocks = new Map<ArrayBufferLike, { readonly path: string; readonly used: number }>()
  for (const [value, path] of paths) {
    if (ArrayBuffer.isView(value)) {
      blocks.set(value.buffer, { path, used: (blocks.get(value.buffer)?.used ?? 0) + value.byteLength })
      continue
    }
    const fields: readonly (readonly [string, unknown])[] = Object.entries(
      value instanceof Map || value instanceof Set ? [...value.values()] : value,
    )
    for (const [name, field] of fields)
      if (typeof field === 'object' && field !== null && !paths.has(field))
        paths.set(field, `${path}.${name.replace(/^\d+$/, '*')}`)
  }
  return [...blocks].flatMap(([block, { path, used }]) =>
    block.byteLength > 2 * used + SLACK_BYTES_MAX ? path : [],
  )
}
