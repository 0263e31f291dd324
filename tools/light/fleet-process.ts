/** A process with many light daemons. usage: fleet-process.ts PLAN, in JSON; see fleet-message.ts. */
import { parseAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { OSDS_PER_HOST } from '#toolkit/simulation/osd/osd-boot.ts'
import { emptyDisk } from '#toolkit/simulation/osd/osd-state.ts'
import { SharedMaps } from '#toolkit/simulation/osd/shared-maps.ts'
import { SimulatedOsd } from '#toolkit/simulation/osd/simulated-osd.ts'
import type { FleetOrder, FleetPlan, FleetReport } from './fleet-message.ts'
import { LightClient } from './light-client.ts'
import { LIGHT_CLIENT, lightKey, osdUuid } from './light-cluster.ts'
import { LightManager } from './light-manager.ts'

const REPORT_MS = 200
/** Longer than any grace, so that the monitor believes the reports at once. */
const SILENT_MS = 600_000

const plan = JSON.parse(process.argv[2] ?? '{}') as FleetPlan
const monitors = plan.monitors.map((text) => parseAddrvec(text) ?? [])
const tell = (report: FleetReport): void => void process.send?.(report)

const maps = new SharedMaps((message) => tell({ _tag: 'Maps', message }))
const { beaconSeconds, heartbeatSeconds, hasPgs, firstOsd, endOsd } = plan
const osds = Array.from({ length: endOsd - firstOsd }, (_, i) => {
  const id = firstOsd + i
  const settings = { monitors, maps, beaconSeconds, heartbeatSeconds, hasPgs }
  return new SimulatedOsd({ id, key: lightKey(`osd.${id}`), ...settings }, emptyDisk(osdUuid(id)))
})
const key = lightKey(LIGHT_CLIENT)
const clients = Array.from({ length: plan.clients }, () => new LightClient('light', key, monitors))

const managers = plan.hasManager ? [new LightManager({ monitors, osds: plan.osds })] : []

/** The peers are on other hosts: the monitor wants reporters of two. */
const losePeers = (peers: number, forMs: number): void => {
  const notice = (each: (osd: SimulatedOsd, peer: number) => void): void => {
    for (const osd of osds)
      for (let i = 1; i <= peers; i++) each(osd, (osd.id + i * (OSDS_PER_HOST + 1)) % plan.osds)
  }
  const sinceMs = Date.now() - SILENT_MS
  notice((osd, peer) => osd.notice({ _tag: 'PeerSilent', osd: peer, sinceMs }))
  setTimeout(() => notice((osd, peer) => osd.notice({ _tag: 'PeerHeard', osd: peer })), forMs)
}

process.on('message', (order: FleetOrder) => {
  if (order._tag === 'Maps') maps.addMaps(order.message, false)
  else if (order._tag === 'LosePeers') losePeers(order.peers, order.forMs)
  else {
    const chosen = [
      ...osds.filter(({ id }) => id % order.every === 0),
      ...(order.every === 1 ? managers : []),
    ]
    for (const daemon of order.clientsToo ? [...chosen, ...clients] : chosen)
      if (order._tag === 'Start') daemon.start()
      else daemon.kill()
  }
})
process.on('disconnect', () => process.exit())

setInterval(() => {
  tell({
    _tag: 'Counts',
    active: osds.filter(({ isServing }) => isServing).length,
    stopped: osds.filter(({ phase }) => phase === 'stopped').length,
    served: clients.filter(({ isServed }) => isServed).length,
    managers: managers.filter(({ isAvailable }) => isAvailable).length,
    epoch: maps.newest?.epoch ?? 0,
    boots: osds.reduce((sum, { boots }) => sum + boots, 0),
  })
}, REPORT_MS)
