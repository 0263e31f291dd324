/** `config get OPTION`: the option's effective value on this monitor. */
import { OPTIONS } from '#ceph/config/option.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import { optionsOf } from '#monitor/core/context.ts'
import { failed, prettyOutput } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const configGet = tellCommand({
  signature: 'config get name=var,type=CephString',
  help: 'config get <field>: get the config value',
  run: ({ state }, command) => {
    const { var: name } = command.args
    return OPTIONS.has(name)
      ? prettyOutput(command, { [name]: optionsOf(state).text(name) }, 'config_get')
      : failed(ERRNO.ENOENT, `error getting '${name}': ${printErrno(ERRNO.ENOENT)}`)
  },
})
