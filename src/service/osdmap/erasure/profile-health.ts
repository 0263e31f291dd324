/**
 * The profiles that release 21 warns of.
 * Source: ceph src/mon/HealthMonitor.cc check_erasure_code_profiles; src/mon/OSDMonitor.cc prepare_command_impl.
 */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { replacementPluginOf } from './erasure-code.ts'
import { printProfile, type Profile } from './profile-reader.ts'

const W_RANGE = 'The value of w must be greater than 2 and less than 256'
const W_MAX = 255

/** The `w` that a blaum_roth profile names; undefined for other profiles. */
const blaumRothW = (profile: Profile): number | undefined => {
  const w = Number.parseInt(profile.get('w') ?? '', 10)
  return profile.get('technique') === 'blaum_roth' && !Number.isNaN(w) ? w : undefined
}

const isInRange = (w: number): boolean => w > 2 && w <= W_MAX

const isPrime = (n: number): boolean => {
  for (let divisor = 2; divisor * divisor <= n; divisor++) if (n % divisor === 0) return false
  return n > 1
}

/** Refuses a new blaum_roth profile whose w + 1 is not prime, unless the user has given both confirmations. */
export const blaumRothRefusal = (
  release: number,
  profile: Profile,
  force: boolean,
  isConfirmed: boolean,
): CommandReply | undefined => {
  const w = blaumRothW(profile)
  if (release < SINCE.profileChecks || w === undefined) return undefined
  const invalid = (why: string) =>
    failed(ERRNO.EINVAL, `erasure-code-profile: ${printProfile(profile)} ${why}.`)
  if (!isInRange(w)) return invalid(W_RANGE)
  if (isPrime(w + 1) || (force && isConfirmed)) return undefined
  return force || isConfirmed
    ? failed(
        ERRNO.EPERM,
        'Creating a blaum-roth erasure code profile with a w+1 value that is not prime is dangerous, as it can cause data corruption.' +
          ' You need to use both --yes-i-really-mean-it and --force flags.',
      )
    : invalid('must use a w value such that w+1 is prime')
}

const blaumRothDetail = (name: string, profile: Profile): readonly string[] => {
  const w = blaumRothW(profile)
  if (w === undefined) return []
  const notPrime = `w+1=${w + 1} for the EC profile ${name} is not prime and could lead to data corruption`
  return [...(isInRange(w) ? [] : [W_RANGE]), ...(isPrime(w + 1) ? [] : [notPrime])]
}

const deprecatedDetail = (name: string, profile: Profile): readonly string[] => {
  const [plugin = '', technique = 'reed_sol_van'] = [profile.get('plugin'), profile.get('technique')]
  if (plugin === 'clay' || plugin === 'shec' || replacementPluginOf(plugin) !== undefined)
    return [`EC profile '${name}' uses deprecated plugin '${plugin}'`]
  return plugin === 'jerasure' && technique !== 'reed_sol_van'
    ? [`EC profile '${name}' uses deprecated jerasure technique '${technique}'`]
    : []
}

const CHECKS = [
  [
    'BLAUM_ROTH_W_IS_NOT_PRIME',
    '1 or more EC profiles have a w value such that w+1 is not prime. This can result in data corruption',
    blaumRothDetail,
  ],
  [
    'DEPRECATED_EC_PLUGIN',
    '1 or more EC profiles are using a plugin and/or technique that are deprecated in the Umbrella release. This will be unsupported' +
      ' in the V release. Migrate objects to a new pool that uses a supported plugin and technique. ',
    deprecatedDetail,
  ],
] as const

export const profileHealth = ({ services, release }: Context): readonly (readonly [string, HealthCheck])[] =>
  release < SINCE.profileChecks
    ? []
    : CHECKS.flatMap(([code, summary, detailOf]) => {
        const profiles = sortedEntries(services.osdmap.map.erasureCodeProfiles, byBytes)
        const detail = profiles.flatMap(([name, profile]) => detailOf(name, profile))
        const check = { severity: HEALTH.WARN, summary, detail, count: BigInt(detail.length) }
        return detail.length === 0 ? [] : [[code, check] as const]
      })
