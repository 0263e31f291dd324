/** A command reaches only the cluster that it names, and never takes a cluster that it cannot reach for one that does not run. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'

describe('the cluster of a command', () => {
  const directory = mkdtempSync(join(tmpdir(), 'named-'))
  const at = (name: string): string => join(directory, name)
  const env = { ...process.env, CEPH_CONF: undefined, PATH: `${resolve('bin')}:${process.env['PATH']!}` }
  const sh = (script: string, shell = 'sh') =>
    spawnSync(shell, ['-ec', script], { cwd: directory, env, encoding: 'utf8' })
  const ok = (script: string, shell?: string): string => {
    const { status, stdout, stderr } = sh(script, shell)
    assert.equal(status, 0, stdout + stderr)
    return stdout
  }
  const refused = (script: string, reason: RegExp): void => {
    const { status, stderr } = sh(script)
    assert.deepEqual([script, status], [script, 1])
    assert.match(stderr, reason)
  }
  const START = 'monclave run --detach --monitors 1 --port 0'

  afterEach(() => ok('for name in *; do monclave stop --dir "$name"; done; rm -rf ./*'))
  after(() => rmSync(directory, { recursive: true }))

  it('must be named if the command is destructive', () => {
    ok(`${START}; monclave ceph osd pool create photos 1`)
    for (const command of ['reset', 'reset-s3', 'full'])
      refused(`monclave ${command}`, /give --dir, or set CEPH_CONF/)
    assert.equal(ok('monclave ceph osd pool ls'), 'photos\n')
    assert.equal(
      ok(
        'CEPH_CONF=cluster/ceph.conf monclave reset; monclave ceph osd pool ls; monclave ceph config-key ls',
      ),
      ok('monclave ceph config-key ls'),
    )
    assert.doesNotMatch(ok('monclave ceph config-key ls'), /probe/)
  })

  it('is selected by env, with and without quotes, or the eval fails', () => {
    ok(`${START} --dir "it's   * here"`)
    for (const shell of ['sh', 'bash'])
      for (const quote of ['"', '']) {
        const select = (words: string): string =>
          `eval ${quote}$(monclave env ${words})${quote}; echo "$CEPH_CONF"`
        assert.equal(ok(select('--dir it*'), shell), `${at("it's   * here")}/ceph.conf\n`)
        for (const words of ['--dir none', '--dir ""', '--mistyped']) {
          const { status, stdout } = sh(select(words), shell)
          assert.deepEqual([words, status, stdout], [words, 1, ''])
        }
      }
    assert.equal(sh('monclave env --json').stdout, '')
  })

  it('can be stopped, and nothing else, after its directory was moved', () => {
    ok(START)
    const pid = readFileSync(at('cluster/monclave.pid'), 'utf8').trim()
    renameSync(at('cluster'), at('old'))
    refused('monclave stop', new RegExp(`moved or deleted; to stop it: kill ${pid}\n`))
    refused(`cd /; CEPH_CONF='${at('cluster/ceph.conf')}' monclave stop`, /moved or deleted/)
    mkdirSync(at('cluster'))
    refused('monclave stop', /moved or deleted/)
    for (const command of ['reset', 'env', 'status', 'kill a'])
      refused(`monclave ${command} -d old`, /was moved from/)
    assert.equal(sh('monclave stop -d old').stderr, '')
    ok(`${START} -d old`)
  })

  it('is not said to be stopped if its path is too long for a socket', () => {
    const long = 'x'.repeat(110)
    mkdirSync(at(long))
    symlinkSync(at(long), at('link'))
    ok(`${START} -d link`)
    for (const command of ['stop', 'status', 'wait -t 0'])
      refused(`monclave ${command} -d ${long}`, /^cannot tell whether/)
    ok('monclave stop -d link')
  })

  it('starts detached in an empty directory, despite a warning and an earlier refusal, which goes to stderr', () => {
    mkdirSync(at('cluster'))
    refused(`${START} --set mon_leese=1`, /there is no option mon_leese/)
    assert.match(ok(`${START} --pool p`), /^warning: the cluster has pools but no OSDs/)
    assert.match(readFileSync(at('cluster/monclave.log'), 'utf8'), /^warning: the cluster has pools/)
  })

  it('has no limit of epochs, whatever its ceph.conf lacks', () => {
    ok(START)
    assert.doesNotMatch(readFileSync(at('cluster/ceph.conf'), 'utf8'), /limit.epochs/)
    assert.match(ok('monclave daemon cluster/ceph-mon.a.asok config get monclave_limit_epochs'), /"false"/)
  })

  it('finishes an interrupted reset at its next start, and only at that', () => {
    ok(`${START} --pool first; monclave ceph osd pool create other 1; monclave stop`)
    writeFileSync(at('cluster/monclave.resetting'), '')
    assert.match(ok(START), /finishing a reset/)
    assert.equal(ok('monclave ceph osd pool ls'), 'first\n')
    ok(`monclave ceph osd pool create later 1; monclave stop; ${START}`)
    assert.equal(ok('monclave ceph osd pool ls'), 'first\nlater\n')
  })
})
