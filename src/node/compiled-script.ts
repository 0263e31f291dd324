/**
 * Loads a CommonJS script together with the code that V8 compiled in earlier runs, so that a start does not compile it
 * again.
 *
 * The compiled code is in a file beside the script, one for each release and set of flags of V8:
 *
 *   crc32c of code, script and Node.js  u32; V8 aborts the process when the file is damaged
 *   runs                                u32; number of successive processes that have added to the code
 *   code                                as V8 writes it; at a multiple of eight, so that V8 need not copy it
 *
 * The file has code, so only users who can change the script itself may write it. A process that finds no file creates one
 * if it has permission. V8 saves the functions that have run. The first process has rarely served a client or been leader
 * when it saves them; later processes add the functions that they have run, up to RUNS_MAX processes. Node.js' own module
 * cache exists only since release 22, in a directory that all users share.
 */
import { accessSync, chmodSync, constants, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { cachedDataVersionTag } from 'node:v8'
import { Script } from 'node:vm'
import { CRC_SEED, crc32c } from '../codec/crc32c.ts'

const HEADER_BYTES = 8
const RUNS_AT = 4
const RUNS_MAX = 4
/** The compiled code is saved when the process has had little to do for this long. */
const QUIET_MS = 1000
const QUIET_LOAD_MAX = 0.2

const codePathOf = (path: string): string => `${path}.${cachedDataVersionTag()}`

let pendingSave: (() => void) | undefined

/** Saves the code that this process has compiled, unless that is already done. */
export const keepCompiled = (): void => {
  pendingSave?.()
  pendingSave = undefined
}

/**
 * Calls `keepCompiled` as soon as the process has little to do, at the latest when it exits. Call this when the process has
 * begun the work that later processes should start faster.
 */
export const keepWhenQuiet = (): void => {
  if (pendingSave === undefined) return
  whenQuiet(keepCompiled)
  process.once('exit', keepCompiled)
}

/** Runs the script at `path`; gives what it exports. */
export const runScript = (path: string): unknown => {
  const bytes = readFileSync(path)
  const codePath = codePathOf(path)
  const cached = cachedCode(codePath, bytes)
  // Only comments have characters that are not ASCII, and a string with one byte per character takes half the memory.
  const source = `(function (exports, require, module, __filename, __dirname) {${bytes.toString('latin1')}\n})`
  const script = new Script(source, {
    filename: path,
    ...(cached === undefined ? {} : { cachedData: cached.code }),
  })
  const runs = cached === undefined || script.cachedDataRejected === true ? 0 : cached.runs
  pendingSave = runs < RUNS_MAX ? () => saveCode(codePath, path, bytes, script, runs + 1) : undefined
  const run = script.runInThisContext() as (...scope: readonly unknown[]) => void
  const module: { exports: unknown } = { exports: {} }
  run(module.exports, createRequire(path), module, path, dirname(path))
  return module.exports
}

interface CachedCode {
  readonly code: Buffer
  readonly runs: number
}

/**
 * Code fits only the build of Node.js that compiled it, which V8 does not always check: 20.19.0 and 20.20.2 have the same tag, and
 * the second crashes on the code of the first.
 */
const nodeBuild = (): Buffer => Buffer.from(`${process.version} ${statSync(process.execPath).size}`)

const checksumOf = (code: Buffer, script: Buffer): number =>
  [code, script, nodeBuild()].reduce((crc, bytes) => crc32c(crc, bytes), CRC_SEED)

const cachedCode = (codePath: string, script: Buffer): CachedCode | undefined => {
  try {
    const file = readFileSync(codePath)
    const code = file.subarray(HEADER_BYTES)
    return checksumOf(code, script) === file.readUInt32LE()
      ? { code, runs: file.readUInt32LE(RUNS_AT) }
      : undefined
  } catch {
    return undefined
  }
}

const whenQuiet = (run: () => void): void => {
  let before = performance.eventLoopUtilization()
  const timer = setInterval(() => {
    const now = performance.eventLoopUtilization()
    const { utilization } = performance.eventLoopUtilization(now, before)
    before = now
    if (utilization > QUIET_LOAD_MAX) return
    clearInterval(timer)
    run()
  }, QUIET_MS).unref()
}

const saveCode = (codePath: string, path: string, bytes: Buffer, script: Script, runs: number): void => {
  try {
    accessSync(dirname(path), constants.W_OK)
    const code = script.createCachedData()
    const header = Buffer.alloc(HEADER_BYTES)
    header.writeUInt32LE(checksumOf(code, bytes))
    header.writeUInt32LE(runs, RUNS_AT)
    // Other processes may write the file at the same time.
    const unfinished = `${codePath}.${process.pid}`
    writeFileSync(unfinished, Buffer.concat([header, code]))
    // The monitor's umask closes new files to others, who may read the script.
    chmodSync(unfinished, statSync(path).mode)
    renameSync(unfinished, codePath)
  } catch {
    // The next start takes as long as this one.
  }
}
