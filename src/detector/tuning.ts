/**
 * Every number of the failure detector and of the pre-vote's timers, with its reason. README.md defines the terms. Each group names its
 * tests, and test/unit/detector/tuning.test.ts checks the order of the thresholds. Units: milliseconds, unless a name says otherwise.
 */

// ── heartbeats ──
// Tests: test/unit/monitor/idle-heartbeat.test.ts, test/unit/detector/link.test.ts

/** The interval of heartbeats and of looks at a pending sync. Waits are counted in rounds, so that a pause of this process counts as one. */
export const ROUND_MS = 200
/** The interval of heartbeats without clients or faults: each wakeup costs an idle process more than the work that it does. */
export const IDLE_ROUND_MS = 3000
/** Rounds stay short for this many rounds after the last reason. Reads renew that reason once a second. */
export const ACTIVE_ROUNDS = 12
/** The timers of two monitors are not in step, so this many rounds may pass between two echoes on a perfect link. */
export const ECHO_ROUNDS = 2
/** A changed report is sent after this time, together with the changes that follow from it. */
export const REPORT_DELAY_MS = 2
/** Delays and outages are not counted for this long after a new monmap, while the monitors reconnect. */
export const RECONNECT_MS = 3000

// ── what is late ──
// Tests: test/unit/detector/commit.test.ts, test/large/monitor/slow/member.test.ts

/** A member is late if it adds this time to a commit. Clients notice 100 ms, and a member that adds exactly that must be found. */
export const LATE_MS = 80
/** A member is late only if it also adds this multiple of the majority's time. A sync that waits behind one other sync adds less. */
export const LATE_FACTOR = 1.5
/** A member is faulty when late commits have filled this much time. Shorter bursts are usual on shared disks. */
export const LATE_LEVEL_MS = 3500
/** A member counts as punctual up to this level. A late member is blamed only if a majority is punctual. */
export const PUNCTUAL_LEVEL_MS = LATE_LEVEL_MS / 4
/** One commit counts for at most this time, so that it takes four to make a member faulty. */
export const COMMIT_WEIGHT_MS_MAX = 1000
/**
 * Each second of late commits adds a second to a member's level. Each second in which nobody is late removes this share of a second. So
 * the level grows only if the member is late for over 20 % of the time.
 */
export const PUNCTUAL_SHARE = 0.25
/**
 * The leader announces how long an ACCEPT may take. A disk on probation must sync faster than that to return. The limit rises by at most
 * this factor per commit; otherwise one slow commit would let a slow disk pass.
 */
export const LIMIT_GROWTH = 1.25
/** TCP needs this many round trips to transfer a large value, and a distant peer may be silent for as long. */
export const ROUND_TRIPS = 5
/** Values and messages of at least `bytesMin` take noticeable time, which is assumed to be a millisecond per kilobyte. */
export const BULK = { bytesMin: 32 << 10, bytesPerMs: 1000 }

// ── delays of heartbeats, and lost segments ──
// Tests: test/unit/detector/link.test.ts, test/large/monitor/link/lasting.test.ts

/**
 * Shorter delays than `min` are ignored. Others count twice, because the next packet cuts a retransmission timeout short (RFC 8985), and
 * at most as `max`, so that a single pause is no fault. A round trip that has risen counts as `risen`, so that it must last over 3 s.
 */
export const DELAY_MS = { min: 100, max: 250, risen: 35 }
/** A link may be delayed for this share of the time, and lose this share of its segments: a loss of one or two percent stays below it. */
export const TOLERATED_SHARE = 0.025
/**
 * Levels of a link's bucket of delays. One delay leaves a link suspect for 3 s, so that none seems good by chance when the whole network
 * turns bad. So does a first outage, which may have been a series of retransmissions.
 */
export const DELAY_LEVEL_MS = { suspect: 175, afterOutage: 300, faulty: 500 }
/** The same levels for the segments that a link has lost beyond that share. */
export const EXCESS_LOSSES = { suspect: 0.5, faulty: 6 }
/** Losses are random, so a link stays suspect for this long: on an evenly lossy network, no link may seem good by chance. */
export const LOSSY_MS = 20_000

// ── load ──
// Tests: test/unit/detector/link.test.ts, test/unit/monitor/liveness/overload.test.ts

/** Each login or request of an OSD adds `eventMs` to a leaky bucket: a steady 20 per second are no overload, and 200 at once are. */
export const OVERLOAD = { eventMs: 50, levelMs: 10_000 }
/** The longest delay that load explains: Ceph's timeout. Overload also ends at most this long after its last event. */
export const SLACK_MS_MAX = 10_000
/**
 * A monitor announces `factor` times its lag as slack, because a late round shows only a part of its pauses. Longer pauses of a single
 * monitor than `slackMsMax` are a fault.
 */
export const OWN_LAG = { factor: 3, slackMsMax: 400 }
/** If the rounds of a majority are later than LATE_MS, all monitors are short of CPU time, and may pause for this multiple of the excess. */
export const COMMON_LAG_FACTOR = 20
/** A round counts as at most this late, so that a single suspension is soon forgotten. */
export const LAG_MS_MAX = 600
/** What remains of a lag or a transfer time after ROUND_MS. */
export const DECAY = 0.9

// ── a lasting shortage of CPU time ──
// Tests: test/unit/detector/starvation.test.ts, test/large/monitor/slow/cpu.test.ts

export const STARVATION = {
  /** The level at which a monitor is starved. A round adds at most `lateMsMax`, so that at first it takes four long pauses in a row. */
  levelMs: { first: 3000, relapse: 200 },
  lateMsMax: 1000,
  /** Starvation ends after this time without a late round. A shortage that lasts shows again within `relapseWindowMs`. */
  holdMs: 60_000,
  relapseWindowMs: 20_000,
  /** Probes, elections and sockets get this multiple of their timeouts: one garbage collection stops a starved monitor for seconds. */
  waitFactor: 3,
  /** So does Paxos for this long after an election, while the members run code that is not compiled yet, and work off their backlog. */
  newTermMs: 60_000,
}

// ── the monitor's own disk ──
// Tests: test/unit/detector/disk.test.ts, test/large/monitor/slow/disk.test.ts

/** A sync is slow from `slow` on, whatever the other disks do, and fast below `fast`. A sync begins between two rounds. */
export const SYNC_MS = { slow: 1000 - ROUND_MS, fast: 500 }
/** The delay after which a disk is put on probation, in multiples of monclave_silence: a single sync of a second is below it. */
export const DISK_DELAY_FACTOR = { usual: 1.4, overload: 5 }
/** A disk counts as faulty until it has been fast for this long. */
export const DISK_RECOVERY_MS = 1000
/** After this delay a disk is reported although its monitor stays in the quorum. Peers forget a report after the same time. */
export const DISK_REPORT_MS = 3000
/** A member whose last sync was slow tests its idle disk only at this interval, because a test delays the next commit. */
export const DISK_TEST_MS = 5000
/** A blamed monitor looks at this many of its syncs. If its disk is late for over a fifth of the time, several of them are late. */
export const RECENT_SYNCS = 16

// ── probation ──
// Tests: test/large/monitor/link/probation.test.ts, test/large/monitor/slow/follower.test.ts

/**
 * `lengthsMs`: for the first fault, and for each relapse; after the last, monclave_probation_max or DISK_PROBATION_MS_MAX applies.
 * `windowMs`: a fault is a relapse for so long after a fault without probation.
 * Faults that tests or heartbeats keep showing need only a short probation.
 */
export const PROBATION_RULES = {
  restarts: { lengthsMs: [0, 0, 8000, 32_000, 128_000], windowMs: 15_000 },
  outages: { lengthsMs: [0, 16_000, 64_000], windowMs: 60_000 },
  delays: { lengthsMs: [16_000, 64_000], windowMs: 0 },
  // A monitor that is left out gets few packets, so it takes long to see that a link still loses some.
  losses: { lengthsMs: [32_000, 128_000], windowMs: 0 },
  disk: { lengthsMs: [1000, 4000], windowMs: 0 },
  // Nothing shows whether this fault lasts while its monitor is left out, and each return costs two elections.
  commits: { lengthsMs: [64_000], windowMs: 0 },
}
/**
 * The length of a disk's later probations. It is about the time in which a full bucket of lateness drains, so by then the leader would
 * have forgotten the fault too. With a longer one, a disk that is slow for a few seconds of each minute would never return.
 */
export const DISK_PROBATION_MS_MAX = 16_000
/** A fault is a relapse for so long after a probation. */
export const RELAPSE_WINDOW_MS = 300_000
/** A link or member on probation is `faulty` for so long after a delay, which ends its quorum, and then `recovering`, which does not. */
export const FAULTY_MS = 4000
/** Each relapse of a flapping member that is needed multiplies its timeout by this factor: another election would not replace it. */
export const BACKOFF_FACTOR = 4

// ── the pre-vote ──
// Tests: test/large/monitor/link/partition.test.ts, test/unit/monitor/lease/failover.test.ts

/**
 * A plan is settled after a majority has supported it for this many rounds. Monitors notice a lost peer up to two rounds apart, and until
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
/** A monitor that moves its clients replies this late to their handshakes, so that another monitor replies first. */
export const HANDSHAKE_DELAY_MS = 500

// ── followers ──
// Tests: test/large/monitor/slow/follower.test.ts

export const FOLLOWER = {
  /** The pause between two batches, which ends with the next round. Each batch costs the provider three messages. */
  pauseMs: 300,
  /** The shortest wait for a reply before another member is asked. It doubles with each timeout, because a link may be slow. */
  timeoutMs: 2000,
  /** A follower is current if it is at most this far behind. That allows for syncs of 2 s, or for one timeout. */
  currentMs: 5000,
  /** The quorum keeps the values that a follower lacks until that has made no progress for `heldMs`, up to `heldFactor` × paxos_min. */
  heldMs: 60_000,
  heldFactor: 20n,
}
