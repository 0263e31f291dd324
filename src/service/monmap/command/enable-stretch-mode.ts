/** `mon enable_stretch_mode`. Source: ceph src/mon/MonmapMonitor.cc MonmapMonitor::prepare_command. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { ELECTION_STRATEGY } from '#ceph/map/mon-map/mon-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { ruleIdOfName } from '#service/osdmap/crush/crush-rule-start.ts'
import { checkStretchablePools, withStretchModeEnabled } from '#service/osdmap/stretch/enable.ts'
import { splitSiteWarning } from '#service/osdmap/stretch/peering-bucket.ts'
import { noLeaderProblem, withMonmap } from '../change.ts'
import { siteProblem, withTiebreaker } from '../stretch.ts'
import { chooseTiebreaker } from '../tiebreaker.ts'

export const monEnableStretchMode = serviceCommand({
  service: 'monmap',
  signature:
    'mon enable_stretch_mode name=tiebreaker_mon,type=CephString,until=20, name=tiebreaker_mon,type=CephString,req=false,since=21, name=new_crush_rule,type=CephString, name=dividing_bucket,type=CephString, ',
  help: 'enable stretch mode, changing the peering rules and failure handling on all pools with <tiebreaker_mon> as the tiebreaker and setting <dividing_bucket> locations as the units for stretching across',
  module: 'mon',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { tiebreaker_mon: named = '', new_crush_rule: rule, dividing_bucket: divider } = args
    const isAutomatic = context.release >= SINCE.automaticTiebreaker
    const strategy = isAutomatic ? ELECTION_STRATEGY.connectivity : context.monmap.strategy
    const monmap = { ...context.monmap, strategy }
    if (monmap.stretchModeEnabled)
      return replied(request, failed(ERRNO.EINVAL, 'stretch mode is already engaged'))
    const poolProblem = checkStretchablePools(context, rule)
    if (poolProblem !== undefined) return replied(request, poolProblem)
    const chosen = isAutomatic ? chooseTiebreaker(context, named, divider) : E.right(named)
    if (E.isLeft(chosen)) return chosen
    const tiebreaker = chosen.right
    const problem =
      (isAutomatic ? undefined : siteProblem(monmap, tiebreaker, divider)) ??
      noLeaderProblem(withTiebreaker(monmap, tiebreaker))
    if (problem !== undefined) return replied(request, problem)
    const osdmap = withStretchModeEnabled(context, pendings.osdmap, rule, divider)
    if (E.isLeft(osdmap)) return osdmap
    const stretchedMonmap = withMonmap(pendings.monmap, (map) => ({
      ...withTiebreaker(map, tiebreaker),
      stretchModeEnabled: true,
      strategy,
    }))
    const { crush } = context.services.osdmap.map
    const warning = splitSiteWarning(crush, {
      crushRule: ruleIdOfName(crush, rule) ?? 0,
      peeringCrushBucketBarrier: osdmap.right.inc.newStretchMode.bucket,
    })
    const reply = done(warning === undefined ? '' : `warning: ${warning}`)
    return prepared(request, { osdmap: osdmap.right, monmap: stretchedMonmap }, reply)
  },
})
