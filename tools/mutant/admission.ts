/** Bugs that admit a monitor which has lost writes, or has another history. */
import { inFile, type MutantKind, world } from './mutant.ts'

const abstention = inFile('monitor/quorum/admission/abstention.ts')
const intact = inFile('monitor/quorum/admission/intact.ts')
const refusal = inFile('monitor/quorum/admission/refusal.ts')
const requester = inFile('monitor/commit/sync/requester.ts')

export const FORGETTING: MutantKind = {
  title: 'lost stores',
  checks: [['test/standalone/monitor/quorum/admission/*.test.ts'], world('forget')],
  mutants: [
    requester('CookieSurvives', '  keepProviders(turn, () => false)\n', ''),
    requester('PartialStoreAccepted', "!turn.state.store.has(PAXOS_PREFIX, 'last_committed')", 'Boolean(0)'),
    intact('AbstainerCounts', 'intact.length >= needed', 'needed > 0'),
    abstention('EmptyStoreVotes', "'accepted_pn') > 0n", "'accepted_pn') >= 0n"),
    abstention('AnyFounderIsLate', 'absentFoundersOf(state).includes', 'state.monmap.ranks.includes'),
    inFile('monitor/quorum/admission/marker.ts')(
      'DamagedStoreVotes',
      'return reason === undefined',
      "return reason === undefined || reason === 'damaged'",
    ),
    inFile('monitor/commit/sync/drop.ts')('EmptiedStoreVotes', "abstentionOp('syncing', untilVersion)", ''),
    abstention(
      'HistoricalMonmap',
      "store.u64('monmap', 'last_committed') < monmap.epoch",
      'monmap.epoch < 0',
    ),
    requester(
      'ChunkEndsAbstention',
      '[...chunk.filter(isMissing),',
      "[erase('mon_sync', 'abstention'), ...chunk.filter(isMissing),",
    ),
    inFile('monitor/quorum/election/election.ts')(
      'VictoryNotChecked',
      'return mustCheck &&',
      'return mustCheck && Boolean(0) &&',
    ),
    inFile('monitor/quorum/bootstrap.ts')(
      'RemovalNotSynced',
      'turn.write([], { durable: true })',
      'turn.write([], { durable: false })',
      'liveness',
    ),
    intact('MonmapWithoutLog', ' && names.some(hasMonmap)', ''),
    intact('NumberReused', '!admission.isAbstainingMember ||', 'admission.peers.size >= 0 ||'),
  ],
}

export const HISTORIES: MutantKind = {
  title: 'histories',
  checks: [['test/standalone/monitor/quorum/admission/history.test.ts'], world('fork')],
  mutants: [
    refusal('HistoryIgnored', 'compareHistories(own, peer)', 'compareHistories(own, own)'),
    refusal('CloneFollowed', 'if (!isMember && isAhead', 'if (Boolean(0) && isAhead'),
    intact('VotersNotCompared', 'compareHistories(info, other)', 'compareHistories(info, info)'),
    inFile('monitor/quorum/probe/probe.ts')(
      'CloneProbesOriginals',
      '...withoutAbandoned(turn, hosts)',
      '...hosts',
    ),
    inFile('monitor/quorum/probe/probe-message.ts')(
      'RefusedMonitorProvides',
      '  if (isOutvoted(turn)) return\n',
      '',
    ),
  ],
}

const injection = inFile('monitor/quorum/monmap/injected-monmap.ts')

export const INJECTIONS: MutantKind = {
  title: 'injected monmaps',
  checks: [['test/standalone/monitor/quorum/admission/injection.test.ts'], world('procedures')],
  mutants: [
    injection('InjectedNotStored', 'if (monmap.epoch === 0 ||', 'if (monmap.epoch >= 0 ||'),
    injection('InjectedNotCommitted', '  isInjected(store, monmap.epoch)\n', '  isInjected(store, -1)\n'),
    inFile('monitor/quorum/monmap/peer-monmap.ts')(
      'OnlyEpochsCompared',
      'if (monmap.epoch === 0 ||',
      'if (monmap.epoch >= 0 ||',
      'liveness',
    ),
    refusal(
      'RemovalRefused',
      'history.injectedEpoch ?? 0) > monmap.epoch',
      'history.restoredEpoch ?? 0) > monmap.epoch',
    ),
    refusal(
      'NewQuorumIgnoresRemoval',
      'isRecent(config.startedMs, steadyMs, config.options)',
      'isRecent(-Infinity, steadyMs, config.options)',
    ),
    intact('AddedMonitorsAwaited', 'demands.length > 0 ?', 'demands.length < 0 ?', 'liveness'),
    inFile('monitor/quorum/probe/probe-reply.ts')(
      'InitialMonmapKept',
      'paxos.stored.lastCommitted > 0n && services',
      'paxos.stored.lastCommitted >= 0n && services',
      'liveness',
    ),
  ],
}
