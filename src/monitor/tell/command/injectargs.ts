/**
 * `injectargs --NAME=VALUE…`: changes options of this monitor until its next start.
 *
 * Differs (refuses): when one option of `injectargs` is invalid, this monitor sets none of them; Ceph sets those before it.
 * Differs (accepts): `injectargs --NAME=VALUE` takes the same booleans as `config set`; Ceph takes only `true`, `false`, `1` and `0`.
 * Source: ceph src/common/config.cc md_config_t::injectargs.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { OptionError } from '../../../config/options.ts'
import { ERRNO } from '../../../service/errno.ts'
import { failed, prettyOutput } from '../../../service/reply.ts'
import { adoptOptions } from '../../option/adopt-options.ts'
import { parseInjected } from '../injection.ts'
import { changeText, refusedOption } from '../option-change.ts'
import { tellCommand } from '../tell-command.ts'

export const injectargs = tellCommand({
  signature: 'injectargs name=injected_args,type=CephString,n=N',
  help: 'inject configuration arguments into running daemon',
  changedOptions: ({ injected_args: texts }) => parseInjected(texts).settings.map(({ name }) => name),
  answer: (turn, command) => {
    const { settings, leftovers } = parseInjected(command.args.injected_args)
    const before = turn.state.config.options
    let options = before
    for (const { name, text, isDefault } of settings) {
      const level = isDefault ? 'default' : 'override'
      const next = text === undefined ? undefined : options.withRuntimeChange(name, text, level)
      if (next === undefined || E.isLeft(next))
        return refusedOption(
          next?.left ?? { _tag: 'InvalidValue', name, text: '', why: '' },
          `Parse error setting ${name} to '${text ?? ''}' using injectargs${whyRefused(name, next?.left)}.\n`,
        )
      options = next.right
    }
    if (leftovers.length > 0)
      return failed(ERRNO.EINVAL, ` failed to parse arguments: ${leftovers.join(',')}\n`)
    adoptOptions(turn, options)
    const names = [...new Set(settings.map(({ name }) => name))].sort()
    const text = names.map((name) => changeText(before, options, name)).join('')
    return { ...prettyOutput(command, {}), text }
  },
})

// The reason in brackets, or nothing when there is none.
const whyRefused = (name: string, error: OptionError | undefined): string => {
  const why =
    error === undefined
      ? `Option --${name} requires an argument.\n`
      : error._tag === 'InvalidValue'
        ? error.why
        : `Configuration option '${name}' may not be modified at runtime`
  return why === '' ? '' : ` (${why})`
}
