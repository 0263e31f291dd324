/** The corruptions of sweep.test.ts that TLC accepts, and why. */
export const EXPLANATIONS: readonly (readonly [corruptions: RegExp, why: string])[] = [
  [
    /^(effect|election|paxos): (n|steps|asked|received\.\w+)$|^Checkpoint: gap$/,
    'These order the lines and show gaps. TLC gets the lines in order, and ties effects to steps by their content.',
  ],
  [/^effect: (time|wall)\.|: clock$/, 'Times matter only for a read that may be stale.'],
  [
    /^(Checkpoint|Start|Request \w+|Reply \w+|election (Checkpoint|Restart)|paxos Checkpoint): removed$/,
    'The rest is a valid trace with less evidence. The reader finds a missing line by the numbers `n`.',
  ],
  [
    /^Send (PROPOSE|ACK|VICTORY|COLLECT|LAST|BEGIN): removed$/,
    'The receiver is compared with the step that asks for the message. Only an ACCEPT also needs its Send.',
  ],
  [
    /^(election (EpochPersisted|ReceivePropose)|paxos HandleLeaseAck): removed$/,
    'This step has changed nothing in the specification, in which a message may be lost.',
  ],
  [
    /^(Request|Reply) \w+: (id|isWrite|service)$/,
    'The trace begins late, so the request of a reply, and its commit, may precede it.',
  ],
  [/^Reply read: result$/, 'A read may fail at any time: the services are not specified.'],
  [/^Reply write: version$/, 'It is only a lower bound for later reads, and none contradicts it.'],
  [/^(Start|Checkpoint): (values\.0\.)?versions\./, 'They are only an upper bound for reads.'],
  [
    /^Start: (numbers\.(lastCommitted|acceptedPn|pendingPn)|values\.(length|0\.value|1\.version))$/,
    'After a gap, a store may have more than was fsynced. Paxos is compared with the checkpoint that follows.',
  ],
  [/^(Start|Checkpoint): abstains$|^election \w+: store\.abstention$/, 'A monitor may abstain without need.'],
  [
    /: store\.monmapEpoch$|^paxos Checkpoint: store\./,
    'It matters only in a quorum with a member that abstains.',
  ],
  [
    /^(election \w+|paxos (Checkpoint|StoreReplaced)): monmap\./,
    'Monmaps are compared when a term begins. Elsewhere they name peers, and messages of untraced ones are assumed.',
  ],
  [
    /: (before|after|args)\.(rank|size|monCount)$/,
    'TLC takes these from the monmap. Only the replay by the handlers reads the copies.',
  ],
  [
    /^election: \w+\.persisted$|^election EpochPersisted: args\.epoch$/,
    'This is what the monitor believes of its disk. Its messages are judged by the lines Write and Sync.',
  ],
  [/: args\.hasEverJoined$/, 'It is an input, with either value of which this step is the same.'],
  [/: args\.values\.1\.0$/, 'A message of MonPaxos has only the version of its first value.'],
  [
    /: out\.write\.keys\.(pending_v|last_pn)$/,
    'Effects do not record these keys. TLC sees them in the state after a restart without a gap.',
  ],
]
