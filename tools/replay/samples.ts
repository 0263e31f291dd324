/** Takes samples of the stacks of monitors with Linux's `perf`, and finds the sources of their JavaScript functions. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Reader } from '#ceph/codec/reader.ts'

/** With these, Node.js lists its compiled and interpreted functions in `jit-PID.dump` in its working directory. */
export const NODE_OPTIONS = '--perf-prof --interpreted-frames-native-stack'

/** For each second of processor time; a prime, so that the samples do not keep step with a timer. */
const SAMPLES_PER_SECOND = 1499
const PAGE_BYTES = 4096
const SCRIPT = 'ceph-mon.cjs'
/** The calls into and out of the recorder; see `filesByLine`. */
export const CROSSINGS = [
  {
    from: 'src/daemon/runtime.ts',
    call: /recorder \?\? this\.jobs\)\.step\(/,
    to: 'src/daemon/trace/recorder.ts',
  },
  { from: 'src/daemon/replay/tape.ts', call: /= this\.jobs\.step\(/, to: 'src/monitor/jobs.ts' },
] as const

/** `file` is the source of a JavaScript function, such as `src/daemon/replay/tape.ts`, and empty for other code. */
export interface Frame {
  readonly name: string
  readonly file: string
}

export interface Sample {
  readonly pid: string
  /** On the monotonic clock. */
  readonly seconds: number
  /** The innermost first. */
  readonly stack: readonly Frame[]
}

/** The source of the instructions from an address on, which is another than their function's if they are inlined. */
type Place = readonly [address: number, file: string]

interface Code {
  readonly from: number
  readonly end: number
  readonly madeSeconds: number
  readonly frame: Frame
  readonly places: readonly Place[]
}

const RECORD = { load: 0, places: 2 } as const
const RECORD_HEAD_BYTES = 16
/** V8 adds the header of the file that `perf inject` would make to the address of each place. */
const ELF_HEAD_BYTES = 0x40

const zeroEnded = (r: Reader): string =>
  r.latin1((bytes, from) => bytes.indexOf(0, from) + 1 - from)?.slice(0, -1) ?? ''

/**
 * `files`: the source of each line of the built monitor. The places of a function come before it.
 * Source: Linux tools/perf/Documentation/jitdump-specification.txt.
 */
function* codesIn(dump: Buffer, files: readonly string[]): Generator<Code> {
  let places: readonly Place[] = []
  for (let at = dump.readUInt32LE(8); at + RECORD_HEAD_BYTES <= dump.length;) {
    const r = new Reader(dump.subarray(at))
    const [kind, length, madeSeconds] = [r.u32(), r.u32(), Number(r.u64()) / 1e9]
    if (kind === RECORD.places) {
      const [, count] = [r.u64(), Number(r.u64())]
      places = Array.from({ length: count }, () => {
        const [address, line, , script] = [Number(r.u64()), r.u32(), r.u32(), zeroEnded(r)]
        return [address - ELF_HEAD_BYTES, script.endsWith(SCRIPT) ? (files[line - 1] ?? '') : '']
      })
    } else if (kind === RECORD.load) {
      const [, , from, size, , name] = [
        r.u64(),
        r.u64(),
        Number(r.u64()),
        Number(r.u64()),
        r.u64(),
        zeroEnded(r),
      ]
      const file = files[Number(name.split(`${SCRIPT}:`)[1]?.split(':')[0]) - 1] ?? ''
      yield { from, end: from + size, madeSeconds, frame: { name, file }, places }
      places = []
    }
    if (length < RECORD_HEAD_BYTES) throw new Error(`the list of compiled code is damaged at byte ${at}`)
    // V8 may give a wrong length for places of several scripts. Zeros follow them, and then a record that does not begin with one.
    if (kind !== RECORD.places) at += length
    else for (at += r.offset; dump[at] === 0;) at++
  }
}

/** Node.js uses the memory of dropped code again, so an address means something only at a time. */
const framesAt = (
  codes: Iterable<Code>,
): ((address: number, seconds: number) => readonly Frame[] | undefined) => {
  const pages = new Map<number, Code[]>()
  for (const code of codes)
    for (let page = Math.floor(code.from / PAGE_BYTES); page * PAGE_BYTES < code.end; page++)
      pages.set(page, [code, ...(pages.get(page) ?? [])])
  return (address, seconds) => {
    const code = pages
      .get(Math.floor(address / PAGE_BYTES))
      ?.find(({ from, end, madeSeconds }) => from <= address && address < end && madeSeconds <= seconds)
    if (code === undefined) return undefined
    const [, file = ''] = code.places.findLast(([from]) => from < address) ?? []
    return file === '' || file === code.frame.file ? [code.frame] : [{ name: 'inlined', file }, code.frame]
  }
}

/**
 * esbuild puts the path of each source before its code. Many of V8's builtins have no frame, so a sample in one lacks the function
 * that has called it. Where the recorder is entered and left, the line of the call therefore counts as a line of the called file.
 */
const filesByLine = (isRecording: boolean): readonly string[] => {
  let file = ''
  const lines = readFileSync(join(import.meta.dirname, '../../dist/cli', SCRIPT), 'latin1').split('\n')
  const files = lines.map((line) => (file = /^\/\/ (\S+\.\w+)$/.exec(line)?.[1] ?? file))
  for (const { from, call, to } of isRecording ? CROSSINGS : []) {
    const at = lines.findIndex((line, i) => files[i] === from && call.test(line))
    if (at < 0)
      throw new Error(`${from} has no call like ${call.source}: update CROSSINGS in ${import.meta.filename}`)
    files[at] = to
  }
  return files
}

/** Samples all threads of the processes for `seconds`, also in the kernel. `directory` is their working directory. Errors: those of `perf`. */
export const record = async (pids: readonly string[], seconds: number, directory: string): Promise<void> => {
  const args = `record -q -N -B -g -k monotonic -e cpu-clock -F ${SAMPLES_PER_SECOND} -p ${pids.join()} -o perf.data sleep ${seconds}`
  const perf = spawn('perf', args.split(' '), { cwd: directory, stdio: 'inherit' })
  await once(perf, 'exit')
  if (perf.exitCode !== 0)
    throw new Error('perf has failed; it needs root, or sysctl kernel.perf_event_paranoid=1')
}

/** What `record` has taken. */
export function* samplesIn(
  pids: readonly string[],
  directory: string,
  isRecording: boolean,
): Generator<Sample> {
  const files = filesByLine(isRecording)
  const frames = new Map(
    pids.map((pid) => [pid, framesAt(codesIn(readFileSync(join(directory, `jit-${pid}.dump`)), files))]),
  )
  const script = 'script -i perf.data --no-inline -F pid,time,ip,sym'
  const text = execFileSync('perf', script.split(' '), { cwd: directory, maxBuffer: Infinity })
  // Grammar: for each sample `PID SECONDS:`, a line of `ADDRESS SYMBOL` for each frame, and an empty line.
  for (let at = 0, end = text.indexOf('\n\n'); end >= 0; at = end + 2, end = text.indexOf('\n\n', at)) {
    const [head = '', ...lines] = text.toString('latin1', at, end).split('\n')
    const [, pid = '', time] = /(\d+) +([\d.]+):/.exec(head) ?? []
    const seconds = Number(time)
    const stack = lines.flatMap((line): readonly Frame[] => {
      const [, address = '', name = ''] = /(\S+) (.*)/.exec(line) ?? []
      return frames.get(pid)?.(Number.parseInt(address, 16), seconds) ?? [{ name, file: '' }]
    })
    yield { pid, seconds, stack }
  }
}
