/** For each kind of daemon in spec/MonBeacon.tla: a cluster with one such daemon, its beacon, and what the leader knows about it. */
import { expectDefined } from '#base/assert.ts'
import { withStandby } from '#ceph/map/fs-map/fs-map-change.ts'
import { EMPTY_MDS_INFO } from '#ceph/map/fs-map/mds-info.ts'
import type { Message } from '#ceph/message/message.ts'
import type { Context, ServiceName, ServicePendings, Session } from '#service/contract.ts'
import { mdsGrace, withBeacon } from '#service/mdsmap/timeout.ts'
import type { Grace, Watch } from '#service/message/beacon-timeout.ts'
import { mgrGrace } from '#service/mgr/timeout.ts'
import { GroupDraft, isAvailable, type Member } from '#service/nvmeofgw/draft.ts'
import { addGateway } from '#service/nvmeofgw/membership.ts'
import { gatewayGrace } from '#service/nvmeofgw/timeout.ts'
import { osdGrace } from '#service/osdmap/report-timeout.ts'
import { SERVICES } from '#service/registry.ts'
import { Harness, loggedIn, testSession } from '#tools/harness/service/context.ts'
import {
  beaconOf as gatewayBeacon,
  freshGateways,
  gatewaySession,
  GROUP,
} from '#tools/harness/service/gateways.ts'
import { beaconOf as managerBeacon } from '#tools/harness/service/managers.ts'
import { sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'
import { freshOsdmap } from '#tools/harness/service/transcript.ts'

export interface Daemon {
  readonly service: ServiceName
  /** The context of a leader that has committed the daemon. */
  readonly createCluster: () => Context
  readonly beacon: (context: Context, pendings: ServicePendings) => ServicePendings
  readonly watchOf: (context: Context, pendings: ServicePendings) => Watch | undefined
  readonly graceOf: (context: Context, pendings: ServicePendings) => Grace
  readonly isRemoved: (context: Context, pendings: ServicePendings) => boolean
}

const GID = 1n
export const OTHER_MDS_GID = 2n

const receive =
  (service: ServiceName, session: Session, message: Message): Daemon['beacon'] =>
  (context, pendings) => {
    const result = SERVICES[service].prepareUpdate(context, pendings, {
      session,
      message,
      tid: 0n,
      command: undefined,
    })
    return { ...pendings, ...result.pendings }
  }

export const mdsBeacon =
  (gid: bigint): Daemon['beacon'] =>
  (context, { mdsmap, ...others }) => ({
    ...others,
    mdsmap: { ...mdsmap, leaderState: withBeacon(context, mdsmap.leaderState, gid) },
  })

const MDS: Daemon = {
  service: 'mdsmap',
  createCluster: () => {
    const harness = Harness.created(SERVICES.mdsmap, {}, freshOsdmap().context.services)
    const standbys = [GID, OTHER_MDS_GID].map((gid) => ({ ...EMPTY_MDS_INFO, gid, name: `m${gid}` }))
    harness.propose({ ...harness.pending, map: standbys.reduce(withStandby, harness.pending.map) })
    return harness.context
  },
  beacon: mdsBeacon(GID),
  watchOf: (_, { mdsmap }) => mdsmap.leaderState.watches.get(GID),
  graceOf: (context, { mdsmap }) => mdsGrace(context, mdsmap.leaderState),
  isRemoved: (_, { mdsmap }) => !mdsmap.map.mdsRoles.has(GID),
}

const MANAGER_SESSION = testSession(loggedIn('mgr', 'x'))

const MANAGER: Daemon = {
  service: 'mgr',
  createCluster: () => {
    const osdmap = freshOsdmap()
    const harness = Harness.created(SERVICES.mgr, {}, osdmap.context.services)
    harness.otherPendings = { osdmap: osdmap.pending }
    harness.message(managerBeacon('x', GID), MANAGER_SESSION)
    return harness.context
  },
  beacon: receive('mgr', MANAGER_SESSION, managerBeacon('x', GID)),
  watchOf: (_, { mgr }) => mgr.leaderState.watches.get(GID),
  graceOf: mgrGrace,
  isRemoved: (_, { mgr }) => mgr.map.activeGid !== GID,
}

const gatewayOf = (context: Context, pendings: ServicePendings): Member =>
  expectDefined(new GroupDraft(context, pendings, GROUP).member('gw1'), 'the gateway')

const GATEWAY: Daemon = {
  service: 'nvmeofgw',
  createCluster: () => {
    const harness = freshGateways()
    const pendings = { nvmeofgw: harness.pending, osdmap: SERVICES.osdmap.createPending(harness.context) }
    const draft = new GroupDraft(harness.context, pendings, GROUP)
    addGateway(draft, 'gw1')
    harness.propose(draft.finish().nvmeofgw)
    harness.message(gatewayBeacon(1), gatewaySession(1))
    return harness.context
  },
  beacon: receive('nvmeofgw', gatewaySession(1), gatewayBeacon(1)),
  watchOf: (context, pendings) => gatewayOf(context, pendings).contact.watch,
  graceOf: gatewayGrace,
  isRemoved: (context, pendings) => !isAvailable(gatewayOf(context, pendings)),
}

const OSD: Daemon = {
  service: 'osdmap',
  createCluster: () => withOsdsUp(1).context,
  beacon: (context, pendings) =>
    receive('osdmap', sessionOf(0), {
      ...{
        _tag: 'MOSDBeacon',
        version: BigInt(context.services.osdmap.map.epoch),
        pgs: [],
        minLastEpochClean: 0,
      },
      ...{ reportIntervalSeconds: 1, lastPurgedSnapsScrub: { sec: 0, nsec: 0 } },
    })(context, pendings),
  watchOf: (_, { osdmap }) => osdmap.leaderState.beacons.get(0),
  graceOf: (context, { osdmap }) => osdGrace(context, osdmap.leaderState),
  isRemoved: (_, { osdmap }) => osdmap.inc.newState.has(0),
}

export const DAEMONS = { mds: MDS, mgr: MANAGER, gateway: GATEWAY, osd: OSD }
