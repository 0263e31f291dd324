/** Each model of MonLease that must fail as a change of the code, and a few more. The simulation comes first: it must find them. */
import { inFile, type MutantKind, world } from './mutant.ts'

const lease = inFile('monitor/lease/lease.ts')
const rule = inFile('monitor/lease/rule.ts')
const reader = inFile('monitor/lease/reader.ts')
const voteWait = inFile('monitor/quorum/election/vote-wait.ts')

export const LEASES: MutantKind = {
  title: 'leases',
  checks: [
    world('lease'),
    world('mixed'),
    world('overlap'),
    ['test/standalone/monitor/lease/failover.test.ts', 'test/standalone/monitor/lease/stale-lease.test.ts'],
    ['test/java/conformance/graph/lease.test.cpu.ts'],
  ],
  mutants: [
    lease('AnyAckCounts', 'last === undefined || number !== last.number ||', 'last === undefined ||'),
    inFile('monitor/commit/paxos.ts')(
      'AckAfterLeaving',
      '  if (m.epoch !== state.election.epoch ||',
      `  if (m.epoch < state.election.epoch && m.op === PAXOS_OP.LEASE) turn.send(connection, { ...m, op: PAXOS_OP.LEASE_ACK })
  if (m.epoch !== state.election.epoch ||`,
    ),
    lease(
      'LeaseWithoutAcks',
      'sent, ackedBy: new Map(),',
      'sent, readUntilMs: turn.bootMs + length, ackedBy: new Map(),',
    ),
    lease('LeaseFromAck', 'provenUntilMs(lease)', 'turn.bootMs + last.lengthMs'),
    lease('LeaseFromReceipt', 'grantedUntilMs(lease, info)', 'turn.bootMs + info.leftMs'),
    lease('AnswersAgain', 'info.number <= (lease.sent.at(-1)?.number ?? 0)', 'false'),
    lease(
      'FullLength',
      'lastAckedNumber: number,\n      leftMs,',
      'lastAckedNumber: number, leftMs: leaseLengthMs(turn.state.config.options),',
    ),
    rule('GrantFromLastAck', 'sent.find(({ number }) => number === lastAckedNumber)', 'sent.at(-1)'),
    lease('OneAckProves', '2 * (lease.ackedBy.size + 1) > monmap.ranks.length', 'lease.ackedBy.size > 0'),
    lease('AcksAreKept', 'sent, ackedBy: new Map(),', 'sent, ackedBy: new Map([...lease.ackedBy].slice(1)),'),
    lease(
      'LeaseNeverEnds',
      'return turn.bootMs < readUntilMs ? 0 : Infinity',
      'return readUntilMs > 0 ? 0 : Infinity',
    ),
    inFile('consensus/paxos/begin.ts')('AcceptedReads', '      leaseExpireMs: 0,\n', ''),
    inFile('consensus/paxos/readable.ts')(
      'ReadsWhileOfferedAgain',
      "    case 'electing':\n    case 'leader.recovering':\n    case 'leader.updating-previous':\n",
      "    case 'leader.updating-previous':\n      return now === 0\n    case 'electing':\n    case 'leader.recovering':\n",
    ),
    reader('NoWait', 'if (ms <= 0) return false', 'if (ms <= Infinity) return false'),
    reader(
      'OnlyLeaderWaits',
      '  hold(turn, ({ accepts, written })',
      '  false && hold(turn, ({ accepts, written })',
    ),
    reader('OnlyPeonsWait', '=> hold(turn, ({ accepts })', '=> false && hold(turn, ({ accepts })'),
    reader('WaitsForFirstReader', 'Math.max(0, ...expiryTimesMs)', '(expiryTimesMs[0] ?? 0)'),
    lease('OwnLeaseForgotten', 'ackedBy: new Map(), readers, ', 'ackedBy: new Map(), '),
    lease('AckForgotten', 'info), sent, readers }', 'info), sent }'),
    lease(
      'WaitsOwnLength',
      'withReaders(turn, info.lengthMs)',
      'withReaders(turn, leaseLengthMs(turn.state.config.options))',
    ),
    lease('ShorterLeaseShortensWait', 'Math.max(untilMs, lease.readers.get(name) ?? 0)', 'untilMs'),
    lease('ElectionEndsLeases', 'untilMs > turn.awakeMs', 'untilMs < 0'),
    inFile('monitor/detection/heartbeat/receive.ts')(
      'ResetEndsLease',
      '  updateLink(turn, rank, afterRefusal(',
      '  turn.update({ lease: { ...state.lease, readers: new Map() } } as object)\n  updateLink(turn, rank, afterRefusal(',
    ),
    lease('RestartForgets', 'strictEpochOf(state) > 0n ?', 'strictEpochOf(state) < 0n ?'),
    lease('ElectionForgetsRestart', '      unknownReadersUntilMs,\n', ''),
    lease(
      'LengthNotStored',
      'waitMs(LEASE_MS_MAX, driftOf(turn))',
      'waitMs(leaseLengthMs(turn.state.config.options), driftOf(turn))',
    ),
    rule('WaitIgnoresDrift', '(lengthMs * (1 + drift)) / (1 - drift)', 'lengthMs'),
    rule('OnlyOwnClockDrifts', '(lengthMs * (1 + drift)) / (1 - drift)', 'lengthMs * (1 + drift)'),
    lease('SleepIsNotCounted', 'turn.bootMs', 'turn.awakeMs'),
    lease('OldAcksCount', 'member === rank || lease.strictVoters.get(member) === outcome.epoch - 1', 'true'),
    lease(
      'MixedIsShort',
      "lease.rule === 'ceph' ? turn.awakeMs + CEPH_LEASE_WAIT_MS",
      "lease.rule === 'ceph' ? turn.awakeMs",
    ),
    voteWait('MixedIsFast', 'if (areStrict && ms', 'if ((areStrict || true) && ms'),
    lease('DesertedLeaderReads', 'hasLostMajority(turn) ? Infinity : turn.now', 'turn.now'),
    lease('UpgradeForgets', 'mayHaveUsedCephLeases(state) ?', 'false ?'),
    lease(
      'VoteHidesCaution',
      'leaseInfoBytes({ ...EMPTY_LEASE_INFO, cautionMs: cautionMs(turn) })',
      'leaseInfoBytes(EMPTY_LEASE_INFO)',
    ),
  ],
}
