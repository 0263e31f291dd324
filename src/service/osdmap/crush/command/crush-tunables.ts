/** `osd crush tunables <profile>`: applies a tunables profile. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { ERRNO } from '#ceph/errno.ts'
import { TUNABLES_PROFILES } from '#ceph/map/crush/requirement.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { checkClientCompat } from '../client-support.ts'
import { crushDraft, proposeCrush } from '../crush-change.ts'

const PROFILE_ALIASES: ReadonlyMap<string, string> = new Map([
  ['legacy', 'argonaut'],
  ['optimal', 'jewel'],
  ['default', 'jewel'],
])

const STRAW_CALC_VERSIONS: ReadonlyMap<string, number> = new Map([
  ['legacy', 0],
  ['argonaut', 0],
  ['optimal', 1],
  ['default', 1],
])

export const crushTunables = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush tunables name=profile,type=CephChoices,strings=legacy|argonaut|bobtail|firefly|hammer|jewel|optimal|default',
  help: 'set crush tunables values to <profile>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { profile } }) => {
    const tunables = TUNABLES_PROFILES.get(PROFILE_ALIASES.get(profile) ?? profile)
    if (tunables === undefined)
      return replied(request, failed(ERRNO.EINVAL, `unrecognized profile '${profile}'`))
    const draft = crushDraft(context, pendings)
    const strawCalcVersion = STRAW_CALC_VERSIONS.get(profile) ?? draft.tunables.strawCalcVersion
    draft.tunables = { ...draft.tunables, ...tunables, strawCalcVersion }
    const refusal = checkClientCompat(context, draft.done())
    if (refusal !== undefined) return replied(request, refusal)
    return proposeCrush(request, pendings, draft, `adjusted tunables profile to ${profile}`)
  },
})
