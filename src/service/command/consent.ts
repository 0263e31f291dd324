/**
 * Flags of commands, such as `--yes-i-really-mean-it`. Every command that needs a confirmation flag reads it through this file. A flag
 * is set by JSON true or by its command-line spelling as a string, and by nothing else. A client older than Nautilus sends that string.
 *
 * Source: ceph src/common/cmdparse.cc cmd_getval for bool, cmddesc_get_prenautilus_compat.
 */

/** The command-line spelling of the flag named `name`: `--yes-i-really-mean-it` for `yes_i_really_mean_it`. */
export const flagSpellingOf = (name: string): string => `--${name.replaceAll('_', '-')}`

/** Whether `value` sets the flag with this `spelling`; undefined if `value` is neither that string nor a boolean. */
export const isFlagGiven = (spelling: string, value: unknown): boolean | undefined =>
  value === spelling ? true : typeof value === 'boolean' ? value : undefined
