/**
 * Writes the cluster log's files; the path may differ per channel. Lines are buffered for BATCH_DELAY_MS and written together, in order,
 * since each command produces several lines. If a file cannot be written, only the lines for that file are lost.
 *
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::update_from_paxos.
 */
import { oneLine } from '#base/text.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import type { LogLevel } from '#service/contract.ts'
import { channelSetting, isLevelWritten } from '#service/log/channel-setting.ts'
import { LineWriter, type Output } from './line-writer.ts'
import { LINE_CHARS_MAX } from './logger.ts'
import { appendTo } from './outputs.ts'

const BATCH_DELAY_MS = 100
// The log may show who did what, so only the daemon's user can read it.
const MODE = 0o600

const FILE_OUTPUT: Output = { write: (bytes, path) => appendTo(path, MODE, bytes), gatherMs: BATCH_DELAY_MS }

interface ClusterLogLine {
  readonly channel: string
  readonly level: LogLevel
  readonly line: string
}

export class ClusterLogFile {
  private readonly options: () => OptionsView
  private readonly reportError: (text: string) => void
  private current: { readonly paths: string; readonly writer: LineWriter } | undefined

  constructor(options: () => OptionsView, reportError: (text: string) => void) {
    this.options = options
    this.reportError = reportError
  }

  /**
   * Queues one line for its channel's file, unless the options exclude the line. It is truncated and escaped as in the monitor's own log.
   */
  write({ channel, level, line }: ClusterLogLine): void {
    const options = this.options()
    const paths = options.string('mon_cluster_log_file')
    const path = channelSetting(options, 'mon_cluster_log_file', channel)
    const minLevel = channelSetting(options, 'mon_cluster_log_file_level', channel)
    if (path === '' || !options.bool('mon_cluster_log_to_file') || !isLevelWritten(level, minLevel)) return
    if (this.current?.paths !== paths) {
      // New paths get a new writer, as the previous writer may be blocked.
      void this.close()
      this.current = { paths, writer: new LineWriter(FILE_OUTPUT, this.reportError) }
    }
    this.current.writer.write(path, `${oneLine(line, LINE_CHARS_MAX)}\n`)
  }

  /** Resolves when all queued lines have been written or reported as lost. */
  async close(): Promise<void> {
    await this.current?.writer.end()
  }
}
