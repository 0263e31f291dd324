/** Members of the quorum that delay its commits. They appear in MON_DISK_SLOW if their disk is the cause, and else in MON_LINK_FAULT. */

/** See `Delay` in consensus/detector/commit.ts. */
export interface LateMember {
  readonly name: string
  readonly cause: 'disk' | 'process' | 'link' | 'unknown'
  readonly addedMs: number
}

const CAUSES: Readonly<Record<LateMember['cause'], string>> = {
  disk: 'its fsyncs are slow',
  process: 'its process keeps pausing, as for lack of CPU time',
  link: 'its link to the leader delays messages, as by packet loss or congestion',
  unknown: 'its version does not report the cause',
}

export const describeLateMember = ({ name, cause, addedMs }: LateMember): string =>
  `mon.${name} adds about ${addedMs} ms to each commit: ${CAUSES[cause]}`
