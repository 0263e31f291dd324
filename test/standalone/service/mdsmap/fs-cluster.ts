/** The mdsmap and osdmap services in one `Harness`, with shortcuts for tests of file systems. */
import assert from 'node:assert/strict'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { INITIAL_AUTH_STATE } from '#service/auth/state.ts'
import { mdsmapService } from '#service/mdsmap/service.ts'
import { INITIAL_MGRSTAT_STATE } from '#service/mgrstat/state.ts'
import { INITIAL_MONMAP_STATE } from '#service/monmap/state.ts'
import { FSID, Harness, testOptions, testContext } from '#tools/harness/service/context.ts'
import { monMapOf } from '../small-monmap.ts'

export class FsCluster extends Harness<'mdsmap'> {
  constructor(options: Readonly<Record<string, string>> = {}) {
    const context = testContext(
      { mgrstat: INITIAL_MGRSTAT_STATE, auth: INITIAL_AUTH_STATE, monmap: INITIAL_MONMAP_STATE },
      { options: testOptions({ mon_allow_pool_delete: 'true', ...options }), monmap: monMapOf(FSID) },
    )
    super(mdsmapService, context, ['osdmap'])
    this.otherPendings = { auth: { changes: [] }, kv: { changes: new Map() } }
    this.keepsLeaderState = true
    this.createInitial()
  }

  get map(): FsMap {
    return this.state.map
  }

  /** Commits a new map, made from the current one. */
  change(next: (map: FsMap) => FsMap): void {
    const { pending } = this
    this.propose({ ...pending, map: next(pending.map) })
  }

  /** Lets mds_beacon_mon_down_grace pass, so that the quorum has existed for long enough. */
  settle(): void {
    this.wait(this.context.options.ms('mds_beacon_mon_down_grace'))
  }

  /** Runs a command that must succeed. */
  ok(fields: Readonly<Record<string, unknown>>): string {
    const { code, text, data } = this.command(fields)
    assert.equal(code, 0, text)
    return data.toString()
  }

  /** A file system `name` in pools of its own. */
  newFilesystem(name: string): void {
    for (const pool of [`${name}.meta`, `${name}.data`])
      this.ok({ prefix: 'osd pool create', pool, pg_num: 8 })
    this.ok({ prefix: 'fs new', fs_name: name, metadata: `${name}.meta`, data: `${name}.data` })
  }
}
