/** The erasure code profile of pools and rules that do not specify one. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context, UpdateResult } from '#service/contract.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { parseProfile } from './erasure-profile.ts'
import { printProfile, type Profile } from './profile-reader.ts'

export const DEFAULT_PROFILE = 'default'

/** The name of the profile that an argument selects; an empty argument selects the default profile. */
export const profileNameOf = (argument = ''): string => (argument === '' ? DEFAULT_PROFILE : argument)

export const DEFAULT_PROFILE_OPTION = 'osd_pool_default_erasure_code_profile'

type Retry = Extract<UpdateResult, { readonly _tag: 'RetryAfterCommit' }>

/**
 * Recreates the default profile if `name` refers to it and it has been removed. Returns the result that commits the profile and then
 * retries the command, or undefined if there is nothing to do.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl, `osd pool create` and `osd crush rule create-erasure`.
 */
export const ensureDefaultProfile = (
  { services, options }: Context,
  pending: OsdmapPending,
  name: string,
  normalize: (profile: Profile) => E.Either<CommandReply, Profile> = E.right,
): E.Either<CommandReply, Retry | undefined> => {
  if (name !== DEFAULT_PROFILE || services.osdmap.map.erasureCodeProfiles.has(name)) return E.right(undefined)
  const configuredProfile = parseProfile(options.string(DEFAULT_PROFILE_OPTION))
  if (E.isLeft(configuredProfile)) return E.left(failed(ERRNO.EINVAL, configuredProfile.left))
  const profile = normalize(configuredProfile.right)
  if (E.isLeft(profile)) return profile
  const osdmap = withInc(pending, {
    newErasureCodeProfiles: new Map([[name, profile.right]]),
  })
  const text = `erasure code profile set ${name}=${printProfile(profile.right)}`
  const effects = [{ _tag: 'Log', level: 1, text } as const]
  return E.right({ _tag: 'RetryAfterCommit', pendings: { osdmap }, effects })
}
