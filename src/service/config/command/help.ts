/**
 * `config help <name>`.
 *
 * Differs (output): `config help` has empty descriptions for Ceph's own options.
 * Source: ceph src/common/options.cc Option::dump, Option::print.
 */
import type { Json, JsonRecord } from '#base/json.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { type Option } from '#ceph/config/option.ts'
import { defaultValue, optionValueJson, printOptionValue } from '#ceph/config/option-value.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted } from '#service/command/reply.ts'
import { findOption, isRuntime } from '../known-option.ts'

export const configHelp = serviceCommand({
  service: 'config',
  signature: 'config help name=key,type=CephString',
  help: 'Describe a configuration option',
  module: 'config',
  perms: 'r',
  query: (context, _request, command) => {
    const option = findOption(context, optionNameOf(command.args.key))
    return option === undefined
      ? failed(ERRNO.ENOENT, '')
      : formatted(
          command,
          () => optionJson(option),
          () => printOption(option),
        )
  },
})

// Returns the option without its daemon default, which leaves the default for clients.
const withoutDaemonDefault = ({ daemonDefault: _, ...option }: Option): Option => option

const printLimit = (option: Option, text: string | undefined): string =>
  text === undefined ? '' : printOptionValue(option.type === 'float' ? Number(text) : BigInt(text))

const printList = (items: readonly string[]): string => `[${items.join(',')}]`

/** Formats an option as Ceph's Option::dump does. */
export const optionJson = (option: Option): JsonRecord => {
  const { name, type, level, daemonDefault, enumValues = [], min, max } = option
  const plain = withoutDaemonDefault(option)
  return {
    name,
    type,
    level,
    desc: option.desc ?? '',
    long_desc: option.longDesc ?? '',
    default: optionValueJson(option, defaultValue(plain)),
    daemon_default: daemonDefault === undefined ? '' : optionValueJson(option, defaultValue(option)),
    tags: option.tags ?? [],
    services: option.services ?? [],
    see_also: option.seeAlso ?? [],
    enum_values: type === 'str' ? enumValues : undefined,
    min: min === undefined ? '' : limitJson(option, min),
    max: max === undefined ? '' : limitJson(option, max),
    can_update_at_runtime: isRuntime(option),
    flags: option.flags ?? [],
  }
}

const limitJson = (option: Option, text: string): Json =>
  optionValueJson(option, option.type === 'float' ? Number(text) : BigInt(text))

const printOption = (option: Option): string => {
  const { name, type, level, daemonDefault, enumValues = [], min, max } = option
  const { services = [], tags = [], seeAlso = [], longDesc = '' } = option
  const plain = printOptionValue(defaultValue(withoutDaemonDefault(option)))
  const lines = [
    `${name} - ${option.desc ?? ''}`,
    `  (${type}, ${level})`,
    ...(daemonDefault === undefined
      ? [`  Default: ${plain}`]
      : [
          `  Default (non-daemon): ${plain}`,
          `  Default (daemon): ${printOptionValue(defaultValue(option))}`,
        ]),
    ...(enumValues.length === 0 ? [] : [`  Possible values:  ${enumValues.join(' ')}`]),
    ...(min === undefined
      ? []
      : [`  Minimum: ${printLimit(option, min)}`, `  Maximum: ${printLimit(option, max)}`]),
    `  Can update at runtime: ${isRuntime(option)}`,
    ...(services.length === 0 ? [] : [`  Services: ${printList(services)}`]),
    ...(tags.length === 0 ? [] : [`  Tags: ${printList(tags)}`]),
    ...(seeAlso.length === 0 ? [] : [`  See also: ${printList(seeAlso)}`]),
    ...(longDesc === '' ? [] : ['', longDesc]),
  ]
  return lines.map((line) => `${line}\n`).join('')
}
