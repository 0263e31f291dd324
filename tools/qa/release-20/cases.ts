/**
 * The cases of Ceph 20 that concern monitors, each with the cluster that it needs. Scripts and their tests are found in the
 * checkout, and get a whole cluster unless a table says otherwise: a manager and OSDs take most of a short case's CPU time.
 */
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { filesOf, type Named, standaloneCases } from '../case.ts'

export interface Cluster {
  /** 0 for a script that starts its own daemons. */
  readonly mons: number
  readonly mgrs: 0 | 1
  readonly osds: number
  readonly mdss: number
  /** Whether the pool `rbd` exists. */
  readonly hasPool: boolean
  readonly store: 'memstore' | 'bluestore'
  readonly keys: 'aes' | 'aes256k'
  /** Lines of ceph.conf. */
  readonly settings: readonly string[]
}

export interface Case20 extends Named {
  /** A line for bash, in which `$QA` is the checkout's `qa`, and `$RUNNER` this directory. */
  readonly command: string
  readonly cluster: Cluster
}

const NONE: Cluster = {
  mons: 0,
  mgrs: 0,
  osds: 0,
  mdss: 0,
  hasPool: false,
  store: 'memstore',
  keys: 'aes256k',
  settings: [],
}
const MONITORS: Cluster = { ...NONE, mons: 3 }
const RADOS: Cluster = { ...MONITORS, osds: 3, hasPool: true }
const WHOLE: Cluster = { ...RADOS, mgrs: 1 }
const NO_POOL: Cluster = { ...WHOLE, hasPool: false }
const CONNECTIVITY = 'mon election default strategy = 3'
/** memstore saves its data only in an orderly shutdown. */
const RESTARTS = 'osd fast shutdown = false'
const TWO_SITES: Cluster = { ...WHOLE, mons: 5, osds: 8, settings: ['osd pool default size = 3', RESTARTS] }
const CEPHFS: Cluster = {
  ...NO_POOL,
  mons: 1,
  osds: 4,
  mdss: 3,
  settings: [
    'osd pool default pg num = 2',
    'mgr tick period = 1',
    'mgr stats period = 1',
    'mon debug no require bluestore for ec overwrites = true',
  ],
}

type Clusters = readonly (readonly [names: RegExp, cluster: Cluster])[]

const clusterOf = (clusters: Clusters, name: string): Cluster =>
  clusters.find(([names]) => names.test(name))?.[1] ?? WHOLE

const caseOf = (name: string, cluster: Cluster, command: string): Case20 => ({
  name,
  cluster,
  command,
  hasOsds: cluster.osds > 0,
})

const CEPHTOOL_CLUSTERS: Clusters = [
  [/^(auth|tiering_[2-57])$/, MONITORS],
  [/^mon_(caps|mon|tell.*|osd_erasure_code|messenger_dump|config_key|injectargs_.*|ping)$/, MONITORS],
  [/^mon_(deprecated_commands|stdin_stdout|priority_and_weight|pool_application)$/, MONITORS],
  [/^mon_mds$/, { ...WHOLE, mdss: 2, store: 'bluestore' }],
  [/mds/, { ...WHOLE, mdss: 2 }],
]

const cephtoolCases = (checkout: string): readonly Case20[] => {
  const file = 'workunits/cephtool/test.sh'
  const tests = /^function test_(mon_\w+|auth\w*|tiering_\d|m(?:ds|gr)_tell|mgr_devices|per_pool\w+) *\(/gm
  return [...readFileSync(join(checkout, 'qa', file), 'utf8').matchAll(tests)].map(([, test = '']) =>
    caseOf(
      `cephtool ${test}`,
      clusterOf(CEPHTOOL_CLUSTERS, test),
      `bash $QA/${file} --asok-does-not-need-root -t ${test}`,
    ),
  )
}

const WORKUNIT_CLUSTERS: Clusters = [
  [/^test_bootstrap_auth_epoch/, NONE],
  [/^(auth_|osd\.|ping\.|ceph_test\.)|config_key/, MONITORS],
  [/^rbd_snaps_ops/, { ...WHOLE, settings: ['rbd validate pool = false'] }],
  [
    /^test_noautoscale_flag/,
    { ...NO_POOL, mons: 1, osds: 4, settings: ['osd pool default pg autoscale mode = on'] },
  ],
  [/^pg_autoscaler/, { ...NO_POOL, mons: 1, osds: 8 }],
  [/^mon-stretch-pool/, { ...NO_POOL, mons: 9, osds: 9, settings: [CONNECTIVITY] }],
  [/stretch/, TWO_SITES],
]

/** The only scripts that are changed, with the commands for sed. */
const EDITS: Readonly<Record<string, string>> = {
  // Without the block that waits for a gateway, and with 5 clients at a time.
  'config.sh': '/^#RGW/,/^done/d; s/i < 100/i < 5/',
  // It waits twice for a request to time out.
  'caps.sh': 's/op-timeout=300/op-timeout=15/',
}

const workunit = (file: string): string => {
  const edit = EDITS[basename(file)]
  return edit === undefined
    ? `$QA/${file}`
    : `sed '${edit}' $QA/${file} >edited && chmod +x edited && ./edited`
}

const workunitCases = (checkout: string): readonly Case20[] =>
  filesOf(join(checkout, 'qa'), 'workunits/mon').map((file) =>
    caseOf(file, clusterOf(WORKUNIT_CLUSTERS, basename(file)), workunit(file)),
  )

/** The other scripts test OSDs, or commands of the manager. */
const STANDALONE = /\/(mon|mon-stretch|crush)\/|\/(ok-to-stop|ver-health)\.sh$/

const ownDaemonCases = (checkout: string): readonly Case20[] =>
  ['mon', 'crush', 'misc', 'mon-stretch']
    .flatMap((directory) => filesOf(checkout, join('qa/standalone', directory)))
    .filter((file) => STANDALONE.test(file))
    .flatMap((file) => standaloneCases(checkout, file))
    // No journald runs in a case.
    .filter(({ name }) => !name.includes('journald'))
    .map(({ name, hasOsds, command }) => ({
      name,
      hasOsds,
      command: `bash $CEPH_ROOT/${command.join(' ')}`,
      cluster: name.startsWith('mon/osd-pool-df.sh') ? { ...NONE, store: 'bluestore' } : NONE,
    }))

const TASKS = 'python3 -u $RUNNER/run-tasks.py'
const CEPHFS_CLASSES = [
  'MdsLastSeen',
  'AddDataPool',
  'FsNew',
  'RenameCommand',
  'Dump',
  'RequiredClientFeatures',
  'CompatCommands',
  'MirroringCommands',
  'FsAuthorize',
  'FsAuthorizeUpdate',
  'FsBalRankMask',
  'PermErrMsg',
]

const task = (name: string, cluster: Cluster, setUp = 'true'): Case20 =>
  caseOf(`tasks ${name}`, cluster, `${setUp} && ${TASKS} ${name}`)

const TASK_CASES: readonly Case20[] = [
  task('mon_connection_score', { ...MONITORS, settings: [CONNECTIVITY] }),
  task(
    'stretch_mode_disable_enable',
    { ...TWO_SITES, hasPool: false },
    '$QA/workunits/mon/mon-stretch-mode-5-mons-8-osds.sh',
  ),
  ...CEPHFS_CLASSES.map((name) => task(`cephfs.test_admin.Test${name}`, CEPHFS)),
  // One variant of the suite, without the steps for packages and debugging.
  caseOf(
    'suites rados/upgrade/cephx',
    { ...WHOLE, mdss: 1, keys: 'aes', settings: ['auth mon ticket ttl = 300', RESTARTS] },
    `cd $QA/suites/rados/upgrade/cephx/X/tasks && ${TASKS} 0[1456]*l 07*/all* 08*/aes* 09* 1[01]*/yes* 12*/rados* 13*`,
  ),
]

/** A program of the package ceph-test. `tests` selects those that use the monitors for more than creating their pool. */
const compiled = (name: string, cluster: Cluster, tests = '*'): Case20 =>
  caseOf(
    `ceph-test ${name}`,
    { ...cluster, settings: ['osd pool default pg num = 4'] },
    // GoogleTest also succeeds if its filter selects nothing.
    `set -o pipefail; ceph_test_${name} --gtest_filter='${tests}' | tee output && grep -q 'PASSED  ] [1-9]' output`,
  )

/** `ceph_test_mon_msg` is run by workunits/mon/ceph_test.sh. */
const COMPILED_CASES: readonly Case20[] = [
  compiled('rados_api_pool', RADOS),
  compiled('rados_api_cmd', WHOLE),
  compiled('rados_api_cmd_pp', WHOLE),
  compiled('rados_api_service', WHOLE),
  compiled('rados_api_stat', WHOLE, 'LibRadosStat.*'),
  compiled('rados_api_misc', RADOS, '*Connect*:*Pool*:*FSID*:*OSDMap*:*Applications*:*MinCompat*'),
  compiled('rados_api_snapshots', RADOS, '-*EC*'),
  compiled('rados_api_snapshots_pp', RADOS, '-*EC*'),
  compiled('neorados_pool', RADOS),
  compiled('neorados_cmd', WHOLE),
]

export const casesOf20 = (checkout: string): readonly Case20[] => [
  ...cephtoolCases(checkout),
  ...workunitCases(checkout),
  ...COMPILED_CASES,
  ...ownDaemonCases(checkout),
  ...TASK_CASES,
]
