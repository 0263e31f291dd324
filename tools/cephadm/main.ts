/**
 * `make check-cephadm`: follows the manual under Ceph's own cephadm, from a cluster of Ceph's monitors to Monclave and back. run.ts lists
 * the steps. All processes, mounts, networks and loop devices belong to namespaces, so they end with this program, however it ends.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ISOLATED } from '../harness/real/network.ts'
import { parseOptions } from './options.ts'
import { IMAGE_STORE } from './podman.ts'

const PROGRAMS = ['podman', 'runc', 'mmdebstrap', 'ip', 'nft', 'losetup', 'java']
/** Podman's and runc's state is private too. The shell stays the first process, to reap the processes that podman detaches. */
const INIT = 'mount -t tmpfs none /run && mount -t tmpfs none /dev/shm && "$@"; exit'

const args = process.argv.slice(2)
parseOptions(args)
const missing = PROGRAMS.filter((program) => spawnSync('sh', ['-c', `command -v ${program}`]).status !== 0)
if (
  missing.length > 0 ||
  spawnSync('unshare', [...ISOLATED, 'true']).status !== 0 ||
  !existsSync('/dev/loop-control')
) {
  const need =
    missing.length > 0
      ? `${missing.join(', ')}: on Debian 12, run tools/ci/packages as root`
      : 'namespaces and loop devices: run it as root'
  console.error(`make check-cephadm needs ${need}`)
  process.exit(2)
}

// Not in TMPDIR, which may be in memory or on an overlay.
const directory = mkdtempSync('/var/tmp/check-cephadm-')
const succeeds = (script: string, namespaces: readonly string[], ...wrapper: readonly string[]): boolean =>
  spawnSync(
    'setpriv',
    [
      ...['--pdeathsig=KILL', 'unshare', ...namespaces, 'bash', '-c', INIT, 'init', ...wrapper],
      ...[process.execPath, ...process.execArgv, join(import.meta.dirname, script), ...args],
    ],
    { stdio: 'inherit', env: { ...process.env, TMPDIR: directory } },
  ).status === 0

// Ctrl-C ends the namespaces, and this process then removes the files.
process.on('SIGINT', () => undefined)
mkdirSync(IMAGE_STORE, { recursive: true })
const hasPassed =
  succeeds(
    'build.ts',
    ISOLATED.filter((flag) => flag !== '--net'),
    'flock',
    IMAGE_STORE,
  ) && succeeds('run.ts', ISOLATED)
const kept = hasPassed ? [] : readdirSync(directory).filter((name) => /\.log$|^traces$/.test(name))
for (const name of readdirSync(directory).filter((one) => !kept.includes(one)))
  rmSync(join(directory, name), { recursive: true })
if (kept.length === 0) rmSync(directory, { recursive: true })
else console.log(`The hosts' logs are in ${directory}`)
process.exitCode = hasPassed ? 0 : 1
