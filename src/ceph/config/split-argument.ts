/**
 * One command-line argument, split into name and value: `--mon-lease=5` has the name `--mon_lease` and the value `5`.
 *
 * In an option name, dashes and underscores are equivalent; the value is kept as it is. Short names may have a value too:
 * `-c=FILE`.
 *
 * Source: ceph src/common/ceph_argparse.cc dashes_to_underscores, va_ceph_argparse_witharg.
 */
export interface SplitArgument {
  readonly name: string
  /** The inline value after the first `=`; undefined if the argument has none, or is not an option. */
  readonly inline: string | undefined
}

const DASH_PREFIX_LENGTH = 2

export const splitArgument = (arg: string): SplitArgument => {
  if (!arg.startsWith('-')) return { name: arg, inline: undefined }
  const equalsIndex = arg.indexOf('=')
  const name = equalsIndex < 0 ? arg : arg.slice(0, equalsIndex)
  return {
    name: name.slice(0, DASH_PREFIX_LENGTH) + name.slice(DASH_PREFIX_LENGTH).replaceAll('-', '_'),
    inline: equalsIndex < 0 ? undefined : arg.slice(equalsIndex + 1),
  }
}
