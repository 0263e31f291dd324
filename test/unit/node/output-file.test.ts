import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { answerIntoFile } from '../../../src/node/output-file.ts'
import { ERRNO } from '../../../src/service/errno.ts'
import { output } from '../../../src/service/reply.ts'
import { testOptions } from '../../../tools/harness/service/context.ts'

describe('the output file of a command on the admin socket', () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'output-'))))
  afterEach(() => rmSync(folder, { recursive: true }))

  const answer = (wanted: string, format: string, run = () => Promise.resolve(output('{"a":1}'))) =>
    answerIntoFile(testOptions({ tmp_dir: folder }), { wanted, format }, run)

  it('contains the output, and the reply names it', async () => {
    const path = join(folder, 'out')
    const { data } = await answer(path, 'json')
    assert.deepEqual(JSON.parse(data.toString()), { path, result: 0, output: '', len: 7 })
    assert.equal(readFileSync(path, 'utf8'), '{"a":1}')
  })

  it('is a new, private file in tmp_dir for the path :tmp:', async () => {
    const { path } = JSON.parse((await answer(':tmp:', 'json')).data.toString()) as { path: string }
    assert.match(path.slice(folder.length), /^\/ceph-mon\.a\.[0-9a-f]{6}$/)
    assert.equal(statSync(path).mode & 0o777, 0o600)
  })

  it('keeps the command from running when it cannot be written, or when the format is not JSON', async () => {
    const run = () => Promise.reject(new Error('has run'))
    const unwritten = await answer(join(folder, 'none/out'), 'json', run)
    assert.match(unwritten.text, /none\/out' could not be written: .*No such file/)
    assert.equal((await answer(join(folder, 'out'), 'xml', run)).code, -ERRNO.EINVAL)
  })
})
