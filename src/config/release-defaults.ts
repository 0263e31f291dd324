/** Options with the defaults of the cluster's release. `Options` itself has the defaults of release 16. */
import { Memo, tabulate } from '../base/memo.ts'
import { RELEASE } from '../codec/type/release.ts'
import { OPTIONS, optionsIn } from './option.ts'
import type { Options } from './options.ts'

const made = new Memo<Options, { readonly release: number; readonly options: Options }>()

/** `options` with the defaults of `release`. */
export const optionsOfRelease = (options: Options, release: number): Options => {
  const known = made.get(options)
  if (known?.release === release) return known.options
  const changed = options.withAll('default', changedDefaults(release)).options
  made.set(options, { release, options: changed })
  return changed
}

/** Since release 18, mon_cluster_log_level alone says which lines of the cluster log are written. */
const ONE_LEVEL = [['mon_cluster_log_to_syslog_level', 'debug']] as const

const changedDefaults = tabulate((release: number): readonly (readonly [name: string, text: string])[] => {
  const changed = [...optionsIn(release).values()].flatMap(({ name, type, default: text = '' }) => {
    const before = OPTIONS.get(name)
    // An option whose type has changed belongs to other daemons; a monitor does not use it.
    return before?.type !== type || (before.default ?? '') === text ? [] : [[name, text] as const]
  })
  return release >= RELEASE.reef ? [...changed, ...ONE_LEVEL] : changed
})
