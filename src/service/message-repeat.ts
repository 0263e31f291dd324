/**
 * Lists, for every message type that a monitor receives, when the sender resends a message that has had no effect. A message that is not
 * resent on a timer must not be lost: if an election undoes its effect, the monitors must handle the message again.
 */
import type { ReceivedTag } from './message-access.ts'

/**
 * `timer`: periodically, at short intervals. `map`: with a new osdmap. `session`: in the sender's next session with a monitor, which
 * may be days away. `election`: when a new quorum has formed. `never`: the message is sent only once.
 */
type Repeat = 'timer' | 'map' | 'session' | 'election' | 'never'

interface Repetition {
  readonly when: Repeat
  /** File and function in Ceph that resend the message, or that send it once. */
  readonly source: string
}

const on = (when: Repeat, source: string): Repetition => ({ when, source })

const REPETITIONS: { readonly [T in ReceivedTag]: Repetition } = {
  MPing: on('never', 'src/mon/MonClient.cc MonClient::ping_monitor'),
  MMonGetMap: on('session', 'src/mon/MonClient.cc MonConnection::start'),
  MAuth: on('timer', 'src/mon/MonClient.cc MonClient::_check_auth_tickets'),
  MMonSubscribe: on('session', 'src/mon/MonClient.cc MonClient::_reopen_session'),
  MMonCommand: on('session', 'src/mon/MonClient.cc MonClient::_resend_mon_commands'),
  MCommand: on('timer', 'src/mon/MonClient.cc MonClient::_check_tell_commands'),
  MPoolOp: on('session', 'src/osdc/Objecter.cc Objecter::resend_mon_ops'),
  MStatfs: on('session', 'src/osdc/Objecter.cc Objecter::resend_mon_ops'),
  MGetPoolStats: on('session', 'src/osdc/Objecter.cc Objecter::resend_mon_ops'),
  MMonGetVersion: on('session', 'src/mon/MonClient.cc MonClient::_reopen_session'),
  // Clients and daemons of Ceph 16 subscribe to `config` instead.
  MGetConfig: on('never', 'src/messages/MGetConfig.h'),
  MLog: on('session', 'src/common/LogClient.cc LogClient::get_mon_log_message'),

  MOSDBoot: on('session', 'src/osd/OSD.cc OSD::ms_handle_connect'),
  MOSDAlive: on('session', 'src/osd/OSD.cc OSD::ms_handle_connect'),
  MOSDPGTemp: on('session', 'src/osd/OSD.cc OSDService::requeue_pg_temp'),
  MOSDPGCreated: on('session', 'src/osd/OSD.cc OSDService::send_pg_created'),
  MOSDPGReadyToMerge: on('session', 'src/osd/OSD.cc OSDService::clear_sent_ready_to_merge'),
  MOSDFailure: on('session', 'src/osd/OSD.cc OSD::requeue_failures'),
  MOSDFull: on('timer', 'src/osd/OSD.cc OSD::tick_without_osd_lock'),
  MOSDBeacon: on('timer', 'src/osd/OSD.cc OSD::tick_without_osd_lock'),
  MOSDMarkMeDown: on('never', 'src/osd/OSD.cc OSDService::prepare_to_stop'),
  MOSDMarkMeDead: on('never', 'src/osd/OSD.cc OSD::_committed_osd_maps'),
  MMonGetOSDMap: on('session', 'src/osd/OSD.h OSD::rerequest_full_maps'),
  MMonGetPurgedSnaps: on('session', 'src/osd/OSD.cc OSD::_preboot'),

  MMDSBeacon: on('timer', 'src/mds/Beacon.cc Beacon::init'),
  MMDSLoadTargets: on('timer', 'src/mds/MDSRank.cc MDSRank::update_targets'),
  MRemoveSnaps: on('map', 'src/mds/MDSRank.cc MDSRankDispatcher::handle_osd_map'),
  MMgrBeacon: on('timer', 'src/mgr/MgrStandby.cc MgrStandby::tick'),
  MMonMgrReport: on('timer', 'src/mgr/DaemonServer.cc DaemonServer::tick'),
  MMgrConfigure: on('session', 'src/mgr/DaemonServer.cc DaemonServer::handle_open'),
  // The monitor resends the command, and the manager replies again.
  MMgrCommandReply: on('session', 'src/mgr/MgrClient.cc MgrClient::reconnect'),
  MCommandReply: on('session', 'src/mgr/MgrClient.cc MgrClient::reconnect'),

  MMonGlobalID: on('timer', 'src/mon/AuthMonitor.cc AuthMonitor::tick'),
  MMonUsedPendingKeys: on('timer', 'src/mon/AuthMonitor.cc AuthMonitor::tick'),
  MMonHealthChecks: on('timer', 'src/mon/HealthMonitor.cc HealthMonitor::check_member_health'),
  MMonJoin: on('election', 'src/mon/Monitor.cc Monitor::finish_election'),
  MMonProbe: on('timer', 'src/mon/Monitor.cc Monitor::probe_timeout'),
  MMonElection: on('timer', 'src/mon/ElectionLogic.cc ElectionLogic::end_election_period'),
  // A Paxos timeout causes an election, and the new quorum begins by recovering the last values.
  MMonPaxos: on('election', 'src/mon/Paxos.cc Paxos::accept_timeout'),
  MMonPing: on('timer', 'src/mon/Elector.cc Elector::ping_check'),
  MMonSync: on('timer', 'src/mon/Monitor.cc Monitor::sync_timeout'),
  MTimeCheck2: on('timer', 'src/mon/Monitor.cc Monitor::timecheck_start_round'),
  MMonScrub: on('timer', 'src/mon/Monitor.cc Monitor::scrub_timeout'),
  MForward: on('election', 'src/mon/Monitor.cc Monitor::resend_routed_requests'),
  // The peon resends the request, and the leader replies again.
  MRoute: on('election', 'src/mon/Monitor.cc Monitor::resend_routed_requests'),
}

const repeatOf = (tag: string): Repeat | undefined =>
  Object.hasOwn(REPETITIONS, tag) ? REPETITIONS[tag as ReceivedTag].when : undefined

/** Whether a message may be lost: its sender soon sends it again, with newer content. */
export const mayBeLost = (tag: string): boolean => repeatOf(tag) === 'timer'

/** Whether the sender of a message that has had no effect sends it again when it connects to another monitor. */
export const isRepeatedInNewSession = (tag: string): boolean => repeatOf(tag) === 'session'
