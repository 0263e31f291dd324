/** Names of the cluster log's levels. Source: ceph src/common/LogEntry.cc LogEntry::str_to_level, operator<<. */
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import type { LogLevel } from '../contract.ts'

const LEVELS: ReadonlyMap<string, number> = new Map([
  ['debug', CLOG.debug],
  ['info', CLOG.info],
  ['sec', CLOG.sec],
  ['warn', CLOG.warn],
  ['warning', CLOG.warn],
  ['error', CLOG.error],
  ['err', CLOG.error],
])

/** Returns the number of a level from its case-insensitive name; undefined for an unknown name. */
export const levelOfName = (name: string): number | undefined => LEVELS.get(name.toLowerCase())

const LEVEL_LABELS: ReadonlyMap<number, string> = new Map([
  [CLOG.debug, '[DBG]'],
  [CLOG.info, '[INF]'],
  [CLOG.sec, '[SEC]'],
  [CLOG.warn, '[WRN]'],
  [CLOG.error, '[ERR]'],
])

/** The label of a level in a log line, such as `[WRN]`. */
export const levelLabelOf = (priority: number): string => LEVEL_LABELS.get(priority) ?? '[???]'

/** Maps a level's number to the name that the log file's filter uses. */
export const LEVEL_NAMES: ReadonlyMap<number, LogLevel> = new Map([
  [CLOG.debug, 'debug'],
  [CLOG.info, 'info'],
  [CLOG.sec, 'sec'],
  [CLOG.warn, 'warn'],
  [CLOG.error, 'error'],
])
