/** `mon set_new_tiebreaker <name>`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import { byBytes } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { changeMonmap } from '../change.ts'
import { withTiebreaker } from '../stretch.ts'

export const monSetNewTiebreaker = serviceCommand({
  service: 'monmap',
  signature:
    'mon set_new_tiebreaker name=name,type=CephString name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'switch the stretch tiebreaker to be the named mon',
  module: 'mon',
  perms: 'rw',
  update: (context, pendings, request, { args: { name } }) => {
    const problem = tiebreakerProblem(context, name)
    return problem === undefined
      ? changeMonmap(pendings, request, done(), (map) => withTiebreaker(map, name))
      : replied(request, problem)
  },
})

const tiebreakerProblem = ({ monmap, services }: Context, name: string): CommandReply | undefined => {
  const refuse = (text: string): CommandReply => failed(ERRNO.EINVAL, text)
  if (!monmap.stretchModeEnabled) return refuse('Stretch mode is not enabled, so there is no tiebreaker')
  const mon = monmap.mons.get(name)
  if (mon === undefined) return failed(ERRNO.ENOENT, `mon.${name} does not exist`)
  if (mon.crushLoc.size === 0) return refuse(`mon.${name} does not have a location specified`)
  const { crush, stretchMode } = services.osdmap.map
  const divider = crush.typeNames.get(stretchMode.bucket) ?? ''
  const site = mon.crushLoc.get(divider)
  if (site === undefined)
    return refuse(`mon.${name} has a specificed location, but not a ${divider}, which is the stretch divider`)
  const others = [...monmap.mons.values()]
    .filter((other) => ![name, monmap.tiebreakerMon].includes(other.name))
    .filter(({ crushLoc }) => crushLoc.get(divider) === site)
    .map((other) => other.name)
  // The text is Ceph's. Although it mentions --yes-i-really-mean-it, Ceph refuses the change even with that flag.
  return others.length === 0
    ? undefined
    : refuse(
        `mon.${name} has location ${site}, which matches mons ${others.sort(byBytes).join(',')} on the ${divider} ` +
          "dividing bucket for stretch mode. Pass --yes-i-really-mean-it if you're sure you want to do this." +
          "(You really don't.)",
      )
}
