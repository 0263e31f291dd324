/**
 * Explicit placement of PGs: shared code of `osd pg-upmap`, `osd pg-upmap-items`, `osd pg-upmap-primary` and
 * their `rm-` forms.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Incremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { CommandUpdate } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { Command, CommandReply, Context, Request, ServicePendings } from '#service/contract.ts'
import { withInc } from '../pending.ts'
import { type KnownPg, readPg } from './known-pg.ts'

type UpmapKind = 'Upmap' | 'UpmapItems' | 'UpmapPrimaries'

/** The change to the incremental, and the reply's text. */
interface UpmapChange {
  readonly inc: Partial<Incremental>
  readonly text: string
}

interface UpmapInput<Args> {
  readonly map: OsdMap
  readonly pg: KnownPg
  readonly args: Args
}

// OSDs of all releases that a cluster can require understand upmaps, so their features are not checked.
/** The error reply while require_min_compat_client or require_osd_release is too old for this kind of upmap; otherwise undefined. */
export const checkUpmapSupport = (map: OsdMap, kind: UpmapKind): CommandReply | undefined => {
  const [release, feature] =
    kind === 'UpmapPrimaries' ? [RELEASE.reef, 'pg-upmap-primary'] : [RELEASE.luminous, 'pg-upmap']
  const [clientRelease = '', requiredRelease = '', osdRelease = ''] = [
    map.requireMinCompatClient,
    release,
    map.requireOsdRelease,
  ].map(releaseName)
  // Maps are encoded for require_osd_release, and encodings before Reef have no pg_upmap_primaries.
  // Differs (safe): commands for upmap primaries need require_osd_release reef. Ceph checks only the features of the OSDs, and aborts
  // when it encodes the map.
  if (kind === 'UpmapPrimaries' && map.requireOsdRelease < release)
    return failed(
      ERRNO.EPERM,
      `require_osd_release ${osdRelease} < ${requiredRelease}, which is required for ${feature}`,
    )
  return map.requireMinCompatClient < release
    ? failed(
        ERRNO.EPERM,
        `min_compat_client ${clientRelease} < ${requiredRelease}, which is required for ${feature}. ` +
          `Try 'ceph osd set-require-min-compat-client ${requiredRelease}' before using the new interface`,
      )
    : undefined
}

export const invalidUpmap = (text: string): E.Either<CommandReply, never> =>
  E.left(failed(ERRNO.EINVAL, text))
export const missingOsdError = (osd: number, warnings = ''): E.Either<CommandReply, never> =>
  E.left(failed(ERRNO.ENOENT, `${warnings}osd.${osd} does not exist`))

export const NO_VALID_ITEMS_ERROR = 'no valid upmap items(pairs) is specified'

/** Creates the update handler of a command that changes a PG's upmap. */
export const changeUpmap =
  <Args extends { readonly pgid: string }>(
    kind: UpmapKind,
    change: (input: UpmapInput<Args>) => E.Either<CommandReply, UpmapChange>,
  ) =>
  (context: Context, pendings: ServicePendings, request: Request, { args }: Command<Args>): CommandUpdate => {
    const { map } = context.services.osdmap
    const refusal = checkUpmapSupport(map, kind)
    if (refusal !== undefined) return replied(request, refusal)
    const pg = readPg(context, args.pgid)
    if (E.isLeft(pg)) return pg
    const result = change({ map, pg: pg.right, args })
    if (E.isLeft(result)) return result
    const osdmap = withInc(pendings.osdmap, result.right.inc)
    return prepared(request, { osdmap }, done(result.right.text))
  }

/** Arguments of the commands that list OSD ids. */
export interface UpmapArgs {
  readonly pgid: string
  readonly id: readonly number[]
}
