/**
 * Monitors and links that have stalled recently, and so have a longer timeout. They appear in MON_DISK_SLOW if a disk is the cause, and
 * else in MON_LINK_FAULT. A single stall raises no warning, because it may be an outage that is over.
 */

export interface Stall {
  readonly name: string
  /** `silence`: all peers have missed the monitor. `link`: only `peer` has. */
  readonly cause: 'disk' | 'silence' | 'link'
  readonly peer?: string
  readonly longestMs: number
  readonly isRepeated: boolean
  readonly timeoutMs: number
}

export const describeStall = ({ name, cause, peer, longestMs, timeoutMs }: Stall): string => {
  const subject = {
    disk: `the disk of mon.${name}`,
    silence: `the process or network of mon.${name}`,
    link: `the link between mon.${name} and mon.${peer}`,
  }[cause]
  return `${subject} keeps stalling, for up to ${longestMs / 1000} s; its timeout is ${timeoutMs / 1000} s`
}
