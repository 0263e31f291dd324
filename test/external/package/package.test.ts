/** The package as its users get it: packed, installed into an empty project, and used as its documentation says. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { fetchedRoot } from '#toolkit/launch/ceph/fetched-ceph.ts'
import { patternOf } from '#tools/docs/examples.ts'
import { projectFiles } from '#tools/harness/project-files.ts'
import { env, examplesOf, guideExample, run, runAsNewUser } from './guide.ts'

const TSC = resolve('node_modules/.bin/tsc')
const IS_CI = !['', 'false', undefined].includes(process.env['CI'])
/** Limits for the packed package and for the unpacked one, which is mostly source maps. */
const PACKED_BYTES_MAX = 7.5e6
const UNPACKED_BYTES_MAX = 31e6
const NO_NETWORK = /ENOTFOUND|EAI_AGAIN|ETIMEDOUT|ECONNREFUSED|ENETUNREACH/

/** Of a project that others can reach; nothing connects to it. */
const ADDRESS = 'https://git.example/ceph/monclave'

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`

const INSTALL = ['install', '--prefer-offline', '--no-audit', '--no-fund']

const emptyProject = (directory: string): string => {
  mkdirSync(directory)
  writeFileSync(join(directory, 'package.json'), '{ "private": true, "type": "module" }\n')
  return directory
}

const deadLinks = (project: string): readonly string[] => {
  const place = join(project, 'node_modules/monclave')
  const links = readdirSync(place, { recursive: true, encoding: 'utf8' })
    .filter((page) => page.endsWith('.md'))
    .flatMap((page) =>
      [...readFileSync(join(place, page), 'utf8').matchAll(/\]\(([^)#\s]+)/g)].flatMap(([, path = '']) =>
        path.includes(':') ? [] : join(dirname(page), path),
      ),
    )
  assert.ok(links.length > 0)
  return links.filter((path) => !existsSync(join(place, path)))
}

/** What the examples of docs/library.md print, in their order. */
const EXAMPLE_OUTPUTS = [
  /ceph\.conf \[v2:127\.0\.0\.1:.*\npool 'rbd' created\n$/,
  /^$/,
  /^osdmap \d+\n$/m,
  /^HEALTH_\w+\nENOENT\n\d+ \[\]\n[^]*\[ 'rbd' \]\n\{ newest: \d+, oldest: 1 \}\n$/,
  /client\.admin info the test begins\n$/,
  /^\d+ \{ pg: '1\.[0-7]', osds: \[\], /,
]

describe('the package', function () {
  // The compiler reads all of src/, and npm may have to download packages.
  this.timeout(900_000)
  const directory = mkdtempSync(join(tmpdir(), 'package-'))
  const project = join(directory, 'project')
  let packed: string

  const inProject = async (program: string, ...args: readonly string[]): Promise<string> =>
    (await run(program, args, { cwd: project, env })).stdout

  before(async function () {
    const remote = join(directory, 'remote')
    await run('git', ['init', '--quiet', remote])
    await run('git', ['-C', remote, 'remote', 'add', 'origin', `${ADDRESS}.git`])
    const { stdout } = await run(process.execPath, ['tools/package/pack.mjs'], {
      env: { ...env, GIT_DIR: join(remote, '.git'), GIT_WORK_TREE: resolve('.') },
    })
    packed = /^To use it in another project: npm install (.*)$/m.exec(stdout)?.[1] ?? ''
    emptyProject(project)
    const refused = await inProject('npm', ...INSTALL, packed).then(
      () => '',
      (error: unknown) => String(error),
    )
    if (!IS_CI && NO_NETWORK.test(refused)) {
      console.log(`      npm cannot be reached: ${refused}`)
      this.skip()
    }
    assert.equal(refused, '')
  })

  after(() => {
    rmSync(directory, { recursive: true, force: true })
  })

  it('is the same when npm installs it from git @nightly', async () => {
    const [copy, other] = [join(directory, 'copy'), emptyProject(join(directory, 'from-git'))]
    // The files as they are now, committed or not.
    for (const path of projectFiles()) cpSync(path, join(copy, path))
    const git = ['-c', 'user.name=test', '-c', 'user.email=test@localhost', '-C', copy]
    await run('git', ['init', '--quiet', copy])
    await run('git', [...git, 'add', '--all'])
    await run('git', [...git, 'commit', '--quiet', '--message', 'test'])
    await run('npm', [...INSTALL, '--allow-git=root', `git+${pathToFileURL(copy).href}`], { cwd: other, env })
    assert.deepEqual(deadLinks(other), [])
    const filesOf = (place: string): readonly string[] =>
      readdirSync(join(place, 'node_modules/monclave'), { recursive: true }).map(String).sort()
    assert.deepEqual(filesOf(other), filesOf(project))
    const commit = (await run('git', [...git, 'rev-parse', 'HEAD'])).stdout.slice(0, 12)
    const version = await run('npx', ['--no-install', 'monclave', '--version'], { cwd: other, env })
    assert.equal(version.stdout.split('+')[1], `commit.${commit}\n`)
    const { stdout } = await run('npx', ['monclave', 'run', '--', 'npx', 'monclave', 'ceph', '-s'], {
      cwd: other,
      env,
    })
    assert.match(stdout, /mon: 3 daemons, quorum a,b,c/)
  })

  it('names the project’s repository', () => {
    const text = readFileSync(join(project, 'node_modules/monclave/package.json'), 'utf8')
    const { scripts, repository, homepage, bugs } = JSON.parse(text) as Readonly<Record<string, unknown>>
    // npm warns of scripts.
    assert.equal(scripts, undefined)
    assert.deepEqual(
      { repository, homepage, bugs },
      {
        repository: { type: 'git', url: `git+${ADDRESS}.git` },
        homepage: `${ADDRESS}#readme`,
        bugs: { url: `${ADDRESS}/issues` },
      },
    )
  })

  it('has all files to which its pages link', () => assert.deepEqual(deadLinks(project), []))

  it('runs a cluster that the stock ceph client can connect to', async function () {
    if ((await run('sh', ['-c', 'command -v ceph || true'])).stdout === '') this.skip()
    assert.match(
      await inProject('npx', 'monclave', 'run', '--', 'ceph', '-s'),
      /mon: 3 daemons, quorum a,b,c/,
    )
  })

  it('has the programs monclave and ceph-mon', async () => {
    assert.match(await inProject('npx', '--no-install', 'monclave', '--help'), /Usage: monclave/)
    assert.match(await inProject('npx', '--no-install', 'ceph-mon', '--version'), /^ceph version 16/)
    const version = await inProject('npx', '--no-install', 'monclave', '--version')
    assert.equal(version.split('+')[1], `commit.${readFileSync('dist/commit', 'utf8')}`)
  })

  it('checks a trace with TLC', async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
    const traces = resolve('test/fixture/trace/without-effects')
    assert.match(
      await inProject('npx', '--no-install', 'monclave', 'check-traces', traces),
      /^TLC: [^]*^conforms$/m,
    )
  })

  it('contains only the expected files, and is within the size limits', () => {
    const names = readdirSync(join(project, 'node_modules/monclave')).sort()
    assert.deepEqual(names, [
      '.github',
      'CHANGELOG.md',
      'LICENSE',
      'NOTICE',
      'README.md',
      'SECURITY.md',
      'bin',
      'dist',
      'docs',
      'package.json',
      'test',
    ])
    const unpacked = readdirSync(join(project, 'node_modules/monclave'), { recursive: true }).map(String)
    // Monitors that have run leave their compiled code there.
    const sizes = unpacked
      .filter((path) => !/\.cjs\.\d/.test(path))
      .map((path) => statSync(join(project, 'node_modules/monclave', path)).size)
    const [size, unpackedSize] = [statSync(packed).size, sizes.reduce((sum, one) => sum + one, 0)]
    console.log(`      ${megabytes(size)}, unpacked ${megabytes(unpackedSize)}`)
    assert.ok(size < PACKED_BYTES_MAX && unpackedSize < UNPACKED_BYTES_MAX)
  })

  it('depends only on packages with native code; the others are bundled, with their licenses', () => {
    const installed = readdirSync(join(project, 'node_modules')).filter((name) => !name.startsWith('.'))
    assert.deepEqual(installed.sort(), ['@koromix', 'koffi', 'monclave'])
    assert.match(
      readFileSync(join(project, 'node_modules/monclave/dist/licenses.txt'), 'utf8'),
      /^fp-ts \S+ \(MIT\)$[^]*GNU LESSER GENERAL PUBLIC LICENSE/m,
    )
  })

  it('has a source map for each of its modules', () => {
    const names = readdirSync(join(project, 'node_modules/monclave/dist'), { recursive: true }).map(String)
    const bare = names.filter((name) => name.endsWith('.js') && !names.includes(`${name}.map`))
    assert.deepEqual(bare, [])
  })

  for (const [i, code] of examplesOf('docs/library.md').entries())
    it(`example ${i + 1} of docs/library.md runs as written`, async () => {
      writeFileSync(join(project, 'example.js'), code)
      assert.match(await inProject(process.execPath, 'example.js'), EXAMPLE_OUTPUTS[i]!)
    })

  describe('with a fetched Ceph', () => {
    const [script, pytestCommand] = [guideExample('S3'), guideExample('pytest')]

    const asNewUser = (commands: string): Promise<string> => runAsNewUser(project, commands)

    before(function () {
      if (!IS_CI && fetchedRoot(20) === undefined) {
        console.log('      needs: monclave fetch --ceph tentacle')
        this.skip()
      }
      writeFileSync(join(project, 's3.mjs'), examplesOf('docs/testing.md', 'js')[0] ?? '')
      writeFileSync(join(project, 'test_s3.py'), examplesOf('docs/testing.md', 'python')[0] ?? '')
    })

    // First, so that the other users find the release in the machine's cache.
    it('runs the workflow of docs/recipes.md', async () => {
      const [workflow = ''] = examplesOf('docs/recipes.md', 'yaml')
      const steps = [...workflow.matchAll(/- run: (.*)$/gm)].map(([, step = '']) => step)
      const { stdout } = await run('sh', ['-ec', steps.join('\n')], {
        cwd: project,
        env: { ...env, MONCLAVE_URL: packed },
      })
      assert.match(stdout, /^hello over https:$/m)
    })

    it('runs the first example of docs/testing.md, which prints what the page shows', async () => {
      const output = await asNewUser(`exec 2>&1\n${script}`)
      for (const line of guideExample('S3', 'text').trimEnd().split('\n'))
        assert.match(output, patternOf(line.replace(/(?:(?:leader|peon) +)?\/tmp\/monclave-\w+/, '…')))
    })

    it('tells the address for containers', async () => {
      // In a network namespace, because a test must not listen on the machine's interfaces.
      const example = `PATH=$PATH:/usr/sbin ip link set lo up\n${guideExample('Clients in containers')}`
      const isolated = [
        '--net',
        ...(process.getuid?.() === 0 ? [] : ['--map-root-user']),
        'sh',
        '-ec',
        example,
      ]
      assert.match(await inProject('unshare', ...isolated), /^https:\/\/host\.docker\.internal:\d+\n$/)
    })

    // Before the other tests with pytest, which use the virtual environment that it makes.
    it('runs the test of docs/testing.md with pytest and boto3', async () => {
      assert.match(await asNewUser(pytestCommand), /1 passed/)
    })

    it('runs pytest in the Python of the release', async () => {
      writeFileSync(join(project, 'test_pools.py'), examplesOf('docs/testing.md', 'python')[1] ?? '')
      assert.match(await asNewUser(guideExample('pytest', 'sh', 1)), /1 passed/)
    })

    it('survives a hung OSD and gets an error from a full cluster, in JavaScript', async () => {
      writeFileSync(join(project, 'faults.mjs'), examplesOf('docs/faults.md').join(''))
      assert.equal(await asNewUser('node faults.mjs'), 'InsufficientCapacity\n')
    })

    it('does the same in pytest', async () => {
      writeFileSync(join(project, 'test_faults.py'), examplesOf('docs/faults.md', 'python').join(''))
      assert.match(await asNewUser(examplesOf('docs/faults.md', 'sh').join('')), /2 passed/)
    })

    it('makes a virtual environment from the Python of the release', async () => {
      const commands = `ceph-python -m venv --without-pip --system-site-packages ~/venv
        ~/venv/bin/python -c "import rados, sys; print(sys.prefix)"`
      const output = await asNewUser(
        `npx monclave run --release tentacle --monitors 1 -- sh -e -c '${commands}'`,
      )
      assert.match(output, /\/venv\n$/)
    })

    it('runs the example of the README, which prints what its comment says', async () => {
      writeFileSync(join(project, 'example.js'), examplesOf('README.md').join(''))
      assert.equal(await asNewUser('node example.js'), 'hello\n')
    })

    it('gives an S3 user the tenant, display name and capabilities of docs/testing.md', async () => {
      const output = await asNewUser(guideExample('Users of S3'))
      assert.match(
        output,
        /"user_id": "(acme\$)?alice"[^]*"display_name": "Alice Example"[^]*"user": "acme\$alice"/,
      )
      assert.match(output, /"type": "usage",\s+"perm": "\*"[^]*"type": "users",\s+"perm": "read"/)
    })

    it('runs the example of RBD', async () => {
      assert.match(await asNewUser(guideExample('RBD')), /^hello$/m)
    })

    it('lets a user without root write to CephFS, and change an owner', async () => {
      assert.equal(await asNewUser(guideExample('CephFS')), 'hello from uid 1\n')
    })

    it('makes two clusters peers for mirroring', async () => {
      assert.match(await asNewUser(guideExample('Two clusters')), /Site Name: b[^]*^Name: a$/m)
    })

    it('builds a program against Ceph 20, whose keys the installed librados cannot read', async function () {
      if (spawnSync('cc', ['--version']).status !== 0) {
        console.log('      needs: cc')
        this.skip()
      }
      writeFileSync(join(project, 'connect.c'), guideExample('Build against a release', 'c'))
      assert.match(
        await inProject('sh', '-e', '-c', guideExample('Build against a release')),
        /^connected to [\da-f-]{36}$/m,
      )
    })
  })

  it('runs the shell commands of docs/testing.md, after which no monitor is left', async () => {
    const script = guideExample('Keep a cluster')
    const ended = 'while [ -e cluster/monclave.pid ]; do sleep 0.1; done'
    await inProject('sh', '-e', '-c', `${script}${ended}`)
    // Its exit code says that there is no quorum.
    const listed = await inProject('sh', '-c', 'npx monclave status || true')
    assert.match(listed, /^(mon\.\w .* not running\n){3}$/)
  })

  it('gives all tests of mocha one cluster, with the set-up of docs/testing.md', async () => {
    writeFileSync(
      join(project, 'ceph-setup.mjs'),
      guideExample('One cluster for a run of mocha, vitest or Jest', 'js'),
    )
    const test = `import { connect } from 'monclave'
it('connects', async () => (await connect({ conf: process.env.CEPH_CONF })).close()).timeout(0)`
    writeFileSync(join(project, 'connect.test.mjs'), test)
    const mocha = [
      resolve('node_modules/mocha/bin/mocha.js'),
      '--require',
      './ceph-setup.mjs',
      'connect.test.mjs',
    ]
    assert.match(await inProject(process.execPath, ...mocha), /1 passing/)
  })

  it('has types with which a TypeScript program compiles', async () => {
    writeFileSync(
      join(project, 'typed.ts'),
      `import { startCluster, type Cluster } from 'monclave'
import { encodeOsdMap, type OsdMap } from 'monclave/map'
const cluster: Cluster = await startCluster({ monitors: 1 })
const names: readonly string[] = (await cluster.command('quorum_status')).quorum_names
const text: string = await cluster.command('osd pool create', { pool: names.join(), pg_num: 8 })
for await (const map of cluster.client.subscribe('osdmap')) console.log(text, map.epoch.toFixed(), encodeOsdMap(map))
export const osdsOf = (map: OsdMap): number => map.osds.length
// @ts-expect-error: there is no such map
cluster.client.subscribe('nomap')
`,
    )
    const types = ['--types', 'node', '--typeRoots', resolve('node_modules/@types')]
    const strict = ['--strict', '--noEmit', '--target', 'es2022', '--module', 'nodenext']
    await inProject(process.execPath, TSC, ...strict, ...types, 'typed.ts')
  })
})
