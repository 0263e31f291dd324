/** Runs a monitor for a program that uses the npm library, in a separate process or in a thread. */
import { join } from 'node:path'
import { saveCompiledCode, saveCodeWhenQuiet } from '../compiled-script.ts'
import { loadProgram } from './load-program.ts'
import type { StartRequest } from './monitor-request.ts'

const { cephMon } = loadProgram()

/** Runs a monitor until it stops; returns the exit code. */
export const runRequest = async ({ name, directory, options }: StartRequest): Promise<number> => {
  const args = ['-f', '-i', name, '-c', join(directory, 'ceph.conf'), ...options]
  // The environment is not passed on: variables such as CEPH_ARGS are meant for another cluster.
  const code = await cephMon(args, {}, { onRunning: saveCodeWhenQuiet })
  saveCompiledCode()
  return code
}
