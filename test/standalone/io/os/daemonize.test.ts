import assert from 'node:assert/strict'
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as inMonitor from '#io/os/daemonize.ts'

const { writePidFile } = inMonitor

describe('the pid file', () => {
  let directory: string
  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'pid-'))
  })
  after(() => {
    rmSync(directory, { recursive: true })
  })

  it('is deleted when its process exits', () => {
    const path = join(directory, 'mon.a.pid')
    const remove = writePidFile(path)
    assert.equal(readFileSync(path, 'utf8'), `${process.pid}\n`)
    remove()
    assert.equal(existsSync(path), false)
    assert.doesNotThrow(remove)
  })

  it('stays when the next process has written its own', () => {
    const path = join(directory, 'mon.b.pid')
    const remove = writePidFile(path)
    writeFileSync(path, '1\n')
    remove()
    assert.equal(readFileSync(path, 'utf8'), '1\n')
  })
})

describe('the status that a daemon sends to its start script', () => {
  const directory = mkdtempSync(join(tmpdir(), 'daemonize-'))
  after(() => rmSync(directory, { recursive: true }))

  it('is sent only once, although two scripts load the module and the descriptor is reused', async () => {
    // As in the built program: one copy is in the script that is started, another in the monitor's script.
    const again = '../../../../src/io/os/daemonize.ts?again'
    const inMain = (await import(again)) as typeof inMonitor
    assert.notEqual(inMain.reportExit, inMonitor.reportExit)
    const word = openSync(join(directory, 'word'), 'w')
    process.env['MONCLAVE_BACKGROUND'] = String(word)
    inMonitor.requestForeground()
    // The lowest free descriptor comes first, and other tests of this process may have closed lower ones meanwhile.
    const opened = [openSync(join(directory, 'other'), 'w')]
    while ((opened.at(-1) ?? word) < word) opened.push(openSync(join(directory, 'other'), 'w'))
    assert.equal(opened.at(-1), word)
    inMain.reportExit(7)
    for (const descriptor of opened) closeSync(descriptor)
    const read = (name: string): string => readFileSync(join(directory, name), 'utf8')
    assert.deepEqual([read('word'), read('other')], ['no daemon', ''])
  })
})
