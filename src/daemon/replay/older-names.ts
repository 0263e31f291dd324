/** Maps the names of fields and tags in recordings of versions before 0.3.0 to the current names. */

const RENAMED_FIELDS: ReadonlyMap<string, string> = new Map([
  ['able', 'strictVoters'],
  ['answeredMs', 'repliedMs'],
  ['answers', 'replies'],
  ['answersDue', 'repliesDue'],
  ['asker', 'requester'],
  ['checkedUnder', 'healthInputsKey'],
  ['demandedMs', 'leaseRequestedMs'],
  ['forgotten', 'runtimeCountersAtReset'],
  ['formerNotes', 'osdEpochsOfLastTerm'],
  ['hasTakenMonmap', 'hasAdoptedMonmap'],
  ['isAwaited', 'isProposalAwaited'],
  ['isOrdered', 'isSyncForced'],
  ['isUnanswered', 'hasProbeTimedOut'],
  ['leaseNote', 'leaseInfo'],
  ['look', 'scan'],
  ['lostAskedMs', 'lostMonProbeSentMs'],
  ['measured', 'runtimeCounters'],
  ['moves', 'addrChanges'],
  ['notes', 'leaderState'],
  ['owedAck', 'deferredAck'],
  ['packedAnswers', 'packedReplies'],
  ['pong', 'cachedPingReply'],
  ['soughtWhy', 'bootstrapReason'],
  ['toldFeatures', 'reportedFeatures'],
  ['toldMs', 'statusSentMs'],
  ['unsent', 'subscribersToUpdate'],
  ['wantedMs', 'lastReadMs'],
])

const RENAMED_TAGS: ReadonlyMap<unknown, string> = new Map([['CommandAnswer', 'CommandReply']])

/** Converts a recorded field to its current name, and a recorded `_tag` to its current value. */
export type Rename = (name: string, value: unknown) => readonly [name: string, value: unknown]

export const CURRENT_NAMES: Rename = (name, value) => [name, value]

const OLDER_NAMES: Rename = (name, value) =>
  name === '_tag' ? [name, RENAMED_TAGS.get(value) ?? value] : [RENAMED_FIELDS.get(name) ?? name, value]

export const namesOfVersion = (version: string): Rename =>
  /^0\.[0-2]\./.test(version) ? OLDER_NAMES : CURRENT_NAMES
