/**
 * Maps former names of fields and tags, which older recordings contain, to the current names. A former name in these tables must not be
 * reused for anything that is recorded.
 */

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
  ['unpacking', 'unpackingVoters'],
  ['unsent', 'subscribersToUpdate'],
  ['wantedMs', 'lastReadMs'],
])

const RENAMED_TAGS: ReadonlyMap<unknown, string> = new Map([['CommandAnswer', 'CommandReply']])

/** Converts a recorded field to its current name, and a recorded `_tag` to its current value. */
export const migrateField = (name: string, value: unknown): readonly [name: string, value: unknown] =>
  name === '_tag' ? [name, RENAMED_TAGS.get(value) ?? value] : [RENAMED_FIELDS.get(name) ?? name, value]
