import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ERRNO } from '#ceph/errno.ts'
import { replyIntoFile } from '#daemon/output-file.ts'
import { output } from '#service/command/reply.ts'
import { testOptions } from '#tools/harness/service/context.ts'

describe('the output file of a command on the admin socket', () => {
  let directory: string
  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'output-'))))
  afterEach(() => rmSync(directory, { recursive: true }))

  const reply = (wanted: string, format: string, run = () => Promise.resolve(output('{"a":1}'))) =>
    replyIntoFile(testOptions({ tmp_dir: directory }), { requestedPath: wanted, format }, run)

  it('contains the output, and the reply names it', async () => {
    const path = join(directory, 'out')
    const { data } = await reply(path, 'json')
    assert.deepEqual(JSON.parse(data.toString()), { path, result: 0, output: '', len: 7 })
    assert.equal(readFileSync(path, 'utf8'), '{"a":1}')
  })

  it('is a new, private file in tmp_dir for the path :tmp:', async () => {
    const { path } = JSON.parse((await reply(':tmp:', 'json')).data.toString()) as { path: string }
    assert.match(path.slice(directory.length), /^\/ceph-mon\.a\.[0-9a-f]{6}$/)
    assert.equal(statSync(path).mode & 0o777, 0o600)
  })

  it('keeps the command from running when it cannot be written, or when the format is not JSON', async () => {
    const run = () => Promise.reject(new Error('has run'))
    const unwritten = await reply(join(directory, 'none/out'), 'json', run)
    assert.match(unwritten.text, /none\/out' could not be written: .*No such file/)
    assert.equal((await reply(join(directory, 'out'), 'xml', run)).code, -ERRNO.EINVAL)
  })
})
