/**
 * The names of the rare branches that erase, abstain, refuse or give up. Code reports one with `Turn.reach`. A test can then demand that
 * the branch was taken, and `make sim` lists those that none of its runs has reached.
 */
export const MARKS = [
  // Erasing
  'a full sync erases the store',
  'an aborted full sync erases the store',
  'a start erases a half synced store',
  // Abstaining
  'an empty store begins to abstain',
  'abstention leaves no quorum',
  'abstention ends in a quorum',
  'abstention ends for a late founder',
  'abstention ends for a monitor outside the monmap',
  'abstention ends for a new cluster',
  // Refusing
  'a peer has other values',
  'a peer has a foreign monmap',
  'a provider refuses a cookie',
  'a provider has trimmed what a sync needs',
  'a provider lacks a cookie or a value',
  'a peer is behind the version before an interrupted sync',
  'a monitor must sync before it joins',
  'a forwarded request is of an earlier quorum',
  'a value is too large',
  'a request waits for the budget of epochs',
  // Giving up
  'a sync times out',
  'a sync gets an unusable chunk',
  'a sync loses its provider',
  'the pre-vote is suspended',
  'a removed monitor exits',
] as const

export type Mark = (typeof MARKS)[number]
