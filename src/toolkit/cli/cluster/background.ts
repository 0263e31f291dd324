/**
 * `monclave run --detach`: runs the same command as a background process in a new session. Until the cluster is ready, this process waits
 * and prints the output of the background process, which also goes to `monclave.log` in the cluster's directory.
 */
import { spawn } from 'node:child_process'
import { appendFileSync, chmodSync, closeSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import * as E from 'fp-ts/lib/Either.js'
import { printable } from '#base/text.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { findLauncher } from '#toolkit/launch/control/launcher-socket.ts'
import { createScreen, type Screen } from '#toolkit/launch/screen.ts'

/** The descriptors to which the background process writes its output and its errors until the cluster is ready. */
const [OUTPUT_FD, ERROR_FD] = [3, 4]

/** Starts `monclave` with `args` in the background; resolves with 0 once the cluster is ready, or else with that process's exit code. */
export const runInBackground = async (
  args: readonly string[],
  directory: string,
  { printError }: Screen,
): Promise<number> => {
  // The foreground process downloads the RocksDB library, so that the user sees the progress.
  const library = await rocksdbLibrary()
  if (E.isLeft(library)) {
    printError(library.left.message)
    return 1
  }
  const child = spawn(process.execPath, [process.argv[1] ?? '', ...args], {
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
  })
  const exited = new Promise<number>((resolve) => {
    child.once('exit', (code) => resolve(code ?? 1))
    child.once('error', ({ message }) => {
      printError(message)
      resolve(1)
    })
  })
  const relay = async (fd: number, to: NodeJS.WriteStream): Promise<void> => {
    // Write errors are ignored: the reader may have closed the pipe.
    to.on('error', () => undefined)
    for await (const chunk of child.stdio[fd] as Readable) to.write(chunk as Buffer)
  }
  // The process closes the descriptors when it is ready, or when it exits.
  await Promise.all([relay(OUTPUT_FD, process.stdout), relay(ERROR_FD, process.stderr)])
  if (E.exists((found?: { pid: number }) => found?.pid === child.pid)(await findLauncher(directory))) {
    child.unref()
    return 0
  }
  return exited
}

/**
 * Creates the output of the background process, and the callback that detaches it from the foreground process when the cluster is ready.
 */
export const createBackgroundScreen = (
  directory: string,
): { readonly screen: Screen; readonly onReady: () => void } => {
  let foreground: Screen | undefined = createScreen(OUTPUT_FD, () => undefined, ERROR_FD)
  let unlogged = ''
  const printing = (kind: 'print' | 'printError') => (text: string) => {
    foreground?.[kind](text)
    unlogged += `${printable(text)}\n`
    // A directory without a cluster must stay empty.
    if (!existsSync(join(directory, 'monmap'))) return
    // Errors are ignored: the cluster also works without this log.
    trySystemCall(() => {
      const log = join(directory, 'monclave.log')
      appendFileSync(log, '')
      // It has the token of the status pages.
      chmodSync(log, 0o600)
      appendFileSync(log, unlogged)
    })
    unlogged = ''
  }
  return {
    screen: { print: printing('print'), printError: printing('printError'), setStatus: () => undefined },
    onReady: () => {
      foreground = undefined
      for (const fd of [OUTPUT_FD, ERROR_FD]) closeSync(fd)
    },
  }
}
