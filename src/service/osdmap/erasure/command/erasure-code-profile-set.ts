/**
 * `osd erasure-code-profile set`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::parse_erasure_code_profile,
 * normalize_profile, prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { parseSize } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context, ServiceEffect } from '#service/contract.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { trashNote } from '#service/osdmap/pool/trash.ts'
import { DEFAULT_PROFILE_OPTION } from '../default-profile.ts'
import { type ErasureCode, loadErasureCode, replacementPluginOf } from '../erasure-code.ts'
import { cauchyNotice } from '../erasure-isa.ts'
import { mappingErrors } from '../erasure-jerasure.ts'
import { parseProfilePairs, parseProfile } from '../erasure-profile.ts'
import { DOMAIN_COUNTS } from '../erasure-rule.ts'
import { blaumRothRefusal } from '../profile-health.ts'
import { printProfile, type Profile, ProfileReader } from '../profile-reader.ts'
import { poolsUsingProfile } from './erasure-code-profile-rm.ts'

const invalidProfile = (text: string): E.Either<CommandReply, never> => E.left(failed(ERRNO.EINVAL, text))

export const erasureCodeProfileSet = serviceCommand({
  service: 'osdmap',
  signature:
    'osd erasure-code-profile set name=name,type=CephString,goodchars=[A-Za-z0-9-_.] name=profile,type=CephString,n=N,req=false name=force,type=CephBool,req=false name=yes_i_really_mean_it,type=CephBool,req=false,since=18',
  help: 'create erasure code profile <name> with [<key[=value]> ...] pairs. Add a --force at the end to override an existing profile (VERY DANGEROUS)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { name, profile: pairs, force = false, yes_i_really_mean_it: isConfirmed = false } = args
    const requested = buildRequestedProfile(context, pairs)
    if (E.isLeft(requested)) return requested
    const refusal = blaumRothRefusal(context.release, requested.right, force, isConfirmed)
    if (refusal !== undefined) return replied(request, refusal)
    const profile = E.flatMap(normalizeProfile(context, requested.right, force), (normalized) =>
      isBlaumRothTooWide(normalized)
        ? invalidProfile(`blaum_roth: m=${normalized.get('m')} must be at most 2`)
        : withValidatedCounts(context, normalized),
    )
    if (E.isLeft(profile)) return profile
    const { map } = context.services.osdmap
    const existing = map.erasureCodeProfiles.get(name)
    if (existing !== undefined) {
      const existingProfile = normalizeProfile(context, existing, force)
      if (E.isLeft(existingProfile)) return existingProfile
      if (printProfile(existingProfile.right) === printProfile(profile.right)) return replied(request, done())
      // The profile seems unused, but the OSDs would read the removed pool's shards by the new one.
      const note = trashNote(map, poolsUsingProfile(map.pools, name))
      if (note !== '')
        return replied(
          request,
          failed(ERRNO.EBUSY, `will not override erasure code profile ${name}, which is in use${note}`),
        )
      if (!force)
        return replied(
          request,
          failed(
            ERRNO.EPERM,
            `will not override erasure code profile ${name} because the existing profile ` +
              `${printProfile(existingProfile.right)} is different from the proposed profile ${printProfile(profile.right)}`,
          ),
        )
      if (context.release >= SINCE.confirmedProfileOverride && !isConfirmed)
        return replied(
          request,
          failed(
            ERRNO.EPERM,
            'overriding erasure code profile can be DANGEROUS; add --yes-i-really-mean-it to do it anyway',
          ),
        )
    }
    const osdmap = withInc(pendings.osdmap, { newErasureCodeProfiles: new Map([[name, profile.right]]) })
    const notice = profile.right.get('plugin') === 'isa' ? cauchyNotice(requested.right, context.release) : ''
    return prepared(request, { osdmap }, done(notice), { effects: oldPluginWarning(name, profile.right) })
  },
})

const oldPluginWarning = (name: string, profile: Profile): readonly ServiceEffect[] => {
  const plugin = profile.get('plugin') ?? ''
  const successor = replacementPluginOf(plugin)
  if (successor === undefined) return []
  const text = `WARNING: erasure coding profile ${name} uses plugin ${plugin}, an old name of ${successor}`
  return [{ _tag: 'Log', level: 0, text }]
}

// The defaults of a jerasure profile. Before release 20 these fields come from the default profile; since then the default profile uses
// another plugin.
const JERASURE_DEFAULTS = [['technique', 'reed_sol_van']] as const

/** Builds a profile from the given pairs, merged over the default profile unless they specify another plugin. */
const buildRequestedProfile = (
  context: Context,
  pairs: readonly string[],
): E.Either<CommandReply, Profile> => {
  const { crush } = context.services.osdmap.map
  const defaultProfile = parseProfile(context.options.string(DEFAULT_PROFILE_OPTION))
  if (E.isLeft(defaultProfile)) return invalidProfile(defaultProfile.left)
  const base = defaultProfile.right
  const givenFields = parseProfilePairs(pairs)
  const obsoleteKey = [...givenFields.keys()].find((key) => key.startsWith('ruleset-'))
  if (obsoleteKey !== undefined)
    return invalidProfile(
      `property '${obsoleteKey}' is no longer supported; try 'crush-${obsoleteKey.slice('ruleset-'.length)}' instead`,
    )
  const plugin = givenFields.get('plugin')
  const isOtherPlugin = plugin !== undefined && plugin !== base.get('plugin')
  const pluginDefaults =
    context.release >= SINCE.jerasureDefaults && plugin === 'jerasure' ? JERASURE_DEFAULTS : []
  const profile = new Map([...(isOtherPlugin ? pluginDefaults : base), ...givenFields])
  const domain = profile.get('crush-failure-domain')
  if (domain !== undefined && ![...crush.typeNames.values()].includes(domain))
    return invalidProfile(
      `erasure-code-profile ${printProfile(profile)} contains an invalid failure-domain "${domain}"`,
    )
  return profile.has('plugin')
    ? E.right(profile)
    : invalidProfile(`erasure-code-profile ${printProfile(profile)} must contain a plugin entry`)
}

/** Validates `profile` and fills in its plugin's defaults. */
export const normalizeProfile = (
  context: Context,
  profile: Profile,
  force: boolean,
): E.Either<CommandReply, Profile> => {
  const code = loadErasureCode(profile, context)
  if (E.isLeft(code)) return code
  const error = doubledMappingError(code.right) ?? stripeUnitError(context, code.right, force)
  return error === undefined ? E.right(withDomainCounts(context, code.right.profile)) : invalidProfile(error)
}

const withDomainCounts = ({ release }: Context, profile: Profile): Profile =>
  release < SINCE.storedDomainCounts
    ? profile
    : new Map([...profile, ...DOMAIN_COUNTS.map((name) => [name, profile.get(name) ?? '0'] as const)])

/**
 * Validates the shard and failure domain counts. Applied only to a new profile, so that a stored profile with a wrong count can be
 * replaced.
 */
const withValidatedCounts = ({ release }: Context, profile: Profile): E.Either<CommandReply, Profile> => {
  if (release < SINCE.msrRules) return E.right(profile)
  const reader = new ProfileReader(profile)
  if (release >= SINCE.shardLimits) reader.addErrors(...shardCountErrors(profile))
  for (const name of DOMAIN_COUNTS.toReversed()) if (profile.has(name)) reader.int(name, '0')
  return reader.hasErrors ? reader.failure() : E.right(reader.profile)
}

// Differs (safe): `osd erasure-code-profile set` refuses a blaum_roth profile with more than two coding chunks; Ceph crashes.
const isBlaumRothTooWide = (profile: Profile): boolean =>
  profile.get('plugin')?.startsWith('jerasure') === true &&
  profile.get('technique') === 'blaum_roth' &&
  Number(profile.get('m')) > 2

// The maximum number of shards, because a shard id is a signed byte. Source: ceph ErasureCode::sanity_check_k_m.
const SHARDS_MAX = 127

const shardCountErrors = (profile: Profile): readonly string[] => {
  const [k, m] = [Number(profile.get('k')), Number(profile.get('m'))]
  return k + m > SHARDS_MAX ? [`(k+m)=${k + m} must be <= ${SHARDS_MAX}`] : []
}

// Reproduces Ceph's error for a jerasure profile with `mapping`: the plugin reads a new profile twice, which doubles the mapping's length.
const doubledMappingError = ({ profile, dataChunks, codingChunks }: ErasureCode): string | undefined =>
  profile.get('plugin') === 'jerasure'
    ? mappingErrors(profile.get('mapping') ?? '', dataChunks + codingChunks, 2)[0]
    : undefined

const UNIT_MULTIPLE_BYTES = 4096

const stripeUnitError = (
  { release }: Context,
  { profile, dataChunks, chunkBytes }: ErasureCode,
  force: boolean,
): string | undefined => {
  const text = profile.get('stripe_unit')
  if (text === undefined) return undefined
  const parsed = parseSize(text, false, release >= SINCE.longSizeUnits)
  if (E.isLeft(parsed)) return `could not parse stripe_unit '${text}': ${parsed.left}`
  const unit = Number(BigInt.asUintN(32, parsed.right))
  const chunk = chunkBytes(unit * dataChunks)
  if (chunk !== unit)
    return `stripe_unit ${unit} does not match ec profile alignment. Would be padded to ${chunk}`
  return unit % UNIT_MULTIPLE_BYTES === 0 || force
    ? undefined
    : 'stripe_unit should be a multiple of 4096 bytes for best performance.use --force to override this check'
}
