/** `fs flag set FLAG VALUE`: sets a flag that applies to all file systems. Source: ceph src/mon/FSCommands.cc FlagSetHandler. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import type { ServicePendings } from '#service/contract.ts'
import { parseBool } from '../flag-text.ts'
import { withFsMap } from '../fs-command.ts'
import { propose, toUpdateResult, type Outcome, refuse } from '../outcome.ts'

export const fsFlagSet = serviceCommand({
  service: 'mdsmap',
  signature:
    'fs flag set name=flag_name,type=CephChoices,strings=enable_multiple name=val,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'Set a global CephFS flag',
  module: 'fs',
  perms: 'rw',
  update: (_context, pendings, request, { args: { flag_name: name, val } }) =>
    toUpdateResult(pendings, request, setFlag(pendings, name, val)),
})

const setFlag = (pendings: ServicePendings, name: string, value: string): Outcome => {
  if (name !== 'enable_multiple') return refuse(ERRNO.EINVAL, `Unknown flag '${name}'`)
  const isOn = parseBool(value)
  if (E.isLeft(isOn)) return refuse(ERRNO.EINVAL, `${isOn.left}Invalid boolean value '${value}'`)
  const { map } = pendings.mdsmap
  const everEnabledMultiple = map.everEnabledMultiple || isOn.right
  return propose(withFsMap(pendings, { ...map, enableMultiple: isOn.right, everEnabledMultiple }))
}
