/** Compares the light daemons, which the tests with thousands of OSDs use, with real daemons: both must send the same to their monitor. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { emptyDisk } from '#toolkit/simulation/osd/osd-state.ts'
import { SharedMaps } from '#toolkit/simulation/osd/shared-maps.ts'
import { SimulatedOsd } from '#toolkit/simulation/osd/simulated-osd.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { LIGHT_MANAGER, lightKey, osdUuid, startLightCluster } from '#tools/light/light-cluster.ts'
import { LightManager } from '#tools/light/light-manager.ts'
import { managerLifeOf } from '#tools/light/manager-life.ts'
import { BEACON_SECONDS, HEARTBEAT_SECONDS, lifeOf, lifeSettings } from '#tools/light/osd-life.ts'
import { Recording } from '#tools/light/recording.ts'
import { firstPort } from '#test/ceph/support/ports.ts'
import { haveCeph } from '#test/ceph/support/real-mon.ts'

const PORT = firstPort(import.meta.filename)
const BIND_OFFSET = 50

/** Written by the scripts of the same names in tools/capture. */
const recorded = (name: string): unknown =>
  JSON.parse(readFileSync(join(import.meta.dirname, `../../../../tools/light/${name}.json`), 'utf8'))

describe('a light daemon', () => {
  let cluster: QuorumCluster
  let recording: Recording
  let osds: readonly SimulatedOsd[] = []
  let manager: LightManager

  before(async function () {
    if (!haveCeph()) this.skip()
    const starting = Recording.start(PORT, PORT + BIND_OFFSET)
    cluster = await startLightCluster(PORT, ['ours'], 2, lifeSettings(PORT))
    recording = await starting
    const maps = new SharedMaps()
    const monitors = [parseAddrvec(`v2:${cluster.addressOf('a')}`) ?? []]
    const settings = { maps, monitors, beaconSeconds: BEACON_SECONDS, heartbeatSeconds: HEARTBEAT_SECONDS }
    manager = new LightManager({ monitors, osds: 2, usesCrcMode: true })
    osds = [0, 1].map(
      (id) =>
        new SimulatedOsd(
          { id, key: lightKey(`osd.${id}`), ...settings, hasPgs: false, usesCrcMode: true },
          emptyDisk(osdUuid(id)),
        ),
    )
  })

  after(() => {
    for (const osd of osds) osd.kill()
    manager.kill()
    recording.stop()
    cluster.stop()
  })

  it('sends what a real OSD sends, when it starts, is killed, is marked down, and loses its monitor', async () => {
    const [subject, peer] = osds
    assert.ok(subject !== undefined && peer !== undefined)
    peer.start()
    const life = await lifeOf(cluster, recording, {
      start: () => subject.start(),
      kill: () => subject.kill(),
    })
    assert.deepEqual(life, recorded('osd-life'))
  })

  it('requests the same data as a real manager, and has modules of the same size', async () => {
    manager.start()
    assert.deepEqual(await managerLifeOf(cluster, recording, LIGHT_MANAGER), recorded('manager-life'))
    assert.ok(manager.isAvailable)
  })
})
