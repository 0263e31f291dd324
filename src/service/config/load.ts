/**
 * Loads the configuration database from the store. Entries that must be removed or renamed are listed in `cleanup`.
 *
 * Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::load_config.
 * Differs (output): an option that is stored without a section is moved to the section `global`. Ceph 20 applies it there, but keeps its
 * key, so that `config rm` misses it.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import { textOf } from '#base/text.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import type { Option } from '#ceph/config/option.ts'
import { OPTION_RULES } from '#ceph/config/option-rule.ts'
import { parseOptionValue, printOptionValue } from '#ceph/config/option-value.ts'
import type { Changes } from '#ceph/store/changes.ts'
import type { Context } from '../contract.ts'
import { keysFrom } from '../kv/keys.ts'
import { KV_PREFIX } from '../kv/state.ts'
import {
  buildConfigMap,
  type MaskedValue,
  NO_MASK,
  parseTarget,
  splitConfigKey,
  withValue,
} from './config-map.ts'
import { findOption, hasFlag, unknownOption } from './known-option.ts'
import type { ConfigState } from './state.ts'

/** Prefixes of the service's keys in the config-key store. */
export const CONFIG_PREFIX = 'config/'
export const HISTORY_PREFIX = 'config-history/'

// Options that Pacific renamed: old name → new name.
const RENAMED_OPTIONS: ReadonlyMap<string, string> = new Map([
  ['mon_osd_blacklist_default_expire', 'mon_osd_blocklist_default_expire'],
  ['mon_mds_blacklist_interval', 'mon_mds_blocklist_interval'],
  ['mon_mgr_blacklist_interval', 'mon_mgr_blocklist_interval'],
  ['rbd_blacklist_on_break_lock', 'rbd_blocklist_on_break_lock'],
  ['rbd_blacklist_expire_seconds', 'rbd_blocklist_expire_seconds'],
  ['mds_session_blacklist_on_timeout', 'mds_session_blocklist_on_timeout'],
  ['mds_session_blacklist_on_evict', 'mds_session_blocklist_on_evict'],
])

/** When more keys than this have changed, history keys included, it is faster to read all options again. */
const CHANGED_KEYS_MAX = 5000

type LoadedConfig = Pick<ConfigState, 'map' | 'current' | 'cleanup' | 'release'>

/** Returns the database after the store's `changes`. It may have a section for each OSD, so usually only the changed keys are read. */
export const loadConfig = (context: Context, before: LoadedConfig, changes: Changes): LoadedConfig => {
  const keys = changes === 'everything' ? 'all' : (changes.get(KV_PREFIX) ?? [])
  if (
    keys === 'all' ||
    keys.length > CHANGED_KEYS_MAX ||
    before.cleanup.size > 0 ||
    before.release !== context.release
  )
    return loadAll(context)
  let { map, current } = before
  for (const fullKey of keys) {
    if (!fullKey.startsWith(CONFIG_PREFIX)) continue
    const key = fullKey.slice(CONFIG_PREFIX.length)
    const bytes = context.store.get(KV_PREFIX, fullKey)
    const text = bytes && textOf(bytes)
    const { entry, cleanup } = parseEntry(context, key, text ?? '')
    if (entry === undefined || cleanup.length > 0) return loadAll(context)
    map = withValue(map, ...entry, text !== undefined)
    current = text === undefined ? withoutEntry(current, key) : withEntry(current, key, text)
  }
  return { map, current, cleanup: before.cleanup, release: before.release }
}

type Entry = readonly [section: string, value: MaskedValue]

const loadAll = (context: Context): LoadedConfig => {
  const current = new Map<string, string>()
  const cleanup = new Map<string, string | undefined>()
  const entries: Entry[] = []
  for (const [fullKey, bytes] of keysFrom(context.store, CONFIG_PREFIX)) {
    const key = fullKey.slice(CONFIG_PREFIX.length)
    const value = textOf(bytes)
    current.set(key, value)
    const parsed = parseEntry(context, key, value)
    for (const change of parsed.cleanup) cleanup.set(...change)
    if (parsed.entry !== undefined) entries.push(parsed.entry)
  }
  return { map: buildConfigMap(entries), current, cleanup, release: context.release }
}

interface ParsedEntry {
  /** Undefined for a key that is invalid. */
  readonly entry: Entry | undefined
  readonly cleanup: readonly (readonly [key: string, value: string | undefined])[]
}

const parseEntry = (context: Context, key: string, value: string): ParsedEntry => {
  const cleanup: ParsedEntry['cleanup'][number][] = []
  const [who, storedName] = splitConfigKey(key)
  const name = RENAMED_OPTIONS.get(storedName) ?? storedName
  if (name !== storedName && context.monmap.minMonRelease >= RELEASE.pacific)
    cleanup.push([key, undefined], [`${who}/${name}`, value])
  const option = findOption(context, name) ?? unknownOption(name)
  const target = who === '' ? { section: '', mask: NO_MASK } : parseTarget(who)
  if (target === undefined || hasFlag(option, 'no_mon_update'))
    return { entry: undefined, cleanup: [...cleanup, [key, undefined]] }
  if (target.section === '') cleanup.push([key, undefined], [`global/${key}`, value])
  const section = target.section === '' ? 'global' : target.section
  return { entry: [section, { key, name, value: normalizeValue(option, value), mask: target.mask }], cleanup }
}

// Normalizes a stored value. `--force` stores any text, such as a debug level without its in-memory level (`5` for `5/5`).
const normalizeValue = (option: Option, text: string): string => {
  if (option.subsystem !== true) return OPTION_RULES.get(option.name)?.(text).text ?? text
  const value = parseOptionValue(option, text)
  return E.isRight(value) ? printOptionValue(value.right) : text
}
