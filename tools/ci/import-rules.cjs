/**
 * Checks the directory rules of src/README.md: which directory may import which, no cycles, and no use of the operating system in
 * pure directories.
 */
const PURE = [
  'base',
  'codec',
  'message',
  'map',
  'auth',
  'config',
  'pre-vote',
  'detector',
  'election',
  'paxos',
  'service',
  'monitor',
  'trace',
  'report',
  'replay',
  'whatif',
]
const PURE_PATHS = [
  `^src/(${PURE.join('|')})/`,
  '^src/store/(changes|disk|key|long-range|transaction|read-error|view)[.]ts$',
]

// What each directory may import besides itself and base/; node/ and the directories after it may import all of these.
const MAY_IMPORT = {
  base: [],
  codec: [],
  map: ['codec'],
  auth: ['codec'],
  message: ['codec', 'map', 'auth'],
  store: ['codec'],
  config: ['codec/type'],
  'pre-vote': [],
  detector: ['pre-vote/plan[.]ts'],
  election: ['trace/record[.]ts'],
  paxos: ['store/(key|transaction|view)[.]ts', 'codec', 'message/mon-paxos[.]ts', 'trace/record[.]ts'],
  service: [
    'codec',
    'message',
    'map',
    'auth',
    'store/(changes|key|long-range|transaction|view)[.]ts',
    'config',
  ],
  monitor: [
    'codec',
    'message',
    'map',
    'auth',
    'store/(changes|key|long-range|transaction|read-error|view)[.]ts',
    'config',
    'pre-vote',
    'detector',
    'election',
    'paxos',
    'service',
    'trace/record[.]ts',
    'net/contract[.]ts',
  ],
  net: ['codec', 'auth/contract[.]ts', 'message/raw[.]ts'],
  trace: [],
  report: ['trace'],
  replay: [
    'codec',
    'message',
    'map',
    'auth',
    'store/(disk|key|transaction|read-error|view)[.]ts',
    'config',
    'detector/tuning[.]ts',
    'paxos',
    'service',
    'monitor',
  ],
  whatif: [
    'codec',
    'map',
    'store/(long-range|transaction|view)[.]ts',
    'config',
    'service',
    'monitor/(client/command/registry|lone-context)[.]ts',
  ],
  admin: ['service/errno[.]ts'],
  watch: ['codec', 'message', 'map', 'auth/refusal[.]ts', 'service', 'monitor', 'store/(kv|read-error)[.]ts'],
}

const TOOLS = 'launch|library|simulation|whatif|backup|report'

// tools/build/build.mjs bundles these into dist/, so they are not installed with the package.
const BUNDLED = [
  'age-encryption',
  '@aws-sdk/client-s3',
  '@aws-sdk/credential-provider-ini',
  '@aws-sdk/lib-storage',
  '@aws-sdk/nested-clients',
  '@smithy/core',
  '@smithy/node-http-handler',
  'http-proxy-agent',
  'https-proxy-agent',
  'commander',
  'follow-redirects',
  'fp-ts',
  'io-ts',
  'leven',
  'prom-client',
  'proxy-from-env',
  'sorted-btree',
  'which',
  'write-file-atomic',
  'xstate',
]

const directoryRule = ([directory, allowed]) => ({
  name: `${directory}-imports`,
  severity: 'error',
  comment: `src/README.md: ${directory}/ may import ${['base', ...allowed].join(', ')}`,
  from: { path: `^src/${directory}/` },
  to: { path: '^src/', pathNot: [directory, 'base', ...allowed].map((name) => `^src/${name}`) },
})

module.exports = {
  forbidden: [
    {
      name: 'no-cycles',
      severity: 'error',
      comment: 'Files may import types from each other, but not code.',
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
    },
    {
      name: 'state-is-a-leaf',
      severity: 'error',
      comment:
        'Nearly every file of monitor/ depends on the state, so a cycle through it, even of types, would join them all.',
      from: { path: '^src/monitor/.*state[.]ts$' },
      to: { circular: true },
    },
    {
      name: 'no-orphans',
      severity: 'error',
      comment: 'A file that imports nothing and is not imported is dead code.',
      from: { orphan: true, path: '^src/', pathNot: ['[.]json$', '/contract[.]ts$', '[.]d[.]ts$'] },
      to: {},
    },
    ...Object.entries(MAY_IMPORT).map(directoryRule),
    ...[
      ['detection/peer', 'lease|quorum|detection/heartbeat'],
      ['lease', 'quorum|detection/heartbeat'],
      ['quorum', 'detection/heartbeat'],
    ].map(([directory, later]) => ({
      name: `monitor-${directory}-imports`,
      severity: 'error',
      comment:
        'In monitor/, each of detection/peer/, lease/, quorum/ and detection/heartbeat/ may import only those before it.',
      from: { path: `^src/monitor/${directory}/` },
      to: { path: `^src/monitor/(${later})/` },
    })),
    {
      name: 'peer-addressing-imports',
      severity: 'error',
      comment: 'The subjects of monitor/ use these files to reach peers.',
      from: { path: '^src/monitor/core/peer-' },
      to: { path: '^src/monitor/(?!core/)' },
    },
    {
      name: 'commit-knows-no-requests',
      severity: 'error',
      comment: 'What follows from a commit for requests is a task: see src/monitor/core/task.ts.',
      from: { path: '^src/monitor/commit/[^/]+$' },
      to: { path: '^src/monitor/(client/(request|command)|commit/leader)/' },
    },
    ...[
      ['node', 'client|simulation|launch|cli|backup'],
      ['backup', 'cli'],
      ['client', 'simulation|launch|cli|backup'],
      ['simulation', 'launch|cli'],
      ['launch', 'cli'],
      ['library', 'cli'],
    ].map(([directory, later]) => ({
      name: `${directory}-imports`,
      severity: 'error',
      from: { path: `^src/${directory}/` },
      to: { path: `^src/(${later})/` },
    })),
    {
      name: 'daemon-imports-no-tools',
      severity: 'error',
      comment: 'src/README.md: code that both need belongs in a directory of the daemon.',
      from: { path: '^src/', pathNot: `^src/(${TOOLS}|cli)/` },
      to: { path: `^src/(${TOOLS}|cli)/` },
    },
    {
      name: 'ceph-mon-reaches-no-tools',
      severity: 'error',
      comment: 'cli/ has the entry points of both programs, so the rule above does not cover it.',
      from: { path: '^src/cli/ceph-mon(-main)?[.]ts$' },
      to: { path: `^src/(${TOOLS})/`, reachable: true },
    },
    {
      name: 'src-stands-alone',
      severity: 'error',
      comment: 'conformance/cli/monclave.ts adds the checkers to the program.',
      from: { path: '^src/' },
      to: { path: '^(conformance|spec|tools)/' },
    },
    {
      name: 'conformance-imports',
      severity: 'error',
      from: { path: '^(conformance|spec)/' },
      to: { path: '^tools/(?!harness/|sim/)' },
    },
    {
      name: 'tools-import-no-conformance',
      severity: 'error',
      comment: 'conformance/ imports tools/harness/ and tools/sim/.',
      from: { path: '^tools/' },
      to: { path: '^conformance/' },
    },
    {
      name: 'nothing-imports-tests',
      severity: 'error',
      comment: 'Code that tests share with programs belongs in tools/harness/.',
      from: { pathNot: '^test/' },
      to: { path: '^test/' },
    },
    {
      name: 'library-is-for-others',
      severity: 'error',
      comment:
        'library/ is for other programs. Code that the monitor also needs belongs in another directory.',
      from: { path: '^src/', pathNot: '^src/library/' },
      to: { path: '^src/library/' },
    },
    {
      name: 'pure-directories-see-no-system',
      severity: 'error',
      comment:
        'Pure code gets the time, stored data and messages from events. node:net is allowed for its address parser.',
      from: { path: PURE_PATHS },
      to: {
        dependencyTypes: ['core'],
        pathNot: ['^(node:)?(assert|buffer|crypto|zlib)$', '^(node:)?net$'],
      },
    },
    {
      name: 'sockets-only-in-net',
      severity: 'error',
      from: { path: PURE_PATHS, pathNot: '^src/(codec/type/entity-addr|auth/cap/cap-network)[.]ts$' },
      to: { dependencyTypes: ['core'], path: '^(node:)?net$' },
    },
    {
      name: 'crypto-only-in-auth',
      severity: 'error',
      from: { path: PURE_PATHS, pathNot: '^src/auth/' },
      to: { dependencyTypes: ['core'], path: '^(node:)?crypto$' },
    },
    {
      name: 'task-either-only-in-adapters',
      severity: 'error',
      comment: 'Pure code is synchronous: it returns an Either or a plain value.',
      from: { path: PURE_PATHS },
      to: { path: 'fp-ts/.*/(TaskEither|Task|IO|IOEither)[.]js$' },
    },
    {
      name: 'production-packages-only',
      severity: 'error',
      from: { path: '^src/' },
      to: {
        dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
        pathNot: ['@types/', ...BUNDLED.map((name) => `node_modules/${name}/`)],
      },
    },
    { name: 'resolvable', severity: 'error', from: { path: '^src/' }, to: { couldNotResolve: true } },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      extensions: ['.ts', '.js', '.json'],
      exportsFields: ['exports'],
      conditionNames: ['import', 'require', 'node', 'default'],
    },
  },
}
