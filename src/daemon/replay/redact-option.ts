/**
 * Redacts the values of options that may be passwords: free text that a monitor stores and hands on, but does not read. A placeholder keeps
 * the characters that have a meaning in JSON or in ceph.conf, so that a reply which quotes the value keeps its length.
 */
import { textOf, wireBytes, wireLength } from '#base/text.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { MONITOR_PATH_OPTIONS } from '#ceph/config/guarded-option.ts'
import { OPTIONS } from '#ceph/config/option.ts'
import { OPTION_RULES } from '#ceph/config/option-rule.ts'
import { SECRET_NAME } from '#monitor/operator/log/secret-argument.ts'
import { splitConfigKey } from '#service/config/config-map.ts'
import { CONFIG_PREFIX, HISTORY_PREFIX } from '#service/config/load.ts'

export const PLACEHOLDER = 'x'

const READ_BY_MONITORS =
  /^(?:mon|monclave|osd|auth|ms|public|cluster|c?log|mgr|crush|rocksdb|admin|enable|container)_|^(?:host|setuser|setgroup)$/

export const redactText = (text: string): string =>
  text.replace(/[^\s"'\\#;]+/g, (part) => PLACEHOLDER.repeat(wireLength(part)))

const isSecretSetting = (name: string, value: string): boolean => {
  const option = OPTIONS.get(name)
  // The type of a module's option is not known here.
  if (option === undefined) return SECRET_NAME.test(name) || !/^(?:true|false|-?[\d.]+)$/i.test(value)
  if (option.type !== 'str' || option.enumValues !== undefined || option.subsystem === true) return false
  return (
    name === 'monclave_metrics_token' ||
    !(READ_BY_MONITORS.test(name) || MONITOR_PATH_OPTIONS.has(name) || OPTION_RULES.has(name))
  )
}

export const redactSetting = (name: string, value: string): string =>
  isSecretSetting(optionNameOf(name), value) ? redactText(value) : value

/** The option that a key of the configuration database, or of its history, holds; undefined for another config-key. */
export const optionOfKey = (key: string): string | undefined =>
  key.startsWith(CONFIG_PREFIX)
    ? splitConfigKey(key.slice(CONFIG_PREFIX.length))[1]
    : key.startsWith(HISTORY_PREFIX) && !key.endsWith('/')
      ? splitConfigKey(key.replace(/^[^+-]*-[^+-]*[+-]/, ''))[1]
      : undefined

/** Like `redactSetting`, in place. */
export const redactSettingBytes = (name: string | undefined, value: Buffer): void => {
  if (name !== undefined) value.set(wireBytes(redactSetting(name, textOf(value))))
}

/** Redacts the values in a ceph.conf, also on continuation lines and in comments, in place. */
export const redactConf = (bytes: Buffer): void => {
  let name: string | undefined
  const lines = bytes.toString('latin1').split('\n')
  const redacted = lines.map((line, i) => {
    const isContinued = lines[i - 1]?.trimEnd().endsWith('\\') === true
    const at = isContinued ? 0 : line.indexOf('=') + 1
    if (!isContinued) name = at === 0 ? undefined : line.slice(0, at - 1)
    const value = line.slice(at)
    // One character is one byte here.
    return name === undefined || redactSetting(name, value.trim()) === value.trim()
      ? line
      : line.slice(0, at) + value.replace(/[^ \t\r"'\\#;]/g, PLACEHOLDER)
  })
  bytes.write(redacted.join('\n'), 'latin1')
}

/** Redacts an encoded map from names to values in the reader's bytes. Grammar: ceph/message/config.ts. */
export const redactEncodedSettings = (r: Reader): void =>
  void r.array(() => redactSettingBytes(r.string(), r.blob()))

/** Redacts the options that a monitor reports to the manager. Grammar: `configBytes` in monitor/client/mgr-client/report.ts. */
export const redactReportedSettings = (r: Reader): void => {
  r.array(() => {
    const name = r.string()
    r.array(() => {
      r.i32()
      redactSettingBytes(name, r.blob())
    })
  })
  redactEncodedSettings(r)
}
