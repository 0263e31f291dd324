/**
 * The replies of the commands that change this monitor's options, or show the changes.
 *
 * Source: ceph src/common/ceph_context.cc CephContext::_do_command.
 * Differs (output): the options for which `injectargs` replies "not observed" are those of Ceph 16. Later releases observe more, such as
 * mon_enable_op_tracker.
 */
import * as E from 'fp-ts/lib/Either.js'
import { type Json, JsonNumber } from '#base/json.ts'
import type { Setting } from '#ceph/config/argument.ts'
import { optionNamed, optionsForRelease } from '#ceph/config/option.ts'
import { type OptionError, type Options } from '#ceph/config/options.ts'
import { optionsOfRelease, withStartupValues } from '#ceph/config/release-defaults.ts'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { optionsOf, releaseOf } from '#monitor/core/context.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, ParsedCommand } from '#service/contract.ts'

const NOT_OBSERVED = '(not observed, change may require restart) '

/**
 * Returns `NAME = 'VALUE' ` for an option whose runtime override has changed, even if its effective value has not. Returns an empty string
 * for debug levels.
 *
 * Differs (timing): For some options, `config set` and `injectargs` reply "not observed, change may require restart" as in Ceph,
 *          but this monitor applies the change at once.
 * Differs (output): `config set`, `config unset` and `injectargs` for one monitor reply with the option's new value; Ceph 18 and 20
 *          print `''`.
 * Source: ceph src/common/config_obs_mgr.h ObserverMgr::for_each_change; src/common/config_values.cc set_value.
 */
export const changeText = (before: Options, after: Options, name: string): string => {
  const option = optionNamed(name)
  if (option.subsystem === true || before.override(name) === after.override(name)) return ''
  return `${name} = '${after.text(name)}' ${option.observed === true ? '' : NOT_OBSERVED}`
}

/**
 * The output of `config diff`.
 * Differs (output): `config diff` includes Monclave's own options, and omits `no_config_file` and `tmp_dir` unless they were set.
 */
export const configDiffJson = (state: MonitorState, { format }: ParsedCommand): Json => {
  const release = releaseOf(state)
  const localOptions = withStartupValues(state.config.options, release)
  const isShown = (name: string): boolean =>
    optionsForRelease(release).has(name) || localOptions.levelOf(name) !== 'default'
  const hasNull = release >= SINCE.nullInConfigDiff && /^(plain|json)/.test(format)
  return optionsOf(state).diff(
    localOptions.changed().filter(isShown),
    hasNull ? new JsonNumber('null') : undefined,
  )
}

/** Returns `options` with a runtime change, which is validated against the types and defaults of the cluster's release. */
export const withChange = (
  state: MonitorState,
  options: Options,
  { name, text, isDefault }: Setting & { readonly text: string },
): E.Either<OptionError, Options> => {
  const release = releaseOf(state)
  const [level, schema] = [isDefault ? 'default' : 'override', optionsForRelease(release)] as const
  const checked = optionsOfRelease(options, release).withRuntimeChange(name, text, level, schema)
  return E.flatMap(checked, () => options.with(level, name, text, schema))
}

export const errnoOf = (error: OptionError): number =>
  error._tag === 'UnknownOption' ? ERRNO.ENOENT : error._tag === 'NotAtRuntime' ? ERRNO.EPERM : ERRNO.EINVAL

export const optionErrorReply = (error: OptionError, text: string): CommandReply => ({
  ...failed(ERRNO.EINVAL, text),
  code: -errnoOf(error),
})
