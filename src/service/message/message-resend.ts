/**
 * Lists, for every message type that a monitor receives, when the sender resends a message that has had no effect. A message that is not
 * resent on a timer must not be lost: if an election undoes its effect, the monitors must handle the message again.
 */
import type { ReceivedTag } from './message-access.ts'

/**
 * `timer`: periodically, at short intervals. `map`: with a new osdmap. `session`: in the sender's next session with a monitor, which
 * may be days away. `election`: when a new quorum has formed. `never`: the message is sent only once.
 */
type ResendTrigger = 'timer' | 'map' | 'session' | 'election' | 'never'

interface ResendRule {
  readonly when: ResendTrigger
  /** File and function in Ceph that resend the message, or that send it once. */
  readonly source: string
}

const resentOn = (when: ResendTrigger, source: string): ResendRule => ({ when, source })

const RESEND_RULES: { readonly [T in ReceivedTag]: ResendRule } = {
  MPing: resentOn('never', 'src/mon/MonClient.cc MonClient::ping_monitor'),
  MMonGetMap: resentOn('session', 'src/mon/MonClient.cc MonConnection::start'),
  MAuth: resentOn('timer', 'src/mon/MonClient.cc MonClient::_check_auth_tickets'),
  MMonSubscribe: resentOn('session', 'src/mon/MonClient.cc MonClient::_reopen_session'),
  MMonCommand: resentOn('session', 'src/mon/MonClient.cc MonClient::_resend_mon_commands'),
  MCommand: resentOn('timer', 'src/mon/MonClient.cc MonClient::_check_tell_commands'),
  MPoolOp: resentOn('session', 'src/osdc/Objecter.cc Objecter::resend_mon_ops'),
  MStatfs: resentOn('session', 'src/osdc/Objecter.cc Objecter::resend_mon_ops'),
  MGetPoolStats: resentOn('session', 'src/osdc/Objecter.cc Objecter::resend_mon_ops'),
  MMonGetVersion: resentOn('session', 'src/mon/MonClient.cc MonClient::_reopen_session'),
  // Clients and daemons of Ceph 16 subscribe to `config` instead.
  MGetConfig: resentOn('never', 'src/messages/MGetConfig.h'),
  MLog: resentOn('session', 'src/common/LogClient.cc LogClient::get_mon_log_message'),

  MOSDBoot: resentOn('session', 'src/osd/OSD.cc OSD::ms_handle_connect'),
  MOSDAlive: resentOn('session', 'src/osd/OSD.cc OSD::ms_handle_connect'),
  MOSDPGTemp: resentOn('session', 'src/osd/OSD.cc OSDService::requeue_pg_temp'),
  MOSDPGCreated: resentOn('session', 'src/osd/OSD.cc OSDService::send_pg_created'),
  MOSDPGReadyToMerge: resentOn('session', 'src/osd/OSD.cc OSDService::clear_sent_ready_to_merge'),
  MOSDFailure: resentOn('session', 'src/osd/OSD.cc OSD::requeue_failures'),
  // Only an active OSD repeats it on a timer.
  MOSDFull: resentOn('session', 'src/osd/OSD.cc OSD::_preboot'),
  MOSDBeacon: resentOn('timer', 'src/osd/OSD.cc OSD::tick_without_osd_lock'),
  MOSDMarkMeDown: resentOn('never', 'src/osd/OSD.cc OSDService::prepare_to_stop'),
  MOSDMarkMeDead: resentOn('never', 'src/osd/OSD.cc OSD::_committed_osd_maps'),
  MMonGetOSDMap: resentOn('session', 'src/osd/OSD.h OSD::rerequest_full_maps'),
  MMonGetPurgedSnaps: resentOn('session', 'src/osd/OSD.cc OSD::_preboot'),

  MMDSBeacon: resentOn('timer', 'src/mds/Beacon.cc Beacon::init'),
  MMDSLoadTargets: resentOn('timer', 'src/mds/MDSRank.cc MDSRank::update_targets'),
  MRemoveSnaps: resentOn('map', 'src/mds/MDSRank.cc MDSRankDispatcher::handle_osd_map'),
  MNVMeofGwBeacon: resentOn('timer', 'src/nvmeof/NVMeofGwMonitorClient.cc NVMeofGwMonitorClient::tick'),
  MMgrBeacon: resentOn('timer', 'src/mgr/MgrStandby.cc MgrStandby::tick'),
  MMonMgrReport: resentOn('timer', 'src/mgr/DaemonServer.cc DaemonServer::tick'),
  MMgrConfigure: resentOn('session', 'src/mgr/DaemonServer.cc DaemonServer::handle_open'),
  // The monitor resends the command, and the manager replies again.
  MMgrCommandReply: resentOn('session', 'src/mgr/MgrClient.cc MgrClient::reconnect'),
  MCommandReply: resentOn('session', 'src/mgr/MgrClient.cc MgrClient::reconnect'),

  MMonGlobalID: resentOn('timer', 'src/mon/AuthMonitor.cc AuthMonitor::tick'),
  MMonUsedPendingKeys: resentOn('timer', 'src/mon/AuthMonitor.cc AuthMonitor::tick'),
  MMonHealthChecks: resentOn('timer', 'src/mon/HealthMonitor.cc HealthMonitor::check_member_health'),
  MMonJoin: resentOn('election', 'src/mon/Monitor.cc Monitor::finish_election'),
  MMonProbe: resentOn('timer', 'src/mon/Monitor.cc Monitor::probe_timeout'),
  MMonElection: resentOn('timer', 'src/mon/ElectionLogic.cc ElectionLogic::end_election_period'),
  // A Paxos timeout causes an election, and the new quorum begins by recovering the last values.
  MMonPaxos: resentOn('election', 'src/mon/Paxos.cc Paxos::accept_timeout'),
  MMonPing: resentOn('timer', 'src/mon/Elector.cc Elector::ping_check'),
  MMonSync: resentOn('timer', 'src/mon/Monitor.cc Monitor::sync_timeout'),
  MTimeCheck2: resentOn('timer', 'src/mon/Monitor.cc Monitor::timecheck_start_round'),
  MMonScrub: resentOn('timer', 'src/mon/Monitor.cc Monitor::scrub_timeout'),
  MForward: resentOn('election', 'src/mon/Monitor.cc Monitor::resend_routed_requests'),
  // The peon resends the request, and the leader replies again.
  MRoute: resentOn('election', 'src/mon/Monitor.cc Monitor::resend_routed_requests'),
}

const resendTriggerOf = (tag: string): ResendTrigger | undefined =>
  Object.hasOwn(RESEND_RULES, tag) ? RESEND_RULES[tag as ReceivedTag].when : undefined

/** Whether a message may be lost: its sender soon sends it again, with newer content. */
export const mayBeLost = (tag: string): boolean => resendTriggerOf(tag) === 'timer'

/** Whether the sender resends an unhandled message of this type when it opens a new monitor session. */
export const isResentInNewSession = (tag: string): boolean => resendTriggerOf(tag) === 'session'
