/**
 * `monclave run --detach`: runs the same command as a background process in a new session. Until the cluster is ready, this process waits
 * and prints the output of the background process, which also goes to `monclave.log` in the cluster's directory.
 */
import { spawn } from 'node:child_process'
import { appendFileSync, chmodSync, closeSync } from 'node:fs'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import * as E from 'fp-ts/lib/Either.js'
import { printable } from '#base/text.ts'
import { rocksdbLibrary } from '#io/download/rocksdb.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { readStartupProblem, launcherPidOf } from '#toolkit/client/run-file.ts'
import { createScreen, type Screen } from '#toolkit/launch/screen.ts'

/** The descriptor to which the background process writes its output until the cluster is ready. */
const OUTPUT_FD = 3

/** Starts `monclave` with `args` in the background; resolves with 0 once the cluster is ready, or else with that process's exit code. */
export const runInBackground = async (
  args: readonly string[],
  directory: string,
  { print }: Screen,
): Promise<number> => {
  // The foreground process downloads the RocksDB library, so that the user sees the progress.
  const library = await rocksdbLibrary()
  if (E.isLeft(library)) {
    print(library.left.message)
    return 1
  }
  const child = spawn(process.execPath, [process.argv[1] ?? '', ...args], {
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
  })
  const exited = new Promise<number>((resolve) => {
    child.once('exit', (code) => resolve(code ?? 1))
    child.once('error', ({ message }) => {
      print(message)
      resolve(1)
    })
  })
  // Write errors are ignored: the reader may have closed the pipe.
  process.stdout.on('error', () => undefined)
  for await (const chunk of child.stdio[OUTPUT_FD] as Readable) process.stdout.write(chunk as Buffer)
  // The process closes the descriptor when it is ready, or when it exits.
  if (readStartupProblem(directory) === '' && launcherPidOf(directory) === child.pid) {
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
  let foreground: Screen | undefined = createScreen(OUTPUT_FD, () => undefined)
  return {
    screen: {
      print: (text) => {
        foreground?.print(text)
        // Errors are ignored: the directory may not exist if the command was refused.
        trySystemCall(() => {
          const log = join(directory, 'monclave.log')
          appendFileSync(log, '')
          // It has the token of the status pages.
          chmodSync(log, 0o600)
          appendFileSync(log, `${printable(text)}\n`)
        })
      },
      setStatus: () => undefined,
    },
    onReady: () => {
      foreground = undefined
      closeSync(OUTPUT_FD)
    },
  }
}
