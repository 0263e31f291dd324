/**
 * Parses cluster log options that may differ per channel: `default=/a/$channel.log cluster=/b.log`, or one value for all channels.
 *
 * Differs (safe): A value of `mon_cluster_log_file` that begins with `/` is one path. If the path has a blank or `=`, Ceph reads it as a list of
 *          channels, and writes no cluster log.
 * Source: ceph src/mon/LogMonitor.cc LogMonitor::update_log_channels; src/common/str_map.cc get_conf_str_map_helper.
 */
import { memoize } from '#base/memo.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import type { LogLevel } from '../contract.ts'

const DEFAULT_CHANNEL = 'default'
const CHANNEL_VARIABLE = '$channel'

type ValueByChannel = ReadonlyMap<string, string>

/** The parsed options by name. Each line of the cluster log reads at least six of them, on every monitor. */
const parsedOptionsOf = memoize((_: OptionsView) => new Map<string, ValueByChannel>())

/** Returns the value of the option `name` for `channel`; empty if there is none. */
export const channelSetting = (options: OptionsView, name: string, channel: string): string => {
  const values = parsedOptionsOf(options).getOrInsertComputed(name, () => parseSetting(options.string(name)))
  return (values.get(channel) ?? values.get(DEFAULT_CHANNEL) ?? '').replaceAll(CHANNEL_VARIABLE, channel)
}

/** The values that an option's text gives to any channel. */
export const channelValuesOf = (text: string): readonly string[] => [...parseSetting(text).values()]

const parseSetting = (text: string): ValueByChannel => {
  if (text.startsWith('/')) return new Map([[DEFAULT_CHANNEL, text]])
  const tokens = text.split(/[,;\s]+/).filter((token) => token !== '')
  const [only = ''] = tokens
  return new Map(
    tokens.length === 1 && !only.includes('=') ? [[DEFAULT_CHANNEL, only]] : tokens.map(splitToken),
  )
}

const splitToken = (token: string): readonly [key: string, value: string] => {
  const at = token.indexOf('=')
  return at < 0 ? [token, ''] : [token.slice(0, at), token.slice(at + 1)]
}

/** Syslog's severities: a lower number is more severe. */
export const SEVERITY: { readonly [L in LogLevel]: number } = { sec: 2, error: 3, warn: 4, info: 6, debug: 7 }
export const SEVERITY_BY_NAME: ReadonlyMap<string, number> = new Map([
  ['debug', 7],
  ['info', 6],
  ['notice', 6],
  ['warning', 4],
  ['warn', 4],
  ['error', 3],
  ['err', 3],
  ['crit', 2],
  ['critical', 2],
  ['emerg', 2],
])

/** Whether a line of `level` is written when the configured minimum level is `minLevel`; an unknown setting allows every level. */
export const isLevelWritten = (level: LogLevel, minLevel: string): boolean =>
  SEVERITY[level] <= (SEVERITY_BY_NAME.get(minLevel.toLowerCase()) ?? SEVERITY.debug)

/** The syslog facilities, indexed by number. Source: syslog(3). */
export const FACILITIES =
  'kern user mail daemon auth syslog lpr news uucp cron authpriv ftp - - - - local0 local1 local2 local3 local4 local5 local6 local7'.split(
    ' ',
  )
