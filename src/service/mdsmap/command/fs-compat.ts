/**
 * `fs compat NAME SUBOP FEATURE [TEXT]`: adds a feature to a file system's compat set, or removes one.
 *
 * Source: ceph src/mon/FSCommands.cc CompatSetHandler.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry, withoutEntry } from '#base/ordered.ts'
import type { CompatFeatures } from '#ceph/codec/type/compat-set.ts'
import { ERRNO } from '#ceph/errno.ts'
import { filesystemCommand, withMdsFields } from '../fs-command.ts'
import { propose, type Outcome, refuse } from '../outcome.ts'

const SUBOPS = ['add_compat', 'add_incompat', 'rm_compat', 'rm_incompat'] as const

/** Differs (safe): `fs compat` refuses a feature number above 63; Ceph's monitor crashes on it. */
const FEATURE_MAX = 63
const FEATURE_CHARS_MAX = 128

export const fsCompat = filesystemCommand({
  signature:
    'fs compat name=fs_name,type=CephString name=subop,type=CephChoices,strings=rm_compat|rm_incompat|add_compat|add_incompat name=feature,type=CephInt name=feature_str,type=CephString,req=false ',
  help: 'manipulate compat settings',
  module: 'fs',
  perms: 'rw',
  absent: 'Invalid feature',
  change: ({ pendings }, fs, { subop: subopText, feature, feature_str: name = '' }) => {
    const subop = SUBOPS.find((candidate) => candidate === subopText)
    if (subop === undefined)
      return refuse(ERRNO.EINVAL, `subop \`${subopText}' not recognized. Must be one of: ${SUBOPS.join(',')}`)
    if (feature <= 0 || feature > FEATURE_MAX) return refuse(ERRNO.EINVAL, 'Invalid feature')
    // No daemon may be attached: even a standby-replay daemon must support every feature.
    if (fs.mdsMap.mdsInfo.size > 0)
      return refuse(ERRNO.EBUSY, 'file system must be failed or down; use `ceph fs fail` to bring down')
    const { compat } = fs.mdsMap
    const kind = subop.endsWith('incompat') ? 'incompat' : 'compat'
    const change = subop.startsWith('rm')
      ? removeFeature(compat[kind], BigInt(feature), kind)
      : addFeature(compat[kind], BigInt(feature), name, kind)
    return E.isLeft(change)
      ? change.left
      : propose(
          withMdsFields(pendings, fs, { compat: { ...compat, [kind]: change.right.features } }),
          change.right.text,
        )
  },
})

type FeatureChange = E.Either<Outcome, { readonly features: CompatFeatures; readonly text: string }>

const removeFeature = (features: CompatFeatures, id: bigint, kind: string): FeatureChange =>
  E.right({
    features: withoutEntry(features, id),
    text: `${features.has(id) ? '' : 'already '}removed ${kind} feature ${id}`,
  })

const addFeature = (features: CompatFeatures, id: bigint, name: string, kind: string): FeatureChange => {
  if (name === '') return E.left(refuse(ERRNO.EINVAL, 'adding a feature requires a feature string'))
  if (name.length > FEATURE_CHARS_MAX)
    return E.left(refuse(ERRNO.EINVAL, `a feature string has at most ${FEATURE_CHARS_MAX} characters`))
  const existingName = features.get(id)
  if (existingName === undefined)
    return E.right({
      features: withEntry(features, id, name),
      text: `added ${kind} feature F(${id}, "${name}")`,
    })
  return existingName === name
    ? E.right({ features, text: 'feature already exists' })
    : E.left(refuse(ERRNO.EEXIST, `feature with differing name \`${existingName}' exists`))
}
