/** CRUSH locations of monitors, as commands write them: `datacenter=east rack=r1`. */

/**
 * Type → name, up to the first argument that is not a `type=name` pair; empty if the very first argument is not.
 *
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::parse_loc_map, whose callers detect a failure by the empty map.
 */
export const parseLocation = (args: readonly string[]): ReadonlyMap<string, string> => {
  const place = new Map<string, string>()
  for (const arg of args) {
    const at = arg.indexOf('=')
    // The pairs before an invalid argument are kept.
    if (at < 0 || at === arg.length - 1) break
    place.set(arg.slice(0, at), arg.slice(at + 1))
  }
  return place
}

export const notALocationText = (args: readonly string[]): string =>
  `We could not parse your input location to anything real; [${args.join(',')}] turned into an empty map!`
