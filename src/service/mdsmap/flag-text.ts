/**
 * Formats a file system's flags by name, as releases from 17 on show them.
 *
 * Source: ceph src/mds/MDSMap.cc dump_flags_state, print_flags.
 */
import { MDSMAP_FLAG } from '#ceph/map/fs-map/mds-map.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import * as E from 'fp-ts/lib/Either.js'
import { parseInteger } from '#ceph/config/parse-number.ts'

/** Maps each flag's name to whether it is set. */
export const flagsState = (flags: number, release: number): Readonly<Record<string, boolean>> => {
  const has = (flag: number): boolean => (flags & flag) !== 0
  return {
    joinable: !has(MDSMAP_FLAG.NOT_JOINABLE),
    allow_snaps: has(MDSMAP_FLAG.ALLOW_SNAPS),
    allow_multimds_snaps: has(MDSMAP_FLAG.ALLOW_MULTIMDS_SNAPS),
    allow_standby_replay: has(MDSMAP_FLAG.ALLOW_STANDBY_REPLAY),
    ...(release >= SINCE.mdsMapExtras && {
      refuse_client_session: has(MDSMAP_FLAG.REFUSE_CLIENT_SESSION),
      refuse_standby_for_another_fs: has(MDSMAP_FLAG.REFUSE_STANDBY_FOR_ANOTHER_FS),
      balance_automate: has(MDSMAP_FLAG.BALANCE_AUTOMATE),
    }),
  }
}

/** Prints the flags that are set, each after a space: ` joinable allow_snaps`. */
export const printFlags = (flags: number, release: number): string =>
  Object.entries(flagsState(flags, release))
    .map(([name, isSet]) => (isSet ? ` ${name}` : ''))
    .join('')

/** Parses a boolean as `fs set` accepts it. Source: ceph src/mon/CommandHandler.cc CommandHandler::parse_bool. */
export const parseBool = (text: string): E.Either<string, boolean> => {
  const number = parseInteger(text)
  const n = E.isRight(number) ? number.right : undefined
  if (text === 'false' || text === 'no' || n === 0n) return E.right(false)
  if (text === 'true' || text === 'yes' || n === 1n) return E.right(true)
  return E.left('value must be false|no|0 or true|yes|1')
}
