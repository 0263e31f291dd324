/** Bugs of elections, Paxos, the code that connects the two, changing monmaps and repeated requests. */
import { inFile, type MutantKind, world } from './mutant.ts'

const bootstrap = inFile('monitor/quorum/bootstrap.ts')
const probeReply = inFile('monitor/quorum/probe/probe-reply.ts')
const paxos = inFile('monitor/commit/paxos.ts')
const ping = inFile('monitor/quorum/election/ping.ts')

export const MONMAPS: MutantKind = {
  title: 'monmaps',
  checks: [
    ['test/standalone/monitor/quorum/monmap/newer-monmap.test.ts'],
    world('monmap'),
    world('move'),
    [
      'test/standalone/monitor/quorum/monmap/address-change.test.ts',
      'test/standalone/monitor/quorum/monmap/new-monitor.test.ts',
    ],
  ],
  mutants: [
    bootstrap('RankStays', 'if (rank !== state.rank) {', 'if (state.rank < 0 && rank >= 0) {'),
    bootstrap('RankNotAnnounced', "    turn.emit({ _tag: 'SetRank', rank })\n", '', 'liveness'),
    bootstrap('ElectionKeepsSize', 'Math.max(map.ranks.length, 1)', 'Math.max(turn.state.election.size, 1)'),
    probeReply(
      'OlderMonmapTaken',
      '!isNewerMonmap(turn.state, decoded.right, m.paxosLastVersion)',
      'decoded.right.epoch === monmap.epoch && Boolean(isNewerMonmap)',
    ),
    probeReply(
      'NewMonitorTakesAnyMonmap',
      '    hasAdoptedMonmap ||',
      '    (hasAdoptedMonmap && Boolean(0)) ||',
      'liveness',
    ),
    bootstrap(
      'MonmapSortedAgain',
      'if (monmap.epoch === 0) turn.update({ monmap: { ...monmap, ranks',
      'turn.update({ monmap: { ...monmap, ranks',
    ),
    bootstrap(
      'NewAddressForgotten',
      "put('mon_sync', 'temp_newer_monmap', monMapBytes(state.monmap))",
      '',
      'liveness',
    ),
    ping('ScoresKeepRanks', '...(isFirst\n', '...(isFirst || tracker.rank === rank\n', 'liveness'),
    ping(
      'ScoresOnlyFollowSize',
      'pings.ranks.join() === monmap.ranks.join()',
      'pings.ranks.length === monmap.ranks.length',
      'liveness',
    ),
    inFile('monitor/commit/refresh.ts')(
      'QuorumOutlivesMonmap',
      'if (hasNewMonmap &&',
      "if (turn.state.phase === 'leader' && hasNewMonmap &&",
    ),
    paxos('MajorityOfQuorum', 'monCount: monmap.ranks.length', 'monCount: quorum.length'),
    inFile('monitor/quorum/election/election-message.ts')(
      'VotesUnderOlderMonmap',
      'if (isNewerMonmap(',
      'if (Boolean(0) && isNewerMonmap(',
    ),
  ],
}

const last = inFile('consensus/paxos/last.ts')
const commit = inFile('consensus/paxos/commit.ts')
const collect = inFile('consensus/paxos/collect.ts')
const handler = inFile('consensus/election/handler.ts')

export const CONSENSUS: MutantKind = {
  title: 'election and Paxos',
  checks: [
    ['test/standalone/consensus/paxos/*.test*.ts', 'test/standalone/consensus/election/step.test.ts'],
    world('plain'),
    ['test/java/conformance/graph/paxos.test.cpu.ts'],
    ['test/java/conformance/graph/election.test.cpu.ts'],
  ],
  mutants: [
    commit(
      'CommitByMajority',
      'sameRanks(acceptedBy, state.term.quorum)',
      '2 * acceptedBy.length > state.term.monCount',
    ),
    commit('OldAcceptCounts', 'message.pn === acceptedPn && ', ''),
    last('UncommittedByArrival', 'message.uncommittedPn >= uncommitted.pn && ', ''),
    last(
      'UncommittedDropped',
      'uncommitted?.version === state.stored.lastCommitted + 1n',
      'uncommitted?.version === -1n',
    ),
    last('OldPromiseCounts', 'if (message.pn < acceptedPn) return', 'if (false) return'),
    collect('LastCarriesNewNumber', 'uncommittedPn: stored.accepted.pn', 'uncommittedPn: stored.acceptedPn'),
    collect(
      'UncommittedWithheld',
      'leaderLastCommitted > stored.lastCommitted',
      'leaderLastCommitted !== stored.lastCommitted',
    ),
    inFile('consensus/paxos/lease.ts')(
      'LeaseForAnotherVersion',
      'message.lastCommitted !== lastCommitted || isStaleLease',
      'false',
    ),
    inFile('consensus/paxos/lease.ts')('RepeatedLeaseCounts', ' || isStaleLease', ''),
    handler('RestartForgetsEpoch', 'initialEpoch(event.persistedEpoch)', 'initialEpoch(epoch(0))'),
    handler(
      'VotesOutliveEpoch',
      'storedEpoch: newEpoch,\n    ackedMe: OUTSIDE_QUORUM.ackedMe,',
      'storedEpoch: newEpoch,',
    ),
    handler(
      'VoterKeepsOwnVotes',
      '  leaderScores: senderScores,\n  ackedMe: OUTSIDE_QUORUM.ackedMe,\n',
      '  leaderScores: senderScores,\n',
    ),
  ],
}

const election = inFile('monitor/quorum/election/election.ts')

export const PHASES: MutantKind = {
  title: 'phases',
  checks: [['test/java/conformance/graph/quorum.test.cpu.ts']],
  mutants: [
    election(
      'TermOutlivesQuorum',
      '  leaveQuorum(turn)\n',
      "  if (turn.state.phase !== 'peon') leaveQuorum(turn)\n",
    ),
    election(
      'LoneCandidateStays',
      "election.mode === 'candidate' &&",
      'election.ackedMe.size > 1 &&',
      'liveness',
    ),
    election('ProbeTimerStays', "  turn.emit({ _tag: 'StopTimer', timer: 'probe' })\n", '', 'liveness'),
    paxos('MissedElectionIgnored', 'if (m.epoch > state.election.epoch) {', 'if (false) {', 'liveness'),
    paxos(
      'OldTermEndsQuorum',
      'if (m.epoch > state.election.epoch) {',
      'if (m.epoch !== state.election.epoch) {',
      'liveness',
    ),
    inFile('monitor/quorum/probe/decision.ts')(
      'QuorumNotJoined',
      "member: 'call',",
      "member: 'wait',",
      'liveness',
    ),
    probeReply('ProbesWaitForAll', '>= minQuorum(monmap.ranks.length)', '>= monmap.ranks.length', 'liveness'),
    bootstrap('BootstrapKeepsTerm', '  leaveQuorum(turn)\n', ''),
    inFile('monitor/order.ts')('ProposalOutlivesQuorum', '  endProposals,\n  forgetHealth', '  forgetHealth'),
  ],
}

const forward = inFile('monitor/client/request/forward.ts')
const once = inFile('monitor/client/request/once.ts')

export const REQUESTS: MutantKind = {
  title: 'requests',
  checks: [
    ['once', 'late-request', 'forward'].map(
      (name) => `test/standalone/monitor/client/request/${name}.test.ts`,
    ),
    world('plain'),
  ],
  mutants: [
    once('PendingIgnored', 'if (prepared.has(id))', 'if (prepared.has(-1n))'),
    once('AnswersForgotten', 'replies.byId.get(id)', 'replies.byId.get(-1n)'),
    forward('OldForwardHandled', ' || !quorum.ranks.some((member) => member === from)', ''),
    forward('ForwardNotRepeated', '  sendUnsent(turn, 0n)\n', '', 'liveness'),
  ],
}
