/**
 * Applies the cluster's configuration database to this monitor's own options. Options that cannot change at runtime are skipped,
 * and so are options whose values are paths.
 *
 * Differs (refuses): Ceph also reads options whose values are paths from the configuration database; this monitor ignores them there.
 * Source: ceph src/mon/ConfigMonitor.cc ConfigMonitor::load_config; src/common/config.cc md_config_t::set_mon_vals.
 */
import { MONITOR_PATH_OPTIONS, PATH_OPTION_HINT } from '#ceph/config/guarded-option.ts'
import { IGNORED_OPTIONS } from '#ceph/config/option.ts'
import type { OptionError } from '#ceph/config/options.ts'
import { optionsOf, releaseOf } from '#monitor/core/context.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { ownConfig } from '#service/config/entity-config.ts'
import { isReadFromDatabase, locksEverybodyOut, storedOptionNotice } from '#service/config/option-notice.ts'
import type { ServiceStates } from '#service/contract.ts'
import { adoptOptions } from './adopt-options.ts'

// Describes an error without the value, which may be a password that was meant for another option.
const describeOptionError = (error: OptionError): string =>
  error._tag === 'InvalidValue'
    ? `failed to set ${error.name}: its value in the configuration database is invalid`
    : `failed to set ${error.name}`

/** Applies the configuration database after it has changed; `before` is the state before the change. */
export const adoptOwnConfig = (turn: Turn<'option'>, before: ServiceStates): void => {
  const { options: current, name } = turn.state.config
  const host = optionsOf(turn.state).string('host')
  const values = ownConfig(turn.state.services, name, host)
  const release = releaseOf(turn.state)
  const { options, errors } = current.withMonValues(
    new Map(
      [...values].filter(
        ([option, value]) => isReadFromDatabase(option, release) && !locksEverybodyOut(option, value),
      ),
    ),
  )
  for (const error of errors) turn.log(0, describeOptionError(error))
  const previousValues = ownConfig(before, name, host)
  for (const [option, value] of values) {
    if (previousValues.get(option) === value) continue
    const notice =
      MONITOR_PATH_OPTIONS.has(option) && !IGNORED_OPTIONS.has(option)
        ? `${option} of the configuration database is ignored: ${PATH_OPTION_HINT}`
        : storedOptionNotice('mon', option, value, release)
    if (notice !== undefined) turn.log(0, notice)
  }
  adoptOptions(turn, options)
}
