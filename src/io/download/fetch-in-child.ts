/**
 * Downloads the RocksDB library in a child process. This keeps the download code out of the monitor, and lets the child use the user's CA
 * certificates, which Node.js reads only at startup and which `bin/ceph-mon` does not pass on.
 */
import * as E from 'fp-ts/lib/Either.js'
import { spawn } from 'node:child_process'
import { inPackage } from '../package-path.ts'
import { cachedPath, cacheDirectories } from './cache-directory.ts'
import { cacheNameOf, type JarFile } from './rocksdb-file.ts'

const MONCLAVE_PROGRAM = inPackage('bin/monclave')

/** Runs `monclave fetch` and returns the library's path. Errors: what was tried, and what the user can do. */
export const fetchInChild = async (file: JarFile): Promise<E.Either<Error, string>> => {
  const certificates = process.env['MONCLAVE_CA_CERTS'] ?? process.env['NODE_EXTRA_CA_CERTS']
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: certificates }
  const args = [MONCLAVE_PROGRAM, 'fetch', '--for-program']
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] })
  let problem = ''
  child.stdout.on('data', (chunk: Buffer) => {
    problem += chunk.toString()
  })
  child.once('error', ({ message }) => {
    problem += message
  })
  await new Promise((resolve) => child.once('close', resolve))
  // After a failure, a cached file can only be the corrupt one that the download should have replaced.
  const path = problem === '' ? cachedPath(cacheDirectories('rocksdb'), cacheNameOf(file)) : undefined
  return path === undefined ? E.left(new Error(problem.trim())) : E.right(path)
}
