/** Redacts the arguments, input and output of commands that set options, and of those that a monitor only passes on to the manager. */
import * as E from 'fp-ts/lib/Either.js'
import { readJson } from '#base/loose-json.ts'
import { textOf } from '#base/text.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { OPTIONS } from '#ceph/config/option.ts'
import { findCommand } from '#monitor/client/command/command-table.ts'
import { ALL_COMMANDS } from '#monitor/client/command/registry.ts'
import { isSecretArgument } from '#monitor/operator/log/secret-argument.ts'
import { tellCommands } from '#monitor/operator/tell/commands.ts'
import {
  optionOfKey,
  PLACEHOLDER,
  redactConf,
  redactSetting,
  redactSettingBytes,
  redactText,
} from './redact-option.ts'

/** Each string in a command's JSON, which may be malformed, with the field that it belongs to. */
function* stringsOf(text: Buffer) {
  let field = ''
  for (const found of text.toString('latin1').matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?/gs)) {
    const quoted = text.subarray(found.index, found.index + (found[1] ?? '').length)
    const json = readJson(textOf(quoted))
    const value = E.isRight(json) && typeof json.right === 'string' ? json.right : ''
    if (found[2] === undefined) yield { field, value, quoted }
    else field = value
  }
}

/** Whether `--NAME` is an option whose value would be redacted. */
const isSecretFlag = (word: string): boolean => {
  const name = optionNameOf(/^--([\w-]+)/.exec(word)?.[1]?.replaceAll('-', '_') ?? '')
  return OPTIONS.has(name) && redactSetting(name, 'text') !== 'text'
}

/** How one command is redacted. */
export const commandRedaction = (text: Buffer) => {
  const strings = [...stringsOf(text)]
  const valueOf = (...fields: readonly string[]): string =>
    strings.findLast(({ field }) => fields.includes(field))?.value ?? ''
  const prefix = valueOf('prefix')
  const isConfigKey = prefix.startsWith('config-key ')
  const option = isConfigKey ? optionOfKey(valueOf('key')) : valueOf('name', 'var')
  const injectsSecret =
    prefix === 'injectargs' && strings.some(({ value }) => value.split(/\s+/).some(isSecretFlag))
  const isOwn = [ALL_COMMANDS, tellCommands(RELEASE.tentacle)].some((table) => findCommand(table, prefix))

  const argument = (field: string, value: string): string => {
    if (field === 'prefix') return value
    if ((isConfigKey || prefix === 'config set') && /^val(?:ue)?$/.test(field))
      return option === undefined ? value : redactSetting(option, value)
    if (injectsSecret)
      return value.replace(
        /(--[\w-]+=?)?(\S*)/g,
        (_, flag: string | undefined, rest: string) => (flag ?? '') + redactText(rest),
      )
    return /^(?:mds )?tell$/.test(prefix) || isSecretArgument(prefix, field) ? redactText(value) : value
  }

  return {
    argument,
    /** Whether the status text of the reply is redacted. */
    isForeign: !isOwn,
    /** Redacts `text`, and the command's input or output, in place. A string that has become shorter is followed by blanks. */
    apply: (data: Buffer): void => {
      for (const { field, value, quoted } of strings) {
        const redacted = argument(field, value)
        if (redacted !== value) quoted.fill(' ').write(JSON.stringify(redacted))
      }
      if (prefix === 'config assimilate-conf') redactConf(data)
      else if (/^config-key (?:set|put|get)$/.test(prefix)) redactSettingBytes(option, data)
      else if (!isOwn || prefix.startsWith('config')) data.fill(PLACEHOLDER)
    },
  }
}
