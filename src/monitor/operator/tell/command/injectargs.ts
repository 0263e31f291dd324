/**
 * `injectargs --NAME=VALUE…`: changes options of this monitor until its next start.
 *
 * Differs (refuses): If one option of `injectargs` is invalid, this monitor sets none of them; Ceph sets the options that precede it.
 * Differs (accepts): `injectargs --NAME=VALUE` takes the same booleans as `config set`; Ceph takes only `true`, `false`, `1` and `0`.
 * Differs (output): When `injectargs` refuses a boolean option, the message contains the value; Ceph's contains an empty string.
 * Source: ceph src/common/config.cc md_config_t::injectargs.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { OptionError } from '#ceph/config/options.ts'
import { ERRNO } from '#ceph/errno.ts'
import { adoptOptions } from '#monitor/operator/option/adopt-options.ts'
import { failed, prettyOutput } from '#service/command/reply.ts'
import { optionNotice } from '#service/config/option-notice.ts'
import { parseInjected } from '../injection.ts'
import { changeText, optionErrorReply, withChange } from '../option-change.ts'
import { tellCommand } from '../tell-command.ts'

export const injectargs = tellCommand({
  signature: 'injectargs name=injected_args,type=CephString,n=N',
  help: 'inject configuration arguments into running daemon',
  changedOptions: ({ injected_args: texts }) => parseInjected(texts).settings.map(({ name }) => name),
  run: (turn, command) => {
    const { settings, leftovers } = parseInjected(command.args.injected_args)
    const before = turn.state.config.options
    const leftoversError =
      leftovers.length === 0 ? '' : ` failed to parse arguments: ${leftovers.join(',')}\n`
    let options = before
    for (const { name, text, isDefault, word } of settings) {
      const next = text === undefined ? undefined : withChange(turn.state, options, { name, text, isDefault })
      if (next === undefined || E.isLeft(next)) {
        const why = `Parse error setting ${name} to '${text ?? ''}' using injectargs${refusalSuffix(word, next?.left)}.\n`
        return next === undefined || leftoversError !== ''
          ? failed(ERRNO.EINVAL, why + leftoversError)
          : optionErrorReply(next.left, why)
      }
      options = next.right
    }
    if (leftoversError !== '') return failed(ERRNO.EINVAL, leftoversError)
    adoptOptions(turn, options)
    const names = [...new Set(settings.map(({ name }) => name))].sort()
    const text = names.map((name) => changeText(before, options, name)).join('')
    const notices = names.flatMap((name) => optionNotice(name, options.text(name)) ?? [])
    return { ...prettyOutput(command, {}), text: [text, ...notices].join('\n') }
  },
})

// Formats the reason for a refusal in parentheses, or returns an empty string if there is no reason.
const refusalSuffix = (word: string, error: OptionError | undefined): string => {
  const why =
    error === undefined
      ? `Option ${word} requires an argument.\n`
      : error._tag === 'InvalidValue'
        ? error.why
        : `Configuration option '${error.name}' may not be modified at runtime`
  return why === '' ? '' : ` (${why})`
}
