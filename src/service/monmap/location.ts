/** Parses the CRUSH location of a monitor from command arguments: `datacenter=east rack=r1`. */

/**
 * Returns a map from type to name. Parsing stops at the first argument that is not a `type=name` pair, so the map may be empty.
 *
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::parse_loc_map, whose callers detect a failure by the empty map.
 */
export const parseLocation = (args: readonly string[]): ReadonlyMap<string, string> => {
  const location = new Map<string, string>()
  for (const arg of args) {
    const at = arg.indexOf('=')
    // The pairs before an invalid argument are kept.
    if (at < 0 || at === arg.length - 1) break
    location.set(arg.slice(0, at), arg.slice(at + 1))
  }
  return location
}

export const notALocationText = (args: readonly string[]): string =>
  `We could not parse your input location to anything real; [${args.join(',')}] turned into an empty map!`
