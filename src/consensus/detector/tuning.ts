/**
 * Every number of the failure detector and of the pre-vote's timers, with its reason. README.md defines the terms. Each group names its
 * tests. Units: milliseconds, unless a name says otherwise.
 */

// ── heartbeats ──
// Tests: test/standalone/monitor/detection/idle-heartbeat.test.ts, test/standalone/consensus/detector/link.test.ts

/** The interval of heartbeats and of checks of a pending fsync. Waits count rounds, so that a pause of this process counts as one. */
export const ROUND_MS = 200
/** The interval of heartbeats without clients or faults: each wakeup costs an idle process more than the work that it does. */
export const IDLE_ROUND_MS = 3000
/** Rounds stay short for this many rounds after the last reason. Reads renew that reason once a second. */
export const ACTIVE_ROUNDS = 12
/** The timers of two monitors need not be in step, so two rounds may pass between two echoes on a perfect link. */
export const ECHO_MS = 2 * ROUND_MS
/** A stall begins when an echo is due, which is a round after the last one, less the time that this took to arrive. */
export const ECHO_DUE_MS = ROUND_MS - 20
/** A peon's round begins with its leader's heartbeat, which saves wakeups. It waits this much longer than a round for that. */
export const LEADER_WAIT_MS = { active: 40, idle: ECHO_MS }
/** A changed report is sent after this time, together with the changes that follow from it. */
export const REPORT_DELAY_MS = 2
/** Stalls are not counted for this long after a new monmap, while the monitors reconnect. */
export const RECONNECT_MS = 3000

// ── late members, which health names ──
// Tests: test/standalone/consensus/detector/commit.test.ts, test/standalone/monitor/detection/slow/member.test.cpu.ts

/** A member is late if it adds this time to a commit. Clients notice 100 ms, and a member that adds exactly that must be found. */
export const LATE_MS = 80
/** A member is late only if it also adds this multiple of the majority's time. An fsync that waits behind one other fsync adds less. */
export const LATE_FACTOR = 1.5
/** A member is named when late commits have filled this much time. Shorter bursts are usual on shared disks. */
export const LATE_LEVEL_MS = 3500
/** One commit counts for at most this time, so that it takes four to name a member. */
export const COMMIT_WEIGHT_MS_MAX = 1000
/**
 * Each second of late commits adds a second to a member's level, and each other second removes this share of a second. So the level grows
 * only if the member is late for over 20 % of the time.
 */
export const PUNCTUAL_SHARE = 0.25
/** The weight of the newest value in a moving average. */
export const SMOOTHING = 0.25
/** A late member is no longer named after this time without a commit, because nothing shows whether it is still late. */
export const DELAY_EXPIRY_MS = 60_000
/** TCP needs this many round trips to transfer a large value, and a distant peer may be silent for as long. */
export const ROUND_TRIPS = 5
/** Values and messages of at least `bytesMin` take noticeable time, which is assumed to be a millisecond per kilobyte. */
export const BULK = { bytesMin: 32 << 10, bytesPerMs: 1000 }

// ── the pace ──
// Tests: test/standalone/consensus/detector/pace.test.ts, test/standalone/monitor/detection/overload.test.ts, test/standalone/monitor/detection/slow/cpu.test.cpu.ts

/** Each login or request of an OSD adds `eventMs` to a leaky bucket: a steady 20 per second are no overload, and 200 at once are. */
export const OVERLOAD = { eventMs: 50, levelMs: 10_000 }
/** The longest delay that load explains: Ceph's timeout. Overload also ends at most this long after its last event. */
export const SLACK_MS_MAX = 10_000
/** If the rounds of a majority are later than `minMs`, all monitors are short of CPU time, and may pause for a multiple of the excess. */
export const COMMON_LAG = { minMs: 60, factor: 20 }
/** A round counts as at most this late, so that a single suspension is soon forgotten. */
export const LAG_MS_MAX = 600
/** What remains of a lag or a transfer time after ROUND_MS. */
export const DECAY = 0.9
export const STARVATION = {
  /** The level at which a monitor is starved. A round adds at most `lateMsMax`, so that at first it takes four long pauses in a row. */
  levelMs: { first: 3000, relapse: 200 },
  lateMsMax: 1000,
  /** Starvation ends after this time without a late round. A shortage that lasts shows again within `relapseWindowMs`. */
  holdMs: 60_000,
  relapseWindowMs: 20_000,
  /** Probes, pings and sockets get this multiple of their timeouts: one garbage collection stops a starved monitor for seconds. */
  waitFactor: 3,
}

// ── stalls ──
// Tests: test/standalone/consensus/detector/stall.test.ts, test/standalone/monitor/detection/link/stall.test.cpu.ts

export const STALL = {
  /** A timeout is this multiple of the longest recent stall, so that stalls of a similar length cost no further election. */
  factor: 2,
  /** Lengths are rounded to this, because each new figure in health needs a commit. */
  precisionMs: 100,
}

// ── the pre-vote ──
// Tests: test/standalone/monitor/detection/link/partition.test.ts, test/standalone/monitor/lease/failover.test.ts

/**
 * A plan is settled after a majority has supported it for this many rounds. Monitors notice an unresponsive peer up to two rounds apart, and until
 * then the last to notice offers a plan in which the others are barred.
 */
export const SETTLE_ROUNDS = { usual: 2, withBarred: 3 }
/** A plan that leads to no quorum is suspended for at least `min`, Ceph's timeout plus two elections, and `max` if Ceph's rules do better. */
export const SUSPENSION_MS = { min: 20_000, max: 3_600_000 }
/** How long a candidate with a majority still waits when all other monitors are down or left out: long enough for a vote in transit. */
export const VOTE_WAIT_MS = 50
/** Clients are moved after so many rounds: links come up one by one when a monitor returns, and a failover takes up to 1.6 s. */
export const MOVE_CLIENTS_ROUNDS = { withdrawn: 2, withoutQuorum: 8 }
/** Clients are moved again at these intervals; less often if there may be no quorum to move to. */
export const MOVE_CLIENTS_MS = { leftOut: 1000, other: 4000 }
/**
 * A monitor that moves its clients replies to their handshakes `minMs` later than its most distant peer could, so that a member replies
 * first. A handshake takes `roundTrips`. After 3 s, the default of `mon_client_hunt_interval`, `ceph tell` would start again.
 */
export const HANDSHAKE_DELAY = { minMs: 500, roundTrips: 5, maxMs: 2500 }
