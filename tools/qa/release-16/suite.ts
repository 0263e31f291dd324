/** The tests of Ceph 16, which run with the programs of Ceph that are installed on this machine. */
import { chmodSync, existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import type { Implementation } from '#tools/harness/real/quorum-cluster.ts'
import { casesIn, type QaCase } from '../case.ts'
import { type Launch, notInstalled, type Suite } from '../suite.ts'

/** What Ceph's scripts call, besides Ceph itself and the usual tools. */
const PROGRAMS = ['ceph-osd', 'ceph-mgr', 'jq', 'bc', 'socat', 'uuidgen', 'xmlstarlet', 'nosetests3']

/** Cases that were seen to fail in the same way with ceph-mon 16.2.15 of Debian 12, and why. */
const REASONS: Readonly<Record<string, string>> = {
  'cephtool tiering_1': 'the script expects `osd tier cache-mode … proxy` to be refused; 16.2.15 accepts it',
  'cephtool admin_heap_profiler': "it needs an OSD that was built with tcmalloc, and Debian's is not",
  'workunits/mon/pg_autoscaler.sh':
    "it needs the autoscaler's profiles, which the manager of 16.2.15 does not have",
  'workunits/mon/ping.py': '`ceph ping` gets no reply from a monitor that has left the quorum',
  'workunits/rados/test_python.sh':
    'on a busy machine librados can crash in MonClient::ping_monitor, which connects before it can log in',
}

const MONITOR: Readonly<Record<Implementation, string>> = {
  ours: resolve(import.meta.dirname, '../../../bin/ceph-mon'),
  real: '/usr/bin/ceph-mon',
}
/** Where Debian has Ceph's plugins, which the scripts expect in one directory. */
const LIBRARIES = '/usr/lib/x86_64-linux-gnu'
const PLUGINS = ['ceph/erasure-code', 'rados-classes']
/** The Python that has Ceph's bindings. */
const PYTHON = '/usr/bin/python3'
const CLUSTER = join(import.meta.dirname, 'with-cluster.ts')

const link = (directory: string, name: string, program: string): void => {
  symlinkSync(program, join(directory, name))
}

/** The directory of a case: programs that come first in PATH, Ceph's plugins, and everything that the case writes. */
const prepare = (directory: string, as: Implementation): void => {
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

const launch = (root: string, qaCase: QaCase, as: Implementation, directory: string): Launch => {
  prepare(directory, as)
  const [file, ...args] = qaCase.command
  const program = [join(root, file), ...args]
  const command = qaCase.needsCluster ? ['node', CLUSTER, as, ...program] : program
  return {
    command: [join(import.meta.dirname, 'alone.sh'), directory, ...command],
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
  }
}

/** The suite of the checkout `root`, or what the user must provide first. */
export const suiteOf16 = (root: string): E.Either<string, Suite> => {
  const missing = notInstalled(PROGRAMS)
  if (missing.length > 0) return E.left(`install first: ${missing.join(' ')}`)
  // Without its modules the manager aborts, and each case that needs it runs into the time limit.
  if (!existsSync(join(root, 'src/pybind/mgr')))
    return E.left(`${root} has no src/pybind/mgr: check it out, or link it to /usr/share/ceph/mgr`)
  const lacking = ['src/test/crush', 'doc/rados/command'].filter(
    (directory) => !existsSync(join(root, directory)),
  )
  if (lacking.length > 0)
    return E.left(`${root} has no ${lacking.join(' and ')}, which some cases compare with: check it out`)
  return E.right({
    directory: '.',
    version: '16.2.15',
    timeoutSeconds: 580,
    cases: casesIn(root).map((one) => ({
      ...one,
      launch: (as, directory) => launch(root, one, as, directory),
    })),
    reasons: REASONS,
    differences: {},
  })
}
