/** Compares the trace of effects with the kernel's view, so that a store that only claims to fsync is found. Needs strace. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import { freePort, Quorum } from '#conformance/trace/cluster.ts'
import { createCluster, portsOf } from '#toolkit/launch/local-cluster.ts'

const WRITES = 5

type Call = 'logWrite' | 'logSync' | 'syncLine'

/** The calls in the order of their completion; a line of the trace counts when its call begins. */
const callsOf = (text: string): readonly Call[] => {
  const unfinished = new Map<string, Call | undefined>()
  return text.split('\n').flatMap((line): readonly Call[] => {
    const [, thread = '', call = ''] = /^(\d+) +(.*)/.exec(line) ?? []
    if (/^write\(\d+<[^>]*\.effects\.ndjson>.*\\"Sync\\"/.test(call)) return ['syncLine']
    const name = /^(\w+)\(\d+<[^>]*store\.db\/\d+\.log>/.exec(call)?.[1]
    const begun = name === undefined ? undefined : name.endsWith('sync') ? 'logSync' : 'logWrite'
    if (call.endsWith('<unfinished ...>')) unfinished.set(thread, begun)
    const ended = call.startsWith('<...') ? unfinished.get(thread) : begun
    return ended !== undefined && / = \d+$/.test(call) ? [ended] : []
  })
}

describe('the line Sync in a trace of effects', () => {
  let directory = ''

  before(function () {
    if (spawnSync('strace', ['-V']).status !== 0) this.skip()
    directory = mkdtempSync(join(tmpdir(), 'traced-syncs-'))
  })

  after(() => directory === '' || rmSync(directory, { recursive: true }))

  it('follows a write and an fdatasync of the write-ahead log that the kernel has completed', async () => {
    const [program, output] = [join(directory, 'traced-mon'), join(directory, 'calls')]
    const strace = `strace -D -f -y -s 200 --seccomp-bpf -e trace=write,pwrite64,fsync,fdatasync -o '${output}'`
    writeFileSync(program, `#!/bin/sh\nexec ${strace} '${resolve('bin/ceph-mon')}' "$@"\n`, { mode: 0o700 })
    const port = (await freePort((first) => portsOf(1, first).flat())) ?? assert.fail('no free port')
    const cluster = createCluster(join(directory, 'cluster'), 1, port)
    assert.ok(E.isRight(cluster))
    const quorum = new Quorum(cluster.right, program)
    try {
      quorum.startAll()
      assert.deepEqual(await quorum.awaitQuorum(cluster.right.monitors), E.right('a'))
      assert.deepEqual(await quorum.write('k', WRITES), E.right(undefined))
    } finally {
      await quorum.stopAll()
    }
    const claimed =
      readFileSync(join(directory, 'cluster/a.effects.ndjson'), 'utf8').split('"Sync"').length - 1
    assert.ok(claimed > WRITES, `${claimed} fsyncs`)
    // The process of strace outlives the monitor.
    const read = (): readonly Call[] => callsOf(readFileSync(output, 'utf8'))
    while (read().filter((call) => call === 'syncLine').length < claimed) await sleep(50)
    let [unclaimed, isDirty] = [0, false]
    for (const call of read()) {
      if (call === 'logSync' && isDirty) unclaimed++
      if (call === 'syncLine')
        assert.ok(--unclaimed >= 0, 'the trace claims an fsync that the kernel has not seen')
      else isDirty = call === 'logWrite'
    }
    // `--mkfs` fsyncs before the trace begins. A larger surplus could hide a missing fsync.
    assert.ok(unclaimed <= 2, `${unclaimed} fsyncs are not in the trace`)
  })
})
