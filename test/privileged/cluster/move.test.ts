/** The machines of all monitors change their addresses at once, in a cluster whose daemons and clients keep running. */
import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

/** A network of its own, without privileges; all its programs end with it. */
const ALONE = ['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc']

describe('monitors whose machines have all moved @nightly', () => {
  it('serve at their new addresses, list the OSDs that lack them, and pass them on to these OSDs at a former address', async function () {
    if (!haveCeph()) this.skip()
    if (spawnSync('unshare', [...ALONE, 'ip', 'link']).status !== 0) {
      console.log('      skipped: needs ip and the permission to create networks')
      this.skip()
    }
    const scene = [process.execPath, join(import.meta.dirname, 'move-scene.ts')]
    const child = spawn('unshare', [...ALONE, ...scene], { stdio: ['ignore', 'pipe', 'pipe'] })
    const [said, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')])
    assert.equal(child.exitCode, 0, said + errors)
    console.log(said.trimEnd().split('\n').at(-1))
  }).timeout(900_000)
})
