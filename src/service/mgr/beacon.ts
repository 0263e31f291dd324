/**
 * Every two seconds a manager reports that it is alive, and which modules and services it has. The first manager becomes active, the others
 * become standbys.
 *
 * Source: ceph src/mon/MgrMonitor.cc MgrMonitor::preprocess_beacon, prepare_beacon.
 */
import { sameEntries, withEntry, withoutEntry } from '../../base/ordered.ts'
import { sameAddrvec } from '../../codec/type/entity-addr.ts'
import { utimeOfMs } from '../../codec/type/utime.ts'
import { encoded } from '../../codec/writer.ts'
import { EMPTY_MGR_MAP, isMgrDown, type MgrClientAddrs } from '../../map/mgr-map/mgr-map.ts'
import { encodeModuleInfo, type ModuleInfo } from '../../map/mgr-map/module-info.ts'
import type { MMgrBeacon } from '../../message/mgr-beacon.ts'
import type { Request, ServiceEffect, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { clusterLog, ignored, notBelieved } from '../effects.ts'
import { whyNotKept, whyNotSender } from './beacon-check.ts'
import { dropActive, dropStandby, type Managers, withMap } from './fail-over.ts'
import type { MgrPending } from './state.ts'

interface Heard<T> {
  readonly now: T
  readonly effects: readonly ServiceEffect[]
}

/**
 * The map for a manager that was replaced, and so is blocklisted: a manager restarts when it gets a map that does not contain it.
 * Source: ceph src/mgr/MgrStandby.cc MgrStandby::handle_mgr_map.
 */
const NULL_MAP = { ...EMPTY_MGR_MAP, epoch: 0xffff_ffff }

export const prepareBeacon = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  m: MMgrBeacon,
): UpdateResult => {
  const notSender = whyNotSender(context, pendings.mgr.map, request.session, m)
  if (notSender !== undefined) return notBelieved(request, notSender)
  // Differs (safe): A late beacon of a replaced manager does not affect a successor with the same name. Ceph drops the successor.
  if (m.available && m.gid !== pendings.mgr.map.activeGid)
    return {
      _tag: 'Answered',
      effects: [{ _tag: 'Reply', request, message: { _tag: 'MMgrMap', map: NULL_MAP } }],
    }
  const restarted = dropEarlier(context, pendings, m)
  const { mgr, osdmap } = restarted.now
  const { now, effects } = hear(context, mgr, m)
  const notes = { ...now.notes, beacons: withEntry(now.notes.beacons, m.gid, context.steadyMs) }
  const noted = { ...now, notes }
  if (now.map === pendings.mgr.map) return { ...ignored(request), pendings: { mgr: noted } }
  const notKept = whyNotKept(m)
  if (notKept !== undefined) return notBelieved(request, notKept)
  return {
    _tag: 'Prepared',
    pendings: { mgr: noted, ...(osdmap === pendings.osdmap ? {} : { osdmap }) },
    effects: [...restarted.effects, ...effects, { _tag: 'NoReply', request }],
    afterCommit: [],
  }
}

/** A manager with a known name and a new id has restarted; its earlier entry is dropped. */
const dropEarlier = (context: Context, { mgr, osdmap }: ServicePendings, m: MMgrBeacon): Heard<Managers> => {
  const { activeName, activeGid, standbys } = mgr.map
  const active: Heard<Managers> =
    activeGid !== 0n && activeName === m.name && activeGid !== m.gid
      ? {
          now: dropActive(context, { mgr, osdmap }),
          effects: [clusterLog('info', `Active manager daemon ${m.name} restarted`)],
        }
      : { now: { mgr, osdmap }, effects: [] }
  const earlier = [...standbys.values()].find(({ name, gid }) => name === m.name && gid !== m.gid)
  return earlier === undefined
    ? active
    : {
        now: { ...active.now, mgr: dropStandby(active.now.mgr, earlier.gid) },
        effects: [...active.effects, clusterLog('debug', `Standby manager daemon ${m.name} restarted`)],
      }
}

const hear = (context: Context, mgr: MgrPending, m: MMgrBeacon): Heard<MgrPending> => {
  if (mgr.map.activeGid === m.gid) return hearActive(mgr, m)
  // Differs (timing): After `mgr set down true`, a standby is removed from the mgrmap at its next beacon. In Ceph the removal
  // takes effect only with the next change of the mgrmap after that beacon.
  if (isMgrDown(mgr.map))
    return { now: mgr.map.standbys.has(m.gid) ? dropStandby(mgr, m.gid) : mgr, effects: [] }
  return mgr.map.activeGid === 0n ? activate(context, mgr, m) : hearStandby(mgr, m)
}

const hearActive = (mgr: MgrPending, m: MMgrBeacon): Heard<MgrPending> => {
  const { map } = mgr
  const isSame =
    map.available === m.available &&
    sameAddrvec(map.activeAddrs, m.serverAddrs) &&
    sameEntries(map.services, m.services) &&
    sameClients(map.clients, m.clients) &&
    sameModules(map.availableModules, m.modules)
  if (isSame) return { now: mgr, effects: [] }
  const becomesAvailable = m.available && !map.available
  const changed = withMap(mgr, {
    available: m.available,
    activeAddrs: m.serverAddrs,
    services: m.services,
    clients: m.clients,
    availableModules: m.modules,
  })
  return {
    // The manager sends its commands until the mgrmap marks it as available.
    now:
      becomesAvailable && m.commandDescs.length > 0 ? { ...changed, commandDescs: m.commandDescs } : changed,
    effects: becomesAvailable ? [clusterLog('info', `Manager daemon ${m.name} is now available`)] : [],
  }
}

const activate = (context: Context, mgr: MgrPending, m: MMgrBeacon): Heard<MgrPending> => ({
  now: withMap(
    { ...mgr, metadata: withEntry(mgr.metadata, m.name, m.metadata) },
    {
      activeGid: m.gid,
      activeName: m.name,
      activeChange: utimeOfMs(context.now),
      activeMgrFeatures: m.mgrFeatures,
      availableModules: m.modules,
      standbys: withoutEntry(mgr.map.standbys, m.gid),
    },
  ),
  effects: [clusterLog('info', `Activating manager daemon ${m.name}`)],
})

const hearStandby = (mgr: MgrPending, m: MMgrBeacon): Heard<MgrPending> => {
  const { standbys } = mgr.map
  const standby = standbys.get(m.gid)
  if (standby !== undefined && sameModules(standby.availableModules, m.modules))
    return { now: mgr, effects: [] }
  const next = standby ?? { gid: m.gid, name: m.name, mgrFeatures: m.mgrFeatures }
  const changed = withMap(mgr, {
    standbys: withEntry(standbys, m.gid, { ...next, availableModules: m.modules }),
  })
  return standby === undefined
    ? {
        now: { ...changed, metadata: withEntry(mgr.metadata, m.name, m.metadata) },
        effects: [clusterLog('debug', `Standby manager daemon ${m.name} started`)],
      }
    : { now: changed, effects: [] }
}

const sameClients = (a: readonly MgrClientAddrs[], b: readonly MgrClientAddrs[]): boolean =>
  a.length === b.length &&
  a.every((client, i) => client.name === b[i]?.name && sameAddrvec(client.addrs, b[i].addrs))

const sameModules = (a: readonly ModuleInfo[], b: readonly ModuleInfo[]): boolean =>
  a === b || encoded((w) => w.array(a, encodeModuleInfo)).equals(encoded((w) => w.array(b, encodeModuleInfo)))
