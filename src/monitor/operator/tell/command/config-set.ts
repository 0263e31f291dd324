/** `config set OPTION VALUE…`: changes an option of this monitor until its next start. */
import * as E from 'fp-ts/lib/Either.js'
import { printErrno } from '#ceph/errno.ts'
import { adoptOptions } from '#monitor/operator/option/adopt-options.ts'
import { prettyOutput } from '#service/command/reply.ts'
import { optionNotice } from '#service/config/option-notice.ts'
import { changeText, errnoOf, optionErrorReply, withChange } from '../option-change.ts'
import { tellCommand } from '../tell-command.ts'

export const configSet = tellCommand({
  signature: 'config set name=var,type=CephString name=val,type=CephString,n=N',
  help: 'config set <field> <val> [<val> ...]: set a config variable',
  changedOptions: ({ var: name }) => [name],
  run: (turn, command) => {
    const { var: name, val } = command.args
    const { options } = turn.state.config
    const text = val.join(' ')
    const next = withChange(turn.state, options, { name, text, isDefault: false })
    if (E.isLeft(next))
      return optionErrorReply(
        next.left,
        `error setting '${name}' to '${text}': ${printErrno(errnoOf(next.left))}`,
      )
    adoptOptions(turn, next.right)
    const reply = prettyOutput(command, { success: changeText(options, next.right, name) })
    return { ...reply, text: optionNotice(name, text) ?? reply.text }
  },
})
