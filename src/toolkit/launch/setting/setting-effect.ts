/** Finds the user's options that a local cluster accepts without effect. They get a warning, so that one list of options serves many clusters. */
import { releaseName } from '#ceph/codec/type/release.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { IGNORED_OPTIONS, OPTIONS, optionsForRelease } from '#ceph/config/option.ts'
import type { CephPrograms } from '../ceph/ceph-programs.ts'
import type { ClusterFiles } from '../local-cluster.ts'
import { confValue, isModuleOption, type Settings } from './settings.ts'

interface Context {
  readonly files: ClusterFiles
  readonly isNew: boolean
  readonly rgw: boolean
  readonly cephMon: boolean
  readonly release: number | undefined
  readonly programs: CephPrograms | undefined
}

const ADDRESS = /^(?:public|cluster)_(?:addrv?|bind_addr|network|network_interface)$/
const LOOPBACK = /^(?:lo)?$|(?<![\d.])(?:127\.|0\.0\.0\.0\/0)/
/** Of the options that only monitors read, judging by their names, clients read these two as well. */
const ONLY_FOR_MONITORS = /^(?:mon_(?!dns_srv_name|host_override)|paxos_)/

const whyIneffective = (name: string, value: string, context: Context): string | undefined => {
  const { files, isNew, rgw, release, programs } = context
  if (name === 'rgw_frontends' && rgw)
    return 'the gateway’s address is chosen with --rgw-address, --rgw-port and --rgw-tls (in the library: rgw.address, rgw.port and rgw.tls)'
  if (ADDRESS.test(name) && !LOOPBACK.test(value))
    return 'the monitors listen only on 127.0.0.1, and so does the gateway without --rgw-address'
  if (name === 'daemonize' && !/^(?:false|0)$/.test(value)) return 'the daemons run in the foreground'
  if (name === 'osd_uuid' && programs !== undefined) return 'each OSD gets a UUID of its own'
  if (!context.cephMon && IGNORED_OPTIONS.has(name) && ONLY_FOR_MONITORS.test(name))
    return 'Monclave’s monitors ignore it'
  const isOnlyForNew = OPTIONS.get(name)?.flags?.includes('cluster_create') === true
  if (isOnlyForNew && !isNew && confValue(files, name) !== value)
    return `it is read only when a cluster is created, and ${files.directory} has one already`
  if (programs === undefined || release === undefined || isModuleOption(name)) return undefined
  return [release, programs.release].some((one) => optionsForRelease(one).has(name))
    ? undefined
    : `release ${releaseName(release)} does not have it`
}

export const settingWarnings = (settings: Settings, context: Context): readonly string[] =>
  settings.flatMap(([name, value]) => {
    const why = whyIneffective(optionNameOf(name), value, context)
    return why === undefined ? [] : [`warning: the option ${optionNameOf(name)} may have no effect: ${why}`]
  })
