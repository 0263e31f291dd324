import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { Watch } from '#daemon/watch/watch.ts'
import { WatchedQuorum } from '#test/standalone/daemon/watch/watched-quorum.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'

const metrics = async (): Promise<string> => {
  const quorum = new WatchedQuorum()
  const open = Watch.open({
    address: '0',
    token: '',
    state: () => quorum.mon(0).state,
    clocks: () => quorum.clocks,
    stepClocks: { awakeMs: () => 0, threadCpuMs: () => 0 },
    poller: quorum.poller(0),
    storeReads: { memory: 7, disk: 3 },
    droppedLines: () => 5,
    load: () => undefined,
    warn: (text) => assert.fail(text),
  })
  const watch = getOrThrow(await open())
  try {
    return await (await fetch(`http://127.0.0.1:${watch.port}/metrics`)).text()
  } finally {
    await watch.close()
  }
}

describe('the HTTP server of a monitor', () => {
  it('serves metrics that pass promtool check metrics', async function () {
    // promtool is in Debian's package `prometheus`.
    if (spawnSync('promtool', ['--version']).status !== 0) this.skip()
    const text = await metrics()
    assert.match(text, /^monclave_role/m)
    const { status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], {
      input: text,
      encoding: 'utf8',
    })
    assert.equal(`${stdout}${stderr}`, '')
    assert.equal(status, 0)
  })
})
