/**
 * Reads an erasure code profile as its plugin does: fills in defaults, checks limits, and calculates the number and size of
 * chunks. The monitor encodes no data, so it does not need the plugins themselves.
 *
 * Differs (output): Ceph reports `load: shec` or `load: clay` when it first uses that erasure code plugin; Monclave does not.
 * Source: ceph src/erasure-code/ErasureCodePlugin.cc ErasureCodePluginRegistry::factory.
 */
import * as E from 'fp-ts/lib/Either.js'
import { memoize } from '#base/memo.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { clay } from './erasure-clay.ts'
import { isa } from './erasure-isa.ts'
import { jerasure } from './erasure-jerasure.ts'
import { lrc } from './erasure-lrc.ts'
import { shec } from './erasure-shec.ts'
import { type Profile, ProfileReader } from './profile-reader.ts'

export interface ErasureCode {
  /** The profile with defaults filled in. */
  readonly profile: Profile
  readonly dataChunks: number
  readonly codingChunks: number
  /** Returns the chunk size for an object of `objectBytes` bytes. */
  readonly chunkBytes: (objectBytes: number) => number
  /** Only for codes that not every k chunks can decode: whether the `lost` chunks can be rebuilt; undefined if that is unknown. */
  readonly canRepair?: (lost: readonly number[]) => boolean | undefined
  /** Steps of its CRUSH rule; undefined for a single step over the failure domain. */
  readonly ruleSteps?: readonly RuleStep[]
}

export interface RuleStep {
  /** True for a `chooseleaf` step, false for `choose`. */
  readonly isLeaf: boolean
  /** Name of a CRUSH type. */
  readonly type: string
  /** How many items the step chooses; 0 means one per chunk. */
  readonly count: number
}

type LoadResult = E.Either<CommandReply, ErasureCode>

/** Reads a profile; `load` is for plugins that use other plugins. */
export type Plugin = (
  reader: ProfileReader,
  load: (profile: Profile) => LoadResult,
  release: number,
) => LoadResult

const PLUGINS: ReadonlyMap<string, Plugin> = new Map([
  ['jerasure', jerasure],
  ['isa', isa],
  ['lrc', lrc],
  ['shec', shec],
  ['clay', clay],
])

/** The plugin that replaces a CPU-specific plugin name of old clusters, such as `jerasure_sse4`; undefined for other names. */
export const replacementPluginOf = (plugin: string): string | undefined =>
  /^(jerasure|shec)_(?:generic|sse3|sse4|neon)$/.exec(plugin)?.[1]

export const isKnownPlugin = (name: string): boolean => PLUGINS.has(replacementPluginOf(name) ?? name)

/**
 * The erasure code of a profile.
 *
 * Errors: the plugin's error message; an unknown plugin.
 */
export const loadErasureCode = (
  requested: Profile,
  context: Pick<Context, 'options' | 'release'>,
): LoadResult => loadFrom(context.options.string('erasure_code_dir'), requested, context.release)

/** Loads a profile with its plugin. `directory` (erasure_code_dir) appears only in the message for an unknown plugin. */
const loadFrom = (directory: string, requested: Profile, release: number): LoadResult => {
  const name = requested.get('plugin') ?? ''
  const plugin = PLUGINS.get(replacementPluginOf(name) ?? name)
  return plugin === undefined
    ? E.left(failed(ERRNO.EIO, noSuchPlugin(directory, name)))
    : plugin(new ProfileReader(requested), (profile) => loadFrom(directory, profile, release), release)
}

// Releases up to 20 only refuse more profiles than 16 does. Release 21 accepts larger isa layers in an lrc profile.
const codeOfProfile = memoize((profile: Profile): LoadResult =>
  E.alt(() => loadFrom('', profile, RELEASE.umbrella))(loadFrom('', profile, RELEASE.pacific)),
)

/** The erasure code of a pool; undefined if its profile is missing or cannot be loaded. */
export const erasureCodeOf = ({ erasureCodeProfiles }: OsdMap, pool: Pool): ErasureCode | undefined => {
  const profile = erasureCodeProfiles.get(pool.erasureCodeProfile)
  const code = profile && codeOfProfile(profile)
  return code !== undefined && E.isRight(code) ? code.right : undefined
}

/** A profile's number of data chunks; its `k` if it cannot be loaded, for example because its plugin is unknown. */
const dataChunksOfProfile = (profile: Profile): number => {
  const code = codeOfProfile(profile)
  return E.isRight(code) ? code.right.dataChunks : Number(profile.get('k'))
}

/** The pool's data chunk count (k); 1 for a replicated pool. Each replica or shard holds 1/k of an object's bytes. */
export const dataChunksOf = ({ erasureCodeProfiles }: OsdMap, pool: Pool): number => {
  if (pool.type === POOL_TYPE.replicated) return 1
  const profile = erasureCodeProfiles.get(pool.erasureCodeProfile)
  const chunks = profile === undefined ? 0 : dataChunksOfProfile(profile)
  return chunks >= 1 ? chunks : Math.max(1, pool.minSize - 1)
}

/**
 * The shard of each chunk, data chunks first. Chunks take the places of `D` in the profile's `mapping` first, and then its other places: with k = 2,
 * `D_D` gives shards 0 and 2. Source: ceph src/erasure-code/ErasureCode.cc ErasureCode::to_mapping.
 */
export const shardsOf = ({ profile, dataChunks, codingChunks }: ErasureCode): readonly number[] => {
  const mapping = profile.get('mapping') ?? ''
  const places = Array.from({ length: mapping.length }, (_, place) => place)
  const shards = [...places.filter((i) => mapping[i] === 'D'), ...places.filter((i) => mapping[i] !== 'D')]
  return Array.from({ length: dataChunks + codingChunks }, (_, chunk) => shards[chunk] ?? chunk)
}

export const dataShardsOf = (code: ErasureCode): readonly number[] => shardsOf(code).slice(0, code.dataChunks)

/** Whether a profile supports allow_ec_optimizations. Source: ceph src/erasure-code, the uses of FLAG_EC_PLUGIN_OPTIMIZED_SUPPORTED. */
export const supportsOptimizations = (profile: Profile): boolean => {
  const name = profile.get('plugin') ?? ''
  const plugin = replacementPluginOf(name) ?? name
  return plugin === 'isa' || (plugin === 'jerasure' && profile.get('technique') === 'reed_sol_van')
}

const noSuchPlugin = (directory: string, plugin: string): string => {
  const file = `${directory}/libec_${plugin}.so`
  return `load dlopen(${file}): ${file}: cannot open shared object file: No such file or directory`
}
