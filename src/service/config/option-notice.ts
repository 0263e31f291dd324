/**
 * What the operator is told about an option that monitors will not apply as it is written.
 *
 * Differs (output): `config set` warns of an option that has no effect on Monclave's monitors, and of a value that they cannot use.
 * Differs (refuses): `config set` refuses a list of connection modes or authentication methods in which none is usable. Ceph stores
 *          it, and may then refuse every login.
 */
import { splitOptionList } from '#base/text.ts'
import { parseAuthMethods, parseConModes } from '#ceph/auth/options.ts'
import { parseCryptoTypes } from '#ceph/codec/type/crypto-type.ts'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import { MONITOR_PATH_OPTIONS, PATH_OPTION_HINT } from '#ceph/config/guarded-option.ts'
import {
  IGNORED_OPTIONS,
  isMonitorSection,
  OPTIONS,
  optionsForRelease,
  OWN_OPTIONS,
} from '#ceph/config/option.ts'
import { APPLIED_STARTUP_OPTIONS } from '#ceph/config/options.ts'
import { parseVersion } from '#ceph/map/ceph-version.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { channelValuesOf, FACILITIES, SEVERITY_BY_NAME } from '../log/channel-setting.ts'
import { NEW_POLICY_NOTICE } from '../monmap/ciphers.ts'

interface ValueRule {
  readonly names: RegExp
  readonly isUsable: (text: string) => boolean
  readonly expected: string
}

const isListOf =
  (parse: (text: string) => readonly number[]) =>
  (text: string): boolean =>
    splitOptionList(text).every((word) => parse(word).length > 0)

const isPerChannel =
  (isUsable: (text: string) => boolean) =>
  (text: string): boolean =>
    channelValuesOf(text).every((value) => isUsable(value.toLowerCase()))

const MODE_OPTION = /^ms_(?:mon_)?(?:cluster|service|client)_mode$/
const METHOD_OPTION = /^auth_(?:(?:cluster|service|client)_required|supported)$/

/** The options whose type admits values that a monitor ignores, wholly or in part. */
const VALUE_RULES: readonly ValueRule[] = [
  { names: MODE_OPTION, isUsable: isListOf(parseConModes), expected: 'secure, crc or both' },
  { names: METHOD_OPTION, isUsable: isListOf(parseAuthMethods), expected: 'cephx, none or both' },
  {
    names: /^mon_auth_emergency_allowed_ciphers$/,
    isUsable: (text) => !parseCryptoTypes(text).includes(undefined),
    expected: 'aes, aes256k or both',
  },
  {
    names: /^mon_rocksdb_options$/,
    isUsable: (text) => !/\bwal_dir\s*=/.test(text),
    expected:
      "a value without wal_dir, or Ceph's monitor would lose the latest writes if you went back to it",
  },
  {
    names: /^admin_socket_mode$/,
    isUsable: (text) => /^0?[0-7]{0,4}$/.test(text),
    expected: 'an octal number, such as 0660',
  },
  {
    names: /^ms_connection_(?:ready|idle)_timeout$/,
    isUsable: (text) => Number(text) > 0,
    expected: 'a number of seconds above 0',
  },
  {
    names: /^ms_(?:public_)?type$/,
    isUsable: (text) => /^(?:async(?:\+posix)?)?$/.test(text),
    expected: 'async+posix',
  },
  {
    names: /^mon_(?:crush_min_required_version|osd_initial_require_min_compat_client)$/,
    isUsable: (text) => releaseOfName(text) !== undefined,
    expected: 'the name of a release, such as luminous',
  },
  {
    names: /^(?:mon_cluster_log|clog)(?:_file|_to_syslog)?_level$/,
    isUsable: isPerChannel((level) => SEVERITY_BY_NAME.has(level)),
    expected: 'debug, info, warn, error or crit',
  },
  {
    names: /^(?:mon_cluster_log|clog)_to_syslog_facility$/,
    isUsable: isPerChannel((facility) => FACILITIES.includes(facility)),
    expected: 'a facility of syslog, such as daemon',
  },
  {
    names: /^(?:mon_cluster_log|clog)_to_(?:monitors|syslog|graylog|journald)$/,
    isUsable: isPerChannel((value) => /^(?:true|false|1|0)$/.test(value)),
    expected: 'true or false',
  },
  {
    names: /^monclave_ceph_version$/,
    isUsable: (text) => text === '' || parseVersion(text) !== undefined,
    expected: 'the whole line that `ceph-mon --version` prints',
  },
  {
    names: /^monclave_accept_older_osdmap$/,
    isUsable: (text) => splitOptionList(text).every((word) => /^(?:osd\.)?\d+$/.test(word)),
    expected: 'a list of OSD ids, such as 3,7',
  },
]

/** Whether the value allows no connection mode or authentication method, and so no login. */
export const locksEverybodyOut = (name: string, text: string): boolean =>
  MODE_OPTION.test(name)
    ? parseConModes(text).length === 0
    : METHOD_OPTION.test(name) &&
      parseAuthMethods(text).length === 0 &&
      (name !== 'auth_supported' || text !== '')

/** Names the option, its value and the remedy; undefined if monitors can use the value. */
export const whyUnusable = (name: string, text: string): string | undefined => {
  const rule = VALUE_RULES.find(({ names }) => names.test(name))
  return rule === undefined || (rule.isUsable(text) && !locksEverybodyOut(name, text))
    ? undefined
    : `${name} is '${text}', which Monclave's monitors cannot use: set it to ${rule.expected}`
}

const releaseNotice = (text: string): string | undefined => {
  const release = releaseOfName(text) ?? RELEASE.unknown
  if (release <= RELEASE.pacific) return undefined
  return (
    `once all monitors have monclave_release ${text}, an older cluster can rise to that release at any later election, as soon as its ` +
    "OSDs allow it. This cannot be undone, not even by removing the option, and excludes Ceph's older monitors." +
    (release >= SINCE.defaultCipherPolicy ? ` ${NEW_POLICY_NOTICE}` : '')
  )
}

/** The warning about an option that a monitor has accepted; undefined if there is none. */
export const optionNotice = (name: string, text: string): string | undefined =>
  whyUnusable(name, text) ??
  (name === 'monclave_release' ? releaseNotice(text) : undefined) ??
  (IGNORED_OPTIONS.has(name) ? `${name} has no effect on Monclave's monitors` : undefined)

/** Whether monitors take the option from the configuration database. Source: ceph src/common/config.cc md_config_t::_set_val. */
export const isReadFromDatabase = (name: string, release: number): boolean =>
  !MONITOR_PATH_OPTIONS.has(name) &&
  (APPLIED_STARTUP_OPTIONS.has(name) ||
    [OPTIONS, optionsForRelease(release)].some((schema) => schema.get(name)?.runtime === true))

/** Why one of Monclave's own options would have no effect in this section of the configuration database; undefined if it would have. */
export const whyNotStored = (
  section: string,
  name: string,
  text: string,
  release: number,
): string | undefined => {
  if (!OWN_OPTIONS.has(name)) return undefined
  if (!isMonitorSection(section))
    return `${name} is an option of monitors: set it for mon, not for ${section}`
  return isReadFromDatabase(name, release)
    ? whyUnusable(name, text)
    : `${name} is not stored: ${PATH_OPTION_HINT}`
}

/** Ceph's monitors ignore startup options in the database too. These are the ones that an operator has no reason to expect that of. */
const SURPRISING_STARTUP_OPTION = /^(?:monclave|auth)_/

/**
 * The warning about an option in a section of the configuration database. The value is stored anyway: Ceph's own monitors and other
 * daemons may use it.
 */
export const storedOptionNotice = (
  section: string,
  name: string,
  text: string,
  release: number,
): string | undefined => {
  if (!isMonitorSection(section)) return undefined
  const isLocal =
    MONITOR_PATH_OPTIONS.has(name) ||
    (SURPRISING_STARTUP_OPTION.test(name) && !isReadFromDatabase(name, release))
  return isLocal && !IGNORED_OPTIONS.has(name)
    ? `${name} is stored, but ${PATH_OPTION_HINT}`
    : optionNotice(name, text)
}
