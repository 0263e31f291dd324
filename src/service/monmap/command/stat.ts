/** `mon stat`. Source: ceph src/mon/MonmapMonitor.cc preprocess_command. */
import { monMapSummaryJson, printMonMapSummary } from '#ceph/map/mon-map/print.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted, streamed } from '#service/command/reply.ts'

export const monStat = serviceCommand({
  service: 'monmap',
  signature: 'mon stat',
  help: 'summarize monitor status',
  module: 'mon',
  perms: 'r',
  query: (context, _request, command) => {
    const { monmap, quorum } = context
    const leader = monmap.ranks[quorum.leader] ?? ''
    const names = quorum.ranks.map((rank) => monmap.ranks[rank] ?? '')
    return streamed(
      formatted(
        command,
        () => ({
          ...monMapSummaryJson(monmap),
          leader,
          quorum: quorum.ranks.map((rank, i) => ({ rank, name: names[i] ?? '' })),
        }),
        () => {
          return (
            `${printMonMapSummary(monmap)}, election epoch ${quorum.epoch}, ` +
            `leader ${quorum.leader} ${leader}, quorum ${quorum.ranks.join(',')} ${names.join(',')}`
          )
        },
      ),
    )
  },
})
