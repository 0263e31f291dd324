import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Options } from '#ceph/config/options.ts'
import { createLogger, logTime } from '#daemon/log/logger.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'

const directory = mkdtempSync(join(tmpdir(), 'logger-'))
const path = join(directory, 'mon.log')

const IDENTITY = { cluster: 'ceph', type: 'mon', id: 'a', host: 'h', pid: 1, home: '/' }

const optionsWith = (settings: Record<string, string>): Options => {
  const all = { log_file: path, err_to_stderr: 'false', ...settings }
  return Options.of(IDENTITY).withAll('file', Object.entries(all)).options
}

const lines = (file = path): readonly string[] => readFileSync(file, 'utf8').split('\n').slice(0, -1)
const texts = (): readonly string[] => lines().map((line) => line.split(' ').slice(2).join(' ').trim())

describe('the log', () => {
  beforeEach(() => {
    rmSync(path, { force: true })
  })
  after(() => {
    rmSync(directory, { recursive: true })
  })

  it('writes lines as Ceph does: time, thread, level, text', async () => {
    const logger = createLogger(optionsWith({}))
    logger.log('mon', 1, 'mon.a@0(leader) e1 hello')
    logger.error('it broke')
    await logger.close()
    const [first = '', second = ''] = lines()
    assert.match(
      first,
      /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}\+0000 [0-9a-f]{12} {2}1 mon\.a@0\(leader\) e1 hello$/,
    )
    assert.match(second, / -1 it broke$/)
    assert.equal(logTime(0), '1970-01-01T00:00:00.000+0000')
  })

  it('reports the highest level that it writes or gathers for the core, also after options change', async () => {
    const logger = createLogger(optionsWith({ debug_ms: '30' }))
    assert.equal(logger.levelMax(), 5)
    for (const subsystem of ['mon', 'paxos', 'auth'])
      for (const levels of ['12/0', '0/12']) {
        logger.configure(optionsWith({ [`debug_${subsystem}`]: levels }))
        assert.equal(logger.levelMax(), 12)
      }
    await logger.close()
  })

  it('has lines up to the first number of a subsystem’s debug level', async () => {
    const logger = createLogger(optionsWith({ debug_mon: '2/5', debug_paxos: '0' }))
    logger.log('mon', 2, 'two')
    logger.log('mon', 3, 'three')
    logger.log('paxos', 1, 'one')
    logger.log('paxos', 0, 'zero')
    await logger.close()
    assert.deepEqual(texts(), ['2 two', '0 zero'])
  })

  it('dumps recent lines up to the second number of the debug level', async () => {
    const logger = createLogger(optionsWith({ debug_mon: '0/5', log_max_recent: '3' }))
    for (let i = 1; i <= 9; i++) logger.log('mon', 5, `line ${i}`)
    logger.log('mon', 6, 'too detailed')
    logger.dump()
    await logger.close()
    assert.deepEqual(texts().slice(1, -1), ['5 line 7', '5 line 8', '5 line 9'])
  })

  it('continues in a new file after reopen', async () => {
    const logger = createLogger(optionsWith({}))
    logger.log('mon', 0, 'before')
    await logger.flush()
    renameSync(path, `${path}.1`)
    logger.log('mon', 0, 'between')
    logger.reopen()
    logger.log('mon', 0, 'after')
    await logger.close()
    assert.equal(lines(`${path}.1`).length, 2)
    assert.deepEqual(texts(), ['0 after'])
  })

  linuxOnly('/dev/full').it('loses lines when the disk is full, and says so on stderr', () => {
    const program = `import { Options } from './src/ceph/config/options.ts'
      import { createLogger } from './src/daemon/log/logger.ts'
      const logger = createLogger(Options.of(${JSON.stringify(IDENTITY)}).withAll('file', [['log_file', '/dev/full'], ['err_to_stderr', 'false']]).options)
      logger.log('mon', 0, 'lost')
      await logger.close()`
    const args = ['--input-type=module', '--eval', program]
    const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    assert.equal(status, 0, stderr)
    assert.match(stderr, /No space left on device/)
  })

  it('follows options that change at run time', async () => {
    const first = optionsWith({ debug_mon: '0' })
    const logger = createLogger(first)
    logger.log('mon', 5, 'unseen')
    const changed = first.withRuntimeChange('debug_mon', '5')
    assert.ok(E.isRight(changed))
    logger.configure(changed.right)
    logger.log('mon', 5, 'seen')
    await logger.close()
    assert.deepEqual(texts(), ['5 seen'])
  })
})
