/** Formats times, sizes and roles. */
import type { MonitorView, View } from '../page-data.ts'

/** A line may break only between the date and the time. */
export const timeOf = (ms: number): string => {
  const date = new Date(ms)
  const day = date.toLocaleDateString([], { month: 'short', day: 'numeric' }).replaceAll(' ', '\u00a0')
  return `${day} ${date.toLocaleTimeString([], { hourCycle: 'h23' })}`
}

export const duration = (ms: number | null | undefined): string => {
  if (ms === null || ms === undefined) return '–'
  if (ms < 10) return `${ms.toFixed(1)} ms`
  if (ms < 1000) return `${Math.round(ms)} ms`
  if (ms < 120_000) return `${(ms / 1000).toFixed(1)} s`
  if (ms < 600_000) return `${Math.floor(ms / 60_000)} min ${Math.floor(ms / 1000) % 60} s`
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`
  return ms < 172_800_000 ? `${Math.floor(ms / 3_600_000)} h` : `${Math.floor(ms / 86_400_000)} days`
}

export const size = (bytes: number): string =>
  bytes < 1024 ? `${bytes} B` : `${(bytes / 1024).toFixed(1)} KiB`

export const roleWords = ({ role, isAway, phase }: MonitorView): string => {
  if (isAway) return role === 'outside' ? 'does not reply' : `${role}, does not reply`
  if (role !== 'outside') return role
  // A monitor may not know yet that its quorum has ended.
  return ['', 'leader', 'peon'].includes(phase) ? 'out of quorum' : `out of quorum, ${phase}`
}

export const headline = ({ quorum, monitors, self }: View): string => {
  const memberCount = monitors.filter(({ role }) => role !== 'outside').length
  return quorum.leader === null
    ? `No quorum: mon.${self.name} knows no leader`
    : `mon.${quorum.leader} leads, ${memberCount} of ${monitors.length} in quorum`
}
