/**
 * Loads a CommonJS script together with its V8 code cache from earlier runs, so that the script is not compiled again at startup.
 *
 * The compiled code is in a file beside the script, one for each V8 version, set of flags and use of the script:
 *
 *   checksum  u32; crc32c of the code, the script and the build of Node.js. It is checked first, because V8 aborts on damaged code.
 *   runs      u32; number of successive processes that have added to the code
 *   code      as V8 writes it; 8-byte aligned, so that V8 need not copy it
 *
 * The file contains executable code, so only users who can change the script itself may write it. A process that may not write beside the
 * script, such as a service of an installed package, keeps the file in its user's cache instead. V8 saves the functions that have run. The
 * first process has rarely served a client or been leader when it saves them; later processes add the functions that they have
 * run, up to RUNS_MAX processes. Node.js' own module cache is in a directory that all users share.
 */
import * as E from 'fp-ts/lib/Either.js'
import { accessSync, constants, mkdirSync, readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { cachedDataVersionTag } from 'node:v8'
import { Script } from 'node:vm'
import { CRC_SEED, crc32c } from '#ceph/codec/crc32c.ts'
import { cachedPath, cacheDirectories, whyCacheDirectoryUntrusted } from '#io/download/cache-directory.ts'
import { isTrustedUser } from '#io/download/trusted-path.ts'
import { replaceFileSync } from '#io/os/replace-file.ts'

const HEADER_BYTES = 8
const RUNS_OFFSET = 4
const RUNS_MAX = 4
/** The compiled code is saved when the process has been nearly idle for this long. */
const IDLE_MS = 1000
const IDLE_LOAD_MAX = 0.2
const DIRECTORY_MODE = 0o755
const PRIVATE_FILE_MODE = 0o600
const WRITABLE_BY_OTHERS = constants.S_IWGRP | constants.S_IWOTH
const ROOT_UID = 0

const codePathOf = (path: string, use: string | undefined): string =>
  `${path}.${cachedDataVersionTag()}${use === undefined ? '' : `.${use}`}`

/**
 * Returns the name of the file in a user's cache. The name contains a hash of the script's path, because all installations share that
 * cache. An in-place upgrade keeps the path, and so overwrites the file.
 */
const userCacheNameOf = (path: string, codePath: string): string =>
  `${crc32c(CRC_SEED, Buffer.from(path)).toString(16)}-${basename(codePath)}`

const isWritable = (directory: string): boolean =>
  E.isRight(E.tryCatch(() => accessSync(directory, constants.W_OK), String))

let pendingSave: (() => void) | undefined

/** Saves the code that this process has compiled, unless that is already done. */
export const saveCompiledCode = (): void => {
  pendingSave?.()
  pendingSave = undefined
}

/** Leaves the saved code as it is. */
export const discardCompiledCode = (): void => {
  pendingSave = undefined
}

/**
 * Calls `saveCompiledCode` as soon as the process is nearly idle, or at the latest when it exits. Call this function once the process has
 * started the work whose startup time matters.
 */
export const saveCodeWhenQuiet = (): void => {
  if (pendingSave === undefined) return
  whenIdle(saveCompiledCode)
  process.once('exit', saveCompiledCode)
}

/** Runs the script at `path`; returns its exports. Each `use`, a word, has its own file of compiled code. */
export const runScript = (path: string, use?: string): unknown => {
  const codePath = codePathOf(path, use)
  const bytes = readFileSync(path)
  const canWriteBesideScript = isWritable(dirname(path))
  const cached =
    (canWriteBesideScript ? undefined : readCodeFromUserCache(path, codePath, bytes)) ??
    readCodeBesideScript(path, codePath, bytes)
  // Decode as latin1, which halves the string's memory. This is safe because the script has non-ASCII characters only in comments.
  const source = `(function (exports, require, module, __filename, __dirname) {${bytes.toString('latin1')}\n})`
  const script = new Script(source, {
    filename: path,
    ...(cached === undefined ? {} : { cachedData: cached.code }),
  })
  const isCompiled = cached !== undefined && script.cachedDataRejected !== true
  const runs = isCompiled ? cached.runs : 0
  pendingSave =
    runs < RUNS_MAX
      ? () => saveCode(path, codePath, canWriteBesideScript, bytes, script, runs + 1)
      : undefined
  const run = script.runInThisContext() as (...scope: readonly unknown[]) => void
  const module: { exports: unknown } = { exports: {} }
  run(module.exports, createRequire(path), module, path, dirname(path))
  // Root saves a monitor's code immediately: with `--setuser`, the process has dropped its privileges by the time it is idle, and root must not run
  // code saved by another user.
  if (use === undefined && !isCompiled && process.geteuid?.() === ROOT_UID)
    saveCode(path, codePath, canWriteBesideScript, bytes, script, 0)
  return module.exports
}

interface CachedCode {
  readonly code: Buffer
  readonly runs: number
}

/**
 * Identifies the build of Node.js. Compiled code is valid only for the build that compiled it, which V8 does not always check: 20.19.0 and
 * 20.20.2 have the same tag, and 20.20.2 crashes on code from 20.19.0.
 */
const nodeBuild = (): Buffer => Buffer.from(`${process.version} ${statSync(process.execPath).size}`)

const checksumOf = (code: Buffer, script: Buffer): number =>
  [code, script, nodeBuild()].reduce((crc, bytes) => crc32c(crc, bytes), CRC_SEED)

const readCachedCode = (codePath: string, script: Buffer): CachedCode | undefined => {
  try {
    const file = readFileSync(codePath)
    const code = file.subarray(HEADER_BYTES)
    return checksumOf(code, script) === file.readUInt32LE()
      ? { code, runs: file.readUInt32LE(RUNS_OFFSET) }
      : undefined
  } catch {
    return undefined
  }
}

const readCodeFromUserCache = (path: string, codePath: string, script: Buffer): CachedCode | undefined => {
  const found = cachedPath(cacheDirectories('code'), userCacheNameOf(path, codePath))
  return found === undefined ? undefined : readCachedCode(found, script)
}

/**
 * Reads the compiled code next to the script. The file is ignored if its owner is neither the script's owner nor a trusted user, or if it
 * is writable by more users than the script.
 */
const readCodeBesideScript = (path: string, codePath: string, script: Buffer): CachedCode | undefined => {
  const [codeStat, scriptStat] = [E.tryCatch(() => statSync(codePath), String), statSync(path)]
  if (E.isLeft(codeStat)) return undefined
  const { uid, mode } = codeStat.right
  const isTrusted =
    (uid === scriptStat.uid || isTrustedUser(uid)) && (mode & ~scriptStat.mode & WRITABLE_BY_OTHERS) === 0
  return isTrusted ? readCachedCode(codePath, script) : undefined
}

const whenIdle = (run: () => void): void => {
  let before = performance.eventLoopUtilization()
  const timer = setInterval(() => {
    const now = performance.eventLoopUtilization()
    const { utilization } = performance.eventLoopUtilization(now, before)
    before = now
    if (utilization > IDLE_LOAD_MAX) return
    clearInterval(timer)
    run()
  }, IDLE_MS).unref()
}

/** Writes the compiled code atomically. Throws on failure, for example if the process has lost write access by switching users. */
const writeCode = (codePath: string, mode: number, bytes: Buffer, script: Script, runs: number): void => {
  accessSync(dirname(codePath), constants.W_OK)
  const code = script.createCachedData()
  const header = Buffer.alloc(HEADER_BYTES)
  header.writeUInt32LE(checksumOf(code, bytes))
  header.writeUInt32LE(runs, RUNS_OFFSET)
  // Other processes may write the file at the same time. Without the mode, the monitor's umask would hide it from other users.
  replaceFileSync(codePath, Buffer.concat([header, code]), { mode })
}

/** Returns the first directory of the user's cache that exists or can be created, and that only this user can write to. */
const userCacheDirectory = (): string | undefined =>
  cacheDirectories('code').find((directory) => {
    if (whyCacheDirectoryUntrusted(directory) !== undefined) return false
    E.tryCatch(() => mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE }), String)
    return isWritable(directory) && whyCacheDirectoryUntrusted(directory) === undefined
  })

/** Saves the compiled code next to the script or in the user's cache. Errors are ignored: they only make the next startup slower. */
const saveCode = (
  path: string,
  codePath: string,
  canWriteBesideScript: boolean,
  bytes: Buffer,
  script: Script,
  runs: number,
): void => {
  E.tryCatch(() => {
    const directory = canWriteBesideScript ? undefined : userCacheDirectory()
    if (canWriteBesideScript) writeCode(codePath, statSync(path).mode, bytes, script, runs)
    else if (directory !== undefined)
      writeCode(join(directory, userCacheNameOf(path, codePath)), PRIVATE_FILE_MODE, bytes, script, runs)
  }, String)
}
