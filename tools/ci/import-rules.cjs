/** Checks the rules of src/README.md: the order of the folders, no cycles, and no use of the operating system in pure code. */

/** Each imports only those before it. */
const FOLDERS = ['base', 'ceph', 'consensus', 'service', 'monitor', 'io', 'daemon', 'toolkit']

const PURE_PATHS = '^src/(base|ceph|consensus|service|monitor|daemon/replay|toolkit/(report|whatif))/'

/** Finer rules: what a directory may import besides itself and base/. */
const MAY_IMPORT = {
  'ceph/codec': [],
  'consensus/pre-vote': [],
  'consensus/trace': [],
  'consensus/detector': ['consensus/pre-vote/plan[.]ts'],
  'consensus/election': ['consensus/trace/record[.]ts'],
  'consensus/paxos': [
    'ceph/codec',
    'ceph/message/mon-paxos[.]ts',
    'ceph/store/(key|transaction|view)[.]ts',
    'consensus/trace/record[.]ts',
  ],
  service: ['ceph'],
}

// tools/build/build.mjs bundles these into dist/, so they are not installed with the package.
const BUNDLED = [
  'age-encryption',
  '@aws-sdk/client-s3',
  '@aws-sdk/credential-provider-ini',
  '@aws-sdk/lib-storage',
  '@aws-sdk/nested-clients',
  '@noble/hashes',
  '@prometheus-io/client',
  '@smithy/core',
  '@smithy/node-http-handler',
  'http-proxy-agent',
  'https-proxy-agent',
  'commander',
  'follow-redirects',
  'fp-ts',
  'io-ts',
  'leven',
  'proxy-from-env',
  'sorted-btree',
  'which',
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
    ...FOLDERS.slice(0, -1).map((folder, at) => ({
      name: `${folder}-imports-no-later-folder`,
      severity: 'error',
      comment: `src/README.md: the order of the folders is ${FOLDERS.join(', ')}.`,
      from: { path: `^src/${folder}/` },
      to: { path: `^src/(${FOLDERS.slice(at + 1).join('|')})/` },
    })),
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
    {
      name: 'pure-imports-only-pure',
      severity: 'error',
      from: { path: PURE_PATHS },
      to: { path: '^src/', pathNot: PURE_PATHS },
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
      from: { path: '^src/', pathNot: '^src/toolkit/library/' },
      to: { path: '^src/toolkit/library/' },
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
      from: { path: PURE_PATHS, pathNot: '^src/ceph/(codec/type/entity-addr|auth/cap/cap-network)[.]ts$' },
      to: { dependencyTypes: ['core'], path: '^(node:)?net$' },
    },
    {
      name: 'crypto-only-in-auth',
      severity: 'error',
      from: { path: PURE_PATHS, pathNot: '^src/ceph/auth/' },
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
