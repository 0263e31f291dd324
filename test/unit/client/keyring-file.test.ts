import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readKeyring } from '../../../src/client/keyring-file.ts'

describe('a keyring file', () => {
  it('without a final newline is refused for that reason', () => {
    const directory = mkdtempSync(join(tmpdir(), 'keyring-'))
    const path = join(directory, 'keyring')
    writeFileSync(path, '[mon.]\nkey = AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==')
    const read = readKeyring(path)
    rmSync(directory, { recursive: true })
    assert.deepEqual(read, E.left(`${path}: the last line has no line end; add one if the file is complete`))
  })
})
