/** Reopens a monitor's last ports before its process reads anything else. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { parseMonArguments } from '#daemon/conf/mon-arguments.ts'
import { readLastPorts, writeLastPorts } from '#daemon/net/last-ports.ts'
import { findDataDirectory, openLastPorts } from '#daemon/start/open-last-ports.ts'
import { freePorts } from '#toolkit/launch/process/monitor-process.ts'

describe('the ports of a monitor’s previous process', () => {
  const directory = mkdtempSync(join(tmpdir(), 'last-ports-'))
  const conf = join(directory, 'blue.conf')

  before(() => {
    const text = `[global]\nrun dir = ${directory}\n[mon]\nmon data = $run_dir/$cluster.$id\n[mon.b]\nmon data = /b\n`
    writeFileSync(conf, text)
    mkdirSync(join(directory, 'blue.a'))
  })
  after(() => {
    rmSync(directory, { recursive: true })
  })

  for (const args of [
    ['-i', 'a', '-c', conf],
    ['--id=a', `--conf=${conf}`, '--cluster', 'red'],
    ['-n', 'mon.b', '-c', conf, '-f'],
    ['--name', 'mon.b', '-c', conf, '--mon-data', '/other/$id'],
    ['-i', 'c', '--mon_data=/c', '-c', '/dev/null', '--mon-lease', '5'],
    ['-i', 'c', '-c', '/dev/null'],
    ['-i=a', `-c=${conf}`],
    ['-i', 'c', '-c', '/dev/null', '--default-mon-data=/d/$id'],
  ])
    it(`are read from the data directory that the options specify: ${args.join(' ').replaceAll(directory, '')}`, () => {
      const parsed = parseMonArguments(args)
      assert.ok(E.isRight(parsed))
      const loaded = loadOptions(parsed.right, {})
      assert.ok(E.isRight(loaded))
      assert.equal(findDataDirectory(args, {}), loaded.right.options.string('mon_data'))
    })

  it('are opened when the monitor starts, but not for --mkfs or --version', async () => {
    const places = (await freePorts(2)).map((port) => ({ host: '127.0.0.1', port }))
    assert.ok(E.isRight(writeLastPorts(join(directory, 'blue.a'), places)))
    assert.deepEqual(readLastPorts(join(directory, 'blue.a')), places)
    const args = ['-i', 'a', '-c', conf]
    assert.deepEqual(await openLastPorts([...args, '--mkfs'], {}), [])
    assert.deepEqual(await openLastPorts(['--version'], {}), [])
    const opened = await openLastPorts(args, {})
    assert.deepEqual(
      opened.map(({ host, port }) => ({ host, port })),
      places,
    )
    // The ports are now in use.
    assert.deepEqual(await openLastPorts(args, {}), [])
    await Promise.all(opened.map((port) => port.close()))
  })

  it('are none when none were recorded', () => {
    assert.deepEqual(readLastPorts(directory), [])
  })
})
