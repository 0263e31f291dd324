/**
 * Writes the cluster log's lines to the configured outputs: files, stderr (where each line begins with its channel), syslog,
 * journald and Graylog. Most options may differ per channel.
 *
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::update_from_paxos, src/common/LogClient.cc LogChannel::do_log,
 *         src/common/LogEntry.cc LogEntry::log_to_syslog, Graylog.cc, Journald.cc.
 * Differs (output): with mon_cluster_log_to_stderr each line is written once, and lines of level `sec` pass every mon_cluster_log_level.
 * Ceph 20.2.4 writes each line twice, and ranks `sec` below `warn`.
 */
import { oneLine } from '#base/text.ts'
import { addrvecJson } from '#ceph/codec/type/entity-addr-json.ts'
import { entityTypeName, printEntityName, printEntityNumber } from '#ceph/codec/type/entity-name.ts'
import type { LogEntry } from '#ceph/codec/type/log-entry.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import type { MonitorEffect } from '#monitor/core/effect.ts'
import type { LogLevel } from '#service/contract.ts'
import { channelSetting, FACILITIES, isLevelWritten, SEVERITY } from '#service/log/channel-setting.ts'
import { LEVEL_NAMES } from '#service/log/level.ts'
import { printLogEntry } from '#service/log/print.ts'
import { ClusterLogFile } from './cluster-log-file.ts'
import type { LogPosition } from './log-position.ts'
import { LINE_CHARS_MAX, type Logger } from './logger.ts'
import { Receivers, type SOCKET_PATHS } from './receivers.ts'

/** The facility for an unknown name. */
const USER_FACILITY = 1

const facilityOf = (name: string): number => {
  const number = FACILITIES.indexOf(name.toLowerCase())
  return number < 0 ? USER_FACILITY : number
}

interface Line {
  readonly entry: LogEntry
  readonly channel: string
  readonly level: LogLevel
}

export class ClusterLog {
  private readonly options: () => OptionsView
  private readonly toStderr: Logger['toStderr']
  private readonly file: ClusterLogFile
  private readonly receivers: Receivers
  private readonly position: LogPosition | undefined

  constructor(
    options: () => OptionsView,
    { error, toStderr }: Pick<Logger, 'error' | 'toStderr'>,
    position?: LogPosition,
    socketPaths?: typeof SOCKET_PATHS,
  ) {
    this.position = position
    this.options = options
    this.toStderr = toStderr
    this.file = new ClusterLogFile(options, error)
    this.receivers = new Receivers(error, socketPaths)
  }

  /** Runs a cluster log effect. `version` is the last version of the log that the monitor has read. */
  run(
    { _tag, entry }: Extract<MonitorEffect, { _tag: 'WriteClusterLog' | 'ClusterLogSent' }>,
    version: bigint,
  ): void {
    if (_tag === 'ClusterLogSent') this.writeToClogOutputs(entry)
    else if (this.position?.admit(entry, version) !== false) this.write(entry)
  }

  /** Writes a line that the quorum has committed. */
  write(entry: LogEntry): void {
    const line = toLine(entry)
    const { channel, level } = line
    if (!isLevelWritten(level, this.channelOption('mon_cluster_log_level', line))) return
    const text = oneLine(printLogEntry(entry), LINE_CHARS_MAX)
    if (this.options().bool('mon_cluster_log_to_stderr')) this.toStderr(`${channel} ${text}\n`)
    this.file.write({ channel, level, line: text })
    this.sendToSyslog('mon_cluster_log', line)
    this.sendToJournal(line)
    this.sendToGraylog('mon_cluster_log', line, 'mon')
  }

  /** Writes one of this monitor's own lines to the `clog_to_*` outputs, without waiting for the quorum to commit it. */
  writeToClogOutputs(entry: LogEntry): void {
    const line = toLine(entry)
    this.sendToSyslog('clog', line)
    this.sendToGraylog('clog', line, 'clog')
  }

  async close(): Promise<void> {
    await Promise.all([this.file.close(), this.receivers.close()])
    await this.position?.close()
  }

  private channelOption(name: string, { channel }: Line): string {
    return channelSetting(this.options(), name, channel)
  }

  private isOn(name: string, line: Line): boolean {
    return /^(?:true|1)$/i.test(this.channelOption(name, line))
  }

  private sendToSyslog(optionPrefix: string, line: Line): void {
    const { entry, level } = line
    if (!this.isOn(`${optionPrefix}_to_syslog`, line)) return
    if (!isLevelWritten(level, this.channelOption(`${optionPrefix}_to_syslog_level`, line))) return
    const facility = facilityOf(this.channelOption(`${optionPrefix}_to_syslog_facility`, line))
    const who = `${printEntityName(entry.name)} ${printEntityNumber(entry.rank)} ${entry.seq}`
    this.receivers.syslog((facility << 3) | SEVERITY[level], `${who} : ${messageOf(entry)}`)
  }

  private sendToJournal(line: Line): void {
    const { entry, channel, level } = line
    if (!this.isOn('mon_cluster_log_to_journald', line)) return
    this.receivers.journal(SEVERITY[level], {
      TIMESTAMP: BigInt(entry.stamp.sec) * 1_000_000_000n + BigInt(entry.stamp.nsec),
      CEPH_NAME: printEntityName(entry.name),
      CEPH_RANK: printEntityNumber(entry.rank),
      CEPH_SEQ: entry.seq,
      CEPH_CHANNEL: channel,
      MESSAGE: messageOf(entry),
    })
  }

  private sendToGraylog(optionPrefix: string, line: Line, logger: string): void {
    const { entry, level } = line
    if (!this.isOn(`${optionPrefix}_to_graylog`, line)) return
    const rank = { type: entityTypeName(entry.rank.type), num: Number(entry.rank.num) }
    const host = this.channelOption(`${optionPrefix}_to_graylog_host`, line)
    this.receivers.graylog(host, Number(this.channelOption(`${optionPrefix}_to_graylog_port`, line)), {
      host: this.options().string('host'),
      short_message: messageOf(entry),
      timestamp: entry.stamp.sec + entry.stamp.nsec / 1e9,
      name: printEntityName(entry.name),
      // Ceph sends `_who` as two concatenated JSON objects; this does the same.
      _who: JSON.stringify(rank) + JSON.stringify(addrvecJson(entry.addrs)),
      _seq: entry.seq,
      _prio: PRIORITY_NAMES[level],
      _channel: entry.channel,
      _fsid: this.options().string('fsid'),
      _logger: logger,
    })
  }
}

const PRIORITY_NAMES: { readonly [L in LogLevel]: string } = {
  debug: 'debug',
  info: 'info',
  sec: 'crit',
  warn: 'warn',
  error: 'err',
}

// The default channel is `cluster`, and an unknown level counts as an error.
const toLine = (entry: LogEntry): Line => ({
  entry,
  channel: entry.channel === '' ? 'cluster' : entry.channel,
  level: LEVEL_NAMES.get(entry.prio) ?? 'error',
})

const messageOf = (entry: LogEntry): string => oneLine(entry.msg, LINE_CHARS_MAX)
