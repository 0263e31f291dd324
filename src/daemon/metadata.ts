/**
 * Collects the host metadata that a monitor sends to its peers, and that `ceph mon metadata` shows.
 * Source: ceph src/common/util.cc collect_sys_info, src/mon/Monitor.cc collect_metadata.
 */
import { readFileSync } from 'node:fs'
import { arch, cpus, hostname, release, type, version } from 'node:os'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { printAddrvec, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { MONCLAVE_VERSION_FIELD } from '#ceph/codec/type/mon-metadata.ts'
import { MONCLAVE_VERSION } from '#io/version.ts'

// Maps Node's architecture names to the machine names of uname.
const UNAME_MACHINES: ReadonlyMap<string, string> = new Map([
  ['x64', 'x86_64'],
  ['arm64', 'aarch64'],
])

/** Returns the metadata sorted by key, in byte order. Unknown values are omitted. */
export const hostMetadata = (addrs: EntityAddrvec): ReadonlyMap<string, string> => {
  const memory = readKeyValues('/proc/meminfo', /^(\w+):\s+(\d+) kB$/gm)
  const distro = osRelease()
  const facts: readonly (readonly [string, string | undefined])[] = [
    ['addrs', printAddrvec(addrs)],
    ['arch', UNAME_MACHINES.get(arch()) ?? arch()],
    // Ceph's upgrade tests override a daemon's version with this variable. Source: ceph src/common/version.cc ceph_version_to_str.
    ['ceph_version_short', process.env['ceph_debug_version_for_testing']],
    ['compression_algorithms', 'none'],
    ['cpu', cpus()[0]?.model],
    ['device_ids', ''],
    ['device_paths', ''],
    ['devices', ''],
    ['distro', distro.get('ID')],
    ['distro_description', distro.get('PRETTY_NAME')],
    ['distro_version', distro.get('VERSION_ID')],
    ['hostname', hostname()],
    ...containerMetadata(),
    ['kernel_description', version()],
    ['kernel_version', release()],
    ['mem_swap_kb', memory.get('SwapTotal')],
    ['mem_total_kb', memory.get('MemTotal')],
    [MONCLAVE_VERSION_FIELD, MONCLAVE_VERSION],
    ['os', type()],
  ]
  const known = facts.flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]))
  return new Map(sortedEntries(new Map(known), byBytes))
}

// Names of the container and its host, from the environment, when the monitor runs in a container.
const containerMetadata = (): readonly (readonly [string, string | undefined])[] => {
  const { POD_NAME, CONTAINER_NAME, CONTAINER_IMAGE, NODE_NAME, POD_NAMESPACE } = process.env
  const isInContainer =
    POD_NAME !== undefined || CONTAINER_NAME !== undefined || CONTAINER_IMAGE !== undefined
  return [
    ['pod_name', POD_NAME],
    ['container_name', CONTAINER_NAME],
    ['container_image', CONTAINER_IMAGE],
    ['pod_namespace', isInContainer ? POD_NAMESPACE : undefined],
    ...(isInContainer && NODE_NAME !== undefined
      ? ([
          ['container_hostname', hostname()],
          ['hostname', NODE_NAME],
        ] as const)
      : []),
  ]
}

/** The fields of /etc/os-release. */
export const osRelease = (): ReadonlyMap<string, string> =>
  readKeyValues('/etc/os-release', /^(\w+)="?([^"\n]*)"?$/gm)

const readKeyValues = (path: string, line: RegExp): ReadonlyMap<string, string> => {
  const text = readText(path)
  return new Map([...text.matchAll(line)].map(([, key = '', value = '']) => [key, value]))
}

const readText = (path: string): string => {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
