/** Runs one case with a given monitor on a host of its own, and reports its outcome. */
import { spawn } from 'node:child_process'
import {
  chmodSync,
  createWriteStream,
  mkdirSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { once } from 'node:events'
import { join, resolve } from 'node:path'
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import type { QaCase } from './case.ts'

export type Outcome = 'passed' | 'failed' | 'timeout'

export interface Result {
  readonly outcome: Outcome
  readonly seconds: number
}

const MONITOR: Readonly<Record<Implementation, string>> = {
  ours: resolve(import.meta.dirname, '../../bin/ceph-mon'),
  real: '/usr/bin/ceph-mon',
}
/** Where Debian has Ceph's plugins, which the scripts expect in one directory. */
const LIBRARIES = '/usr/lib/x86_64-linux-gnu'
const PLUGINS = ['ceph/erasure-code', 'rados-classes']
const SPACES = ['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child']
/** The Python that has Ceph's bindings. */
const PYTHON = '/usr/bin/python3'
const CLUSTER = join(import.meta.dirname, 'with-cluster.ts')

const link = (directory: string, name: string, program: string): void => {
  symlinkSync(program, join(directory, name))
}

/** The directory of a case: programs that come first in PATH, Ceph's plugins, and everything that the case writes. */
const prepare = (directory: string, as: Implementation): void => {
  rmSync(directory, { recursive: true, force: true })
  const [bin, lib] = [join(directory, 'bin'), join(directory, 'lib')]
  for (const each of [bin, lib]) mkdirSync(each, { recursive: true })
  link(lib, 'compressor', join(LIBRARIES, 'ceph/compressor'))
  for (const from of PLUGINS.map((name) => join(LIBRARIES, name)))
    for (const file of readdirSync(from)) link(lib, file, join(from, file))
  link(bin, 'ceph-mon', MONITOR[as])
  link(bin, 'python3', PYTHON)
  // The case is root already, and sudo would forget PATH.
  writeFileSync(join(bin, 'sudo'), '#!/bin/bash\nwhile [[ $1 == -* ]]; do shift; done\nexec "$@"\n')
  chmodSync(join(bin, 'sudo'), 0o755)
}

/** Runs `qaCase` of the checkout `root`; `directory` keeps its output as `log`. */
export const runCase = async (
  root: string,
  qaCase: QaCase,
  as: Implementation,
  directory: string,
  timeoutSeconds: number,
): Promise<Result> => {
  prepare(directory, as)
  const [file, ...args] = qaCase.command
  const program = [join(root, file), ...args]
  const command = qaCase.needsCluster ? ['node', '--import=tsx', CLUSTER, as, ...program] : program
  const began = performance.now()
  const child = spawn('unshare', [...SPACES, join(import.meta.dirname, 'alone.sh'), directory, ...command], {
    env: {
      ...process.env,
      PATH: `${join(directory, 'bin')}:${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`,
      CEPH_ROOT: root,
      CEPH_BIN: '/usr/bin',
      CEPH_LIB: join(directory, 'lib'),
      // alone.sh puts a part of `directory` here; the path of a socket has room for 107 bytes.
      TMPDIR: '/run/ceph',
      LOCALRUN: 'yes',
      LC_ALL: 'C',
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const log = createWriteStream(join(directory, 'log'))
  child.stdout.pipe(log, { end: false })
  child.stderr.pipe(log, { end: false })
  let outcome: Outcome | undefined
  const timer = setTimeout(() => {
    outcome = 'timeout'
    child.kill('SIGKILL')
  }, timeoutSeconds * 1000)
  await once(child, 'close')
  clearTimeout(timer)
  log.end()
  return {
    outcome: outcome ?? (child.exitCode === 0 ? 'passed' : 'failed'),
    seconds: (performance.now() - began) / 1000,
  }
}
