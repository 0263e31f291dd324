/** What the messenger needs to know of the quorum, to work in shifts with the other monitors. */
import type { MonitorState } from '../monitor/state.ts'
import type { Post } from '../net/shifts.ts'

export const postOf = ({ quorum: { ranks }, rank, monmap }: MonitorState): Post => ({
  index: ranks.findIndex((member) => member === rank),
  members: ranks.length,
  absent: monmap.ranks.length - ranks.length,
})
