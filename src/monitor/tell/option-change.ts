/**
 * The replies of the commands that change this monitor's options.
 *
 * Source: ceph src/common/ceph_context.cc CephContext::_do_command.
 */
import { type OptionError, type Options } from '../../config/options.ts'
import { optionNamed } from '../../config/option.ts'
import type { CommandReply } from '../../service/contract.ts'
import { ERRNO } from '../../service/errno.ts'
import { failed } from '../../service/reply.ts'

const NOT_OBSERVED = '(not observed, change may require restart) '

/**
 * `NAME = 'VALUE' ` for an option whose run-time value has changed, even if the value in force has not. Empty for debug
 * levels.
 *
 * Differs (timing): after a change of some options the reply says "not observed, change may require restart", in Ceph's words,
 *          but this monitor applies the change at once.
 * Differs (output): `config set` and `injectargs` for one monitor reply with the option's new value; Ceph 18 and 20 print `''`.
 * Source: ceph src/common/config_obs_mgr.h ObserverMgr::for_each_change; src/common/config_values.cc set_value.
 */
export const changeText = (before: Options, after: Options, name: string): string => {
  const option = optionNamed(name)
  if (option.subsystem === true || before.override(name) === after.override(name)) return ''
  return `${name} = '${after.text(name)}' ${option.observed === true ? '' : NOT_OBSERVED}`
}

export const errnoOf = (error: OptionError): number =>
  error._tag === 'UnknownOption' ? ERRNO.ENOENT : error._tag === 'NotAtRuntime' ? ERRNO.EPERM : ERRNO.EINVAL

export const refusedOption = (error: OptionError, text: string): CommandReply => ({
  ...failed(ERRNO.EINVAL, text),
  code: -errnoOf(error),
})
