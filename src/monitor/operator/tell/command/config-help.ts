/** `config help [option]`: one option, or all of them. */
import { optionsForRelease } from '#ceph/config/option.ts'
import { ERRNO } from '#ceph/errno.ts'
import { ownRelease } from '#monitor/core/release.ts'
import { failed, prettyOutput } from '#service/command/reply.ts'
import { optionJson } from '#service/config/command/help.ts'
import { tellCommand } from '../tell-command.ts'

export const configHelp = tellCommand({
  signature: 'config help name=var,type=CephString,req=false',
  help: 'get config setting schema and descriptions',
  run: ({ state }, command) => {
    const { var: name } = command.args
    const releaseOptions = optionsForRelease(ownRelease(state).release)
    if (name === undefined)
      return prettyOutput(command, { options: [...releaseOptions.values()].map(optionJson) })
    const option = releaseOptions.get(name)
    return option === undefined
      ? failed(ERRNO.ENOENT, `Setting not found: '${name}'`)
      : prettyOutput(command, { option: optionJson(option) })
  },
})
