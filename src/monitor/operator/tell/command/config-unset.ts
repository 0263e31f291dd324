/** `config unset OPTION`: undoes a change by `config set` or `injectargs`. */
import { OPTIONS } from '#ceph/config/option.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { adoptOptions } from '#monitor/operator/option/adopt-options.ts'
import { failed, prettyOutput } from '#service/command/reply.ts'
import { changeText } from '../option-change.ts'
import { tellCommand } from '../tell-command.ts'

export const configUnset = tellCommand({
  signature: 'config unset name=var,type=CephString',
  help: 'config unset <field>: unset a config variable',
  changedOptions: ({ var: name }) => [name],
  run: (turn, command) => {
    const { var: name } = command.args
    if (!OPTIONS.has(name))
      return failed(ERRNO.EINVAL, `error unsetting '${name}': ${printErrno(ERRNO.EINVAL)}`)
    const before = turn.state.config.options
    const after = before.without('override', name)
    adoptOptions(turn, after)
    return { ...prettyOutput(command, {}), text: changeText(before, after, name) }
  },
})
