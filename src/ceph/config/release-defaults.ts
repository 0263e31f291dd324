/** Options with the defaults of the cluster's release. `Options` itself has the defaults of release 16. */
import { Memo, memoizeByValue } from '#base/memo.ts'
import { SINCE } from '../map/release-rule.ts'
import { OPTIONS, optionsForRelease } from './option.ts'
import type { Options } from './options.ts'

const releaseOptionsMemo = new Memo<Options, { readonly release: number; readonly options: Options }>()

/** Returns `options` with the defaults of `release`. */
export const optionsOfRelease = (options: Options, release: number): Options => {
  const cached = releaseOptionsMemo.get(options)
  if (cached?.release === release) return cached.options
  // A default from the command line, as in `--default-log-to-file`, is kept.
  const defaults = changedDefaults(release).filter(
    ([name]) => options.values.get(name)?.has('default') !== true,
  )
  const releaseOptions = withStartupValues(
    options.withAll('default', defaults, optionsForRelease(release)).options,
    release,
  )
  releaseOptionsMemo.set(options, { release, options: releaseOptions })
  return releaseOptions
}

/**
 * Sets the two options that Ceph sets at startup since release 17: `host` to the host name if it is empty, and the default of
 * `rbd_qos_exclude_ops` to its normalized form.
 * Source: `config diff` of ceph-mon 17.2.9 and 18.2.7.
 */
export const withStartupValues = (options: Options, release: number): Options => {
  if (release < SINCE.startupValues) return options
  const host = options.string('host') === '' ? [['host', options.identity.host] as const] : []
  return options.withAll('override', host).options.withAll('default', [['rbd_qos_exclude_ops', '0']]).options
}

/** Since release 18, mon_cluster_log_level alone filters the cluster log, so the separate level for syslog must allow every line. */
const SYSLOG_LEVEL_DEFAULT = [['mon_cluster_log_to_syslog_level', 'debug']] as const

const changedDefaults = memoizeByValue(
  (release: number): readonly (readonly [name: string, text: string])[] => {
    const defaults = [...optionsForRelease(release).values()].flatMap((option) => {
      const { name, type } = option
      const text = option.daemonDefault ?? option.default ?? ''
      const pacificOption = OPTIONS.get(name)
      return pacificOption?.type === type &&
        (pacificOption.daemonDefault ?? pacificOption.default ?? '') === text
        ? []
        : [[name, text] as const]
    })
    return release >= SINCE.oneClusterLogLevel ? [...defaults, ...SYSLOG_LEVEL_DEFAULT] : defaults
  },
)
