import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readKeyring } from '#daemon/conf/keyring-file.ts'

describe('a keyring file', () => {
  it('without a final newline is read', () => {
    const directory = mkdtempSync(join(tmpdir(), 'keyring-'))
    const path = join(directory, 'keyring')
    writeFileSync(path, '[mon.]\nkey = AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==')
    const read = readKeyring(path)
    appendFileSync(path, '\n')
    const withNewline = readKeyring(path)
    rmSync(directory, { recursive: true })
    assert.ok(E.isRight(read))
    assert.deepEqual(read, withNewline)
  })
})
