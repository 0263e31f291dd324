/** `osd crush rule create-erasure <name> [<profile>]`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import { normalizeProfile } from '#service/osdmap/erasure/command/erasure-code-profile-set.ts'
import { ensureDefaultProfile, profileNameOf } from '#service/osdmap/erasure/default-profile.ts'
import { ensureErasureRule } from '#service/osdmap/erasure/erasure-rule.ts'

export const crushRuleCreateErasure = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush rule create-erasure name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=profile,type=CephString,req=false,goodchars=[A-Za-z0-9-_.=]',
  help: 'create crush rule <name> for erasure coded pool created with <profile> (default default)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { name } = args
    const profile = profileNameOf(args.profile)
    const profileProposal = ensureDefaultProfile(context, pendings.osdmap, profile, (rawProfile) =>
      normalizeProfile(context, rawProfile, true),
    )
    if (E.isLeft(profileProposal)) return profileProposal
    if (profileProposal.right !== undefined) return profileProposal.right
    const rule = ensureErasureRule(context, pendings, name, profile)
    if (E.isLeft(rule)) return rule
    const { id, osdmap, existed } = rule.right
    if (existed === undefined) return prepared(request, { osdmap }, done(`created rule ${name} at ${id}`))
    return replied(request, done(`rule ${name} already exists`))
  },
})
