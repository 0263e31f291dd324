/**
 * The variables of `fs set`: the values that each accepts, its effect and its reply.
 *
 * Differs (output): a successful `fs set` of `balancer` or `bal_rank_mask` returns code 0; Ceph returns 1.
 * Source: ceph src/mon/FSCommands.cc SetHandler.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import { parseInteger } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Filesystem } from '#ceph/map/fs-map/fs-map.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { MDSMAP_FLAG, type MdsMap, type MdsMapExtras, DEFAULT_MDS_EXTRAS } from '#ceph/map/fs-map/mds-map.ts'
import { hasFlag } from '#ceph/map/fs-map/mds-map-query.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Session } from '../message/sender.ts'
import { parseBool } from './flag-text.ts'
import { type FsCommandInput, withMdsFields } from './fs-command.ts'
import { propose, type Outcome, refuse, noChange } from './outcome.ts'
import { withDaemonsFailed } from './remove-daemon.ts'

interface VariableInput extends FsCommandInput {
  readonly fs: Filesystem
  readonly name: string
  readonly value: string
  /** `--yes-i-really-really-mean-it`. */
  readonly isSure: boolean
  /** `--yes-i-really-mean-it`, which a change of max_mds needs while any MDS reports a health warning. */
  readonly isConfirmed?: boolean
}

type Setter = (input: VariableInput) => Outcome

export const MAX_MDS = 256
const STRIPE_UNIT_MIN = 65_536n
const SESSION_SECONDS_MIN = 30n
const U32_MAX = 0xffff_ffffn
const I32_MAX = 0x7fff_ffffn
const BALANCER_CHARS_MAX = 1024

const setFields = ({ pendings, fs }: VariableInput, fields: Partial<MdsMap>, text = ''): Outcome =>
  propose(withMdsFields(pendings, fs, fields), text)

const boolSetter =
  (run: (input: VariableInput, value: boolean) => Outcome): Setter =>
  (input) => {
    const parsed = parseBool(input.value)
    return E.isLeft(parsed) ? refuse(ERRNO.EINVAL, parsed.left) : run(input, parsed.right)
  }

interface Range {
  readonly min: bigint
  /** The maximum of the stored field; Ceph keeps only the low bits of a larger value. */
  readonly max: bigint
  readonly tooLow: string
}

const integerSetter =
  ({ min, max, tooLow }: Range, fields: (value: bigint) => Partial<MdsMap>): Setter =>
  (input) => {
    const { name, value } = input
    const parsed = parseInteger(value)
    if (E.isLeft(parsed)) return refuse(ERRNO.EINVAL, `${name} requires an integer value`)
    if (parsed.right < min) return refuse(ERRNO.ERANGE, `${name} ${tooLow}`)
    if (parsed.right > max) return refuse(ERRNO.ERANGE, `${name} must be at most ${max}`)
    return setFields(input, fields(parsed.right))
  }

/** Returns the MDSMap fields that switch a feature on or off. ever_allowed_features and explicitly_allowed_features only gain bits. */
const withFeature = (map: MdsMap, flag: number, isOn: boolean): Partial<MdsMap> =>
  isOn
    ? {
        flags: map.flags | flag,
        everAllowedFeatures: map.everAllowedFeatures | flag,
        explicitlyAllowedFeatures: map.explicitlyAllowedFeatures | flag,
      }
    : { flags: map.flags & ~flag }

// Differs (accepts): `fs set max_mds` needs no `--yes-i-really-mean-it` because of the health warnings of an MDS that has left the
// map. Ceph still counts the warnings of an MDS that was marked damaged or removed with `mds rm`.
const hasHealthWarnings = ({ context }: VariableInput): boolean =>
  context.release >= SINCE.confirmedMaxMds &&
  [...context.services.mdsmap.health.values()].some((metrics) => metrics.length > 0)

const setMaxMds: Setter = (input) => {
  if (hasHealthWarnings(input) && input.isConfirmed !== true)
    return refuse(
      ERRNO.EPERM,
      'One or more file system health warnings are present. Modifying the file system setting variable "max_mds" may' +
        ' not help troubleshoot or recover from these warnings and may further destabilize the system.' +
        ' If you really wish to proceed, run again with --yes-i-really-mean-it',
    )
  const { mdsMap } = input.fs
  const parsed = parseInteger(input.value)
  if (E.isLeft(parsed)) return refuse(ERRNO.EINVAL, parsed.left)
  const n = parsed.right
  if (n <= 0n) return refuse(ERRNO.EINVAL, 'You must specify at least one MDS')
  const hadSnaps = (mdsMap.everAllowedFeatures & MDSMAP_FLAG.ALLOW_SNAPS) !== 0
  if (n > 1n && n > mdsMap.maxMds && hadSnaps && !hasFlag(mdsMap, MDSMAP_FLAG.ALLOW_MULTIMDS_SNAPS))
    return refuse(
      ERRNO.EINVAL,
      'multi-active MDS is not allowed while there are snapshots possibly created by pre-mimic MDS',
    )
  if (n > MAX_MDS) return refuse(ERRNO.EINVAL, `may not have more than ${MAX_MDS} MDS ranks`)
  return setFields(input, { maxMds: Number(n), flags: mdsMap.flags & ~MDSMAP_FLAG.NOT_JOINABLE })
}

const setInlineData = boolSetter((input, isOn) => {
  if (isOn && !input.isSure)
    return refuse(
      ERRNO.EPERM,
      'Inline data support is deprecated and will be removed in a future release.' +
        ' Add --yes-i-really-really-mean-it if you are certain you want this enabled.',
    )
  return setFields(input, { inlineDataEnabled: isOn }, `inline data ${isOn ? 'enabled' : 'disabled'}`)
})

const setBalancer: Setter = (input) => {
  const { value } = input
  if (value.length > BALANCER_CHARS_MAX)
    return refuse(ERRNO.EINVAL, `the name of a balancer has at most ${BALANCER_CHARS_MAX} characters`)
  const text =
    value === '' ? 'unsetting the metadata load balancer' : `setting the metadata load balancer to ${value}`
  return setFields(input, { balancer: value }, text)
}

const setAllowNewSnaps = boolSetter((input, isOn) =>
  setFields(
    input,
    withFeature(input.fs.mdsMap, MDSMAP_FLAG.ALLOW_SNAPS, isOn),
    `${isOn ? 'enabled' : 'disabled'} new snapshots`,
  ),
)

const hasMdsKey = ({ identity }: Session): boolean => identity.entityName?.type === ENTITY_TYPE.mds

// Only an MDS may set this variable, so the session must have authenticated as one. Ceph instead checks for an extra argument that only
// an MDS sends, and that is in no command signature.
const setAllowMultimdsSnaps = boolSetter((input, isOn) =>
  hasMdsKey(input.session)
    ? setFields(
        input,
        withFeature(input.fs.mdsMap, MDSMAP_FLAG.ALLOW_MULTIMDS_SNAPS, isOn),
        `${isOn ? 'enabled' : 'disabled'} multimds with snapshot`,
      )
    : refuse(ERRNO.EPERM, 'Warning! This command is for MDS only. Do not run it manually'),
)

const setDown = boolSetter((input, isDown) => {
  const { fsName, maxMds: max, oldMaxMds } = input.fs.mdsMap
  if (isDown) return setFields(input, max > 0 ? { maxMds: 0, oldMaxMds: max } : {}, `${fsName} marked down. `)
  if (max > 0 && input.context.release >= SINCE.upKeepsMaxMds) return noChange(`${fsName} is already online`)
  const restoredMaxMds = oldMaxMds === 0 ? 1 : oldMaxMds
  return setFields(input, { maxMds: restoredMaxMds }, `${fsName} marked up, max_mds = ${restoredMaxMds}`)
})

const setJoinable = (input: VariableInput, isJoinable: boolean, warning = ''): Outcome => {
  const { fsName, flags } = input.fs.mdsMap
  const text = isJoinable
    ? ' marked joinable; MDS may join as newly active.'
    : ' marked not joinable; MDS cannot join as newly active.'
  return setFields(
    input,
    { flags: isJoinable ? flags & ~MDSMAP_FLAG.NOT_JOINABLE : flags | MDSMAP_FLAG.NOT_JOINABLE },
    fsName + text + warning,
  )
}

const CLUSTER_DOWN_WARNING =
  ' WARNING: cluster_down flag is deprecated and will be removed in a future version. Please use "joinable".'

// When the feature is switched off, the standby-replay daemons are failed, and restart as plain standbys.
const setAllowStandbyReplay = boolSetter((input, isOn) => {
  const { context, pendings, fs } = input
  const followers = [...fs.mdsMap.mdsInfo.values()].filter((info) => info.state === MDS_STATE.STANDBY_REPLAY)
  const gids = isOn ? [] : followers.map((info) => info.gid)
  const fields = withFeature(fs.mdsMap, MDSMAP_FLAG.ALLOW_STANDBY_REPLAY, isOn)
  return propose(withMdsFields(withDaemonsFailed(context, pendings, gids), fs, fields))
})

/** The client feature that each release added. `min_compat_client` requires the newest feature that the given release has. */
const RELEASE_FEATURES: readonly (readonly [release: number, feature: number])[] = [
  [RELEASE.octopus, 13],
  [RELEASE.nautilus, 12],
  [RELEASE.mimic, 8],
  [RELEASE.luminous, 7],
  [RELEASE.kraken, 6],
  [RELEASE.jewel, 5],
]

const setMinCompatClient: Setter = (input) => {
  const release = releaseOfName(input.value, input.context.release)
  if (release === undefined) return refuse(ERRNO.EINVAL, `version ${input.value} is not recognized`)
  const feature = RELEASE_FEATURES.find(([from]) => release >= from)?.[1]
  return setFields(
    input,
    { requiredClientFeatures: new Set(feature === undefined ? [] : [feature]) },
    'WARNING: setting min_compat_client is deprecated and may not do what you want.\n' +
      'The oldest release to set is octopus.\n' +
      'Please migrate to `ceph fs required_client_features ...`.',
  )
}

// Setting a flag to its current value gives the file system no new epoch, so its daemons and clients receive no map.
const flagSetter = (flag: number, describe: (isOn: boolean, isUnchanged: boolean) => string): Setter =>
  boolSetter((input, isOn) =>
    hasFlag(input.fs.mdsMap, flag) === isOn
      ? noChange(describe(isOn, true))
      : setFields(input, withFlag(input.fs.mdsMap, flag, isOn), describe(isOn, false)),
  )

const setRefuseClientSession = flagSetter(
  MDSMAP_FLAG.REFUSE_CLIENT_SESSION,
  (isOn, isUnchanged) =>
    `client(s) ${isUnchanged ? 'already ' : ''}${isOn ? 'blocked from establishing' : 'allowed to establish'} new session(s)`,
)

const setRefuseStandby = flagSetter(MDSMAP_FLAG.REFUSE_STANDBY_FOR_ANOTHER_FS, (isOn, isUnchanged) =>
  isUnchanged
    ? `to ${isOn ? 'refuse' : 'use'} standby for another fs is already ${isOn ? 'set' : 'allowed'}`
    : `${isOn ? 'set to refuse' : 'allowed to use'} standby for another fs`,
)

const withFlag = ({ flags }: MdsMap, flag: number, isOn: boolean): Partial<MdsMap> => ({
  flags: isOn ? flags | flag : flags & ~flag,
})

const withExtras = (
  { extras = DEFAULT_MDS_EXTRAS }: MdsMap,
  changes: Partial<MdsMapExtras>,
): Partial<MdsMap> => ({
  extras: { ...extras, ...changes },
})

// Each rank is a bit: 0x3 means the first two ranks.
// Differs (refuses): a `bal_rank_mask` must be hexadecimal throughout. Ceph reads `3z` as 3.
const RANK_MASK = /^(0x)?[0-9a-f]*$/i

const setBalRankMask: Setter = (input) => {
  const { value: mask, fs } = input
  if (mask === '') return refuse(ERRNO.EINVAL, 'bal_rank_mask may not be empty')
  if (!['all', '-1'].includes(mask) && !RANK_MASK.test(mask))
    return refuse(ERRNO.EINVAL, 'invalid hex value ')
  const digits = mask.replace(/^0x/i, '')
  if (4 * digits.length > MAX_MDS) return refuse(ERRNO.EINVAL, `a value exceeds max_mds ${MAX_MDS}`)
  if (/^(00+)?$/.test(digits)) return refuse(ERRNO.EINVAL, 'at least one rank must be set')
  return setFields(
    input,
    withExtras(fs.mdsMap, { balRankMask: mask }),
    `setting the metadata balancer rank mask to ${mask}`,
  )
}

// Differs (refuses): `fs set` refuses a negative `max_xattr_size`; Ceph reads it as a huge size.
const setMaxXattrSize: Setter = (input) => {
  const size = parseInteger(input.value)
  if (E.isLeft(size) || size.right < 0n)
    return refuse(ERRNO.EINVAL, 'max_xattr_size requires an integer value')
  return setFields(input, withExtras(input.fs.mdsMap, { maxXattrSize: size.right }))
}

/** The variables that were added in Ceph 18. */
const REEF_SETTERS: ReadonlyMap<string, Setter> = new Map([
  ['refuse_client_session', setRefuseClientSession],
  ['refuse_standby_for_another_fs', setRefuseStandby],
  [
    'balance_automate',
    boolSetter((input, isOn) =>
      setFields(input, withFlag(input.fs.mdsMap, MDSMAP_FLAG.BALANCE_AUTOMATE, isOn)),
    ),
  ],
  ['bal_rank_mask', setBalRankMask],
  ['max_xattr_size', setMaxXattrSize],
])

const SETTERS: ReadonlyMap<string, Setter> = new Map([
  ['max_mds', setMaxMds],
  ['inline_data', setInlineData],
  ['balancer', setBalancer],
  [
    'max_file_size',
    integerSetter(
      { min: STRIPE_UNIT_MIN, max: (1n << 63n) - 1n, tooLow: `must at least ${STRIPE_UNIT_MIN}` },
      (maxFileSize) => ({ maxFileSize }),
    ),
  ],
  ['allow_new_snaps', setAllowNewSnaps],
  [
    'allow_multimds',
    () =>
      noChange(
        'Multiple MDS is always enabled. Use the max_mds parameter to control the number of active MDSs' +
          ' allowed. This command is DEPRECATED and will be REMOVED from future releases.',
      ),
  ],
  ['allow_multimds_snaps', setAllowMultimdsSnaps],
  [
    'allow_dirfrags',
    () =>
      noChange(
        'Directory fragmentation is now permanently enabled.' +
          ' This command is DEPRECATED and will be REMOVED from future releases.',
      ),
  ],
  ['down', setDown],
  ['joinable', boolSetter((input, isJoinable) => setJoinable(input, isJoinable))],
  ['cluster_down', boolSetter((input, isDown) => setJoinable(input, !isDown, CLUSTER_DOWN_WARNING))],
  [
    'standby_count_wanted',
    integerSetter({ min: 0n, max: I32_MAX, tooLow: 'must be non-negative' }, (n) => ({
      standbyCountWanted: Number(n),
    })),
  ],
  [
    'session_timeout',
    integerSetter(
      { min: SESSION_SECONDS_MIN, max: U32_MAX, tooLow: `must be at least ${SESSION_SECONDS_MIN}s` },
      (n) => ({ sessionTimeoutSec: Number(n) }),
    ),
  ],
  [
    'session_autoclose',
    integerSetter(
      { min: SESSION_SECONDS_MIN, max: U32_MAX, tooLow: `must be at least ${SESSION_SECONDS_MIN}s` },
      (n) => ({ sessionAutocloseSec: Number(n) }),
    ),
  ],
  ['allow_standby_replay', setAllowStandbyReplay],
  ['min_compat_client', setMinCompatClient],
])

export const setVariable = (input: VariableInput): Outcome =>
  SETTERS.get(input.name)?.(input) ??
  (input.context.release >= SINCE.mdsMapExtras ? REEF_SETTERS.get(input.name)?.(input) : undefined) ??
  refuse(ERRNO.EINVAL, `unknown variable ${input.name}`)
