/** The fixture of docs/testing.md that gives each worker of pytest-xdist a cluster. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { examplesIn } from '#tools/docs/examples.ts'
import { haveCeph } from '../support/real-mon.ts'

/** Each test finds the bucket empty, and leaves an object and a fault. */
const TESTS = `
import os, subprocess, boto3, pytest

@pytest.mark.parametrize("key", "abcd")
def test_object(key):
    s3 = boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
    assert s3.list_objects_v2(Bucket="data")["KeyCount"] == 0
    s3.put_object(Bucket="data", Key=key, Body=b"v")
    subprocess.run(["monclave", "pause", "osd.0"], check=True)
`

describe('the fixture for pytest-xdist', () => {
  const directory = mkdtempSync(join(tmpdir(), 'workers-'))
  after(() => rmSync(directory, { recursive: true }))

  it('gives each worker a cluster, which is clean for each test, and stopped at the end', function () {
    if (!haveCeph()) this.skip()
    const example = examplesIn('docs/testing.md').find(
      ({ heading }) => heading === 'A cluster for each worker',
    )!
    writeFileSync(join(directory, 'conftest.py'), example.text.replace('tentacle', 'pacific'))
    writeFileSync(join(directory, 'test_s3.py'), TESTS)
    const env = { ...process.env, PATH: `${resolve('bin')}:${process.env['PATH']!}` }
    const args = ['-m', 'pytest', '-n', '2', '--basetemp', 'tmp']
    const { stdout, stderr } = spawnSync('/usr/bin/python3', args, { cwd: directory, env, encoding: 'utf8' })
    assert.match(stdout, /= 4 passed(?!.*error)/, stdout + stderr)
    for (const worker of ['popen-gw0', 'popen-gw1']) {
      const names = readdirSync(join(directory, 'tmp', worker, 'ceph0'))
      assert.deepEqual([names.includes('monmap'), names.includes('monclave.asok')], [true, false])
    }
  })
})
