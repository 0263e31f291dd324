/** The fixture of docs/testing.md that gives each worker of pytest-xdist a cluster. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { examplesIn } from '#tools/docs/examples.ts'
import { until } from '#tools/harness/real/daemons.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

/** Each test finds the bucket empty, deletes a pool, and leaves an object and a fault. */
const TESTS = `
import os, subprocess, boto3, pytest

@pytest.mark.parametrize("key", "abcd")
def test_object(key):
    s3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
    assert s3.list_objects_v2(Bucket="data")["KeyCount"] == 0
    s3.put_object(Bucket="data", Key=key, Body=b"v")
    subprocess.run("ceph osd pool create p 1 && ceph osd pool rm p p --yes-i-really-really-mean-it", shell=True, check=True)
    print(os.environ["CEPH_CONF"], file=open("confs", "a"))
    subprocess.run(["monclave", "pause", "osd.0"], check=True)
`

const KILLED = `
import os

def test_killed():
    open("killed", "w").write(os.environ["CEPH_CONF"])
    os.kill(os.getpid(), 9)
`

describe('the fixture for pytest-xdist', () => {
  const directory = mkdtempSync(join(tmpdir(), 'workers-'))
  const env = { ...process.env, PATH: `${resolve('bin')}:${process.env['PATH']!}` }
  const read = (name: string): string => readFileSync(join(directory, name), 'utf8')
  const pytest = (test: string, ...args: readonly string[]) => {
    writeFileSync(join(directory, 'test_s3.py'), test)
    return spawnSync('/usr/bin/python3', ['-B', '-m', 'pytest', ...args], {
      cwd: directory,
      env,
      encoding: 'utf8',
    })
  }

  before(function () {
    if (!haveCeph()) this.skip()
    execFileSync('bin/monclave', ['fetch', '--ceph', 'tentacle'], { stdio: 'pipe' })
    const example = examplesIn('docs/testing.md').find(
      ({ heading }) => heading === 'A cluster for each worker',
    )!
    writeFileSync(join(directory, 'conftest.py'), example.text)
  })
  after(() => rmSync(directory, { recursive: true }))

  it('gives each worker a cluster, which is clean for each test, and deleted at the end', () => {
    const { stdout, stderr } = pytest(TESTS, '-n', '2')
    assert.match(stdout, /= 4 passed(?!.*error)/, stdout + stderr)
    const confs = [...new Set(read('confs').trim().split('\n'))]
    assert.deepEqual(confs.map(existsSync), [false, false])
  })

  it('ends its cluster when pytest is killed', async () => {
    assert.equal(pytest(KILLED).signal, 'SIGKILL')
    await until(
      'the end of the cluster',
      () => !existsSync(dirname(read('killed'))),
      () => read('killed'),
    )
  })
})
