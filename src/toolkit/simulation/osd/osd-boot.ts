/** The addresses of a simulated OSD, and the message with which it boots. */
import { type EntityAddrvec, entityAddr, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { releaseInfoOf, printVersion } from '#ceph/map/release.ts'
import type { MOSDBoot } from '#ceph/message/osd-boot.ts'
import type { OsdDevice, OsdSettings, OsdState } from './osd-state.ts'

interface OsdAddrs {
  readonly client: EntityAddrvec
  readonly cluster: EntityAddrvec
  readonly hbBack: EntityAddrvec
  readonly hbFront: EntityAddrvec
}

export const OSDS_PER_HOST = 24
const FIRST_PORT = 6800
const PORTS_PER_OSD = 4
/** The port offset at which an OSD rebinds after it was marked down. */
const REBIND_PORT_OFFSET = PORTS_PER_OSD * OSDS_PER_HOST
/** Source: ceph src/include/ceph_features.h CEPH_FEATURES_ALL, as 16.2.15 sends it. */
const FEATURES_ALL = 4540138314316775423n

export const hostOf = (osd: number): string => `host${Math.floor(osd / OSDS_PER_HOST)}`

/**
 * Returns the addresses that an OSD reports. An OSD that listens uses one address for all purposes, as simulated OSDs do not talk to each
 * other. An OSD that does not listen reports loopback addresses derived from its id.
 */
export const addrsOf = ({ settings, rebinds }: Pick<OsdState, 'settings' | 'rebinds'>): OsdAddrs => {
  const { addrs } = settings
  if (addrs !== undefined) return { client: addrs, cluster: addrs, hbBack: addrs, hbFront: addrs }
  const host = Math.floor(settings.id / OSDS_PER_HOST)
  const port = FIRST_PORT + (settings.id % OSDS_PER_HOST) * PORTS_PER_OSD
  const addrsAtOffset = (offset: number): EntityAddrvec => [
    entityAddr('msgr2', `127.${1 + (host >> 8)}.${host & 255}.1`, port + offset, settings.pid),
  ]
  const cluster = addrsAtOffset(1 + (rebinds % 2) * REBIND_PORT_OFFSET)
  return { client: addrsAtOffset(0), cluster, hbBack: addrsAtOffset(3), hbFront: addrsAtOffset(2) }
}

const INCOMPAT_FEATURES = [
  'initial feature set(~v.18)',
  'pginfo object',
  'object locator',
  'last_epoch_clean',
  'categories',
  'hobjectpool',
  'biginfo',
  'leveldbinfo',
  'leveldblog',
  'snapmapper',
  'sharded objects',
  'transaction hints',
  'pg meta object',
  'explicit missing set',
  'fastinfo pg attr',
  'deletes in missing set',
  'new snapmapper key structure',
]
const COMPAT_FEATURES = {
  compat: new Map(),
  roCompat: new Map(),
  incompat: new Map(INCOMPAT_FEATURES.map((name, i) => [BigInt(i + 1), name])),
}

const VERSION = 'ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)'

/** The fields that a ceph-osd 16.2.15 with BlueStore sends, so that the monitor stores a realistic amount of metadata. */
const metadataOf = ({ id, device }: OsdSettings, addrs: OsdAddrs): ReadonlyMap<string, string> =>
  new Map(
    Object.entries({
      arch: 'x86_64',
      back_addr: printAddrvec(addrs.cluster),
      back_iface: 'eth1',
      bluefs: '1',
      bluefs_dedicated_db: '0',
      bluefs_dedicated_wal: '0',
      bluefs_single_shared_device: '1',
      bluestore_bdev_access_mode: 'blk',
      bluestore_bdev_block_size: '4096',
      bluestore_bdev_dev_node: '/dev/dm-1',
      bluestore_bdev_devices: 'sda',
      bluestore_bdev_driver: 'KernelDevice',
      bluestore_bdev_path: `/var/lib/ceph/osd/ceph-${id}/block`,
      bluestore_bdev_rotational: '1',
      bluestore_bdev_size: '4000787030016',
      bluestore_bdev_support_discard: '0',
      bluestore_bdev_type: 'hdd',
      bluestore_min_alloc_size: '4096',
      ceph_release: 'pacific',
      ceph_version: VERSION,
      ceph_version_short: '16.2.15',
      ceph_version_when_created: VERSION,
      cpu: 'Intel(R) Xeon(R) Processor @ 2.00GHz',
      created_at: '2026-01-01T00:00:00.000000Z',
      default_device_class: 'hdd',
      device_ids: 'sda=ATA_LIGHT',
      device_paths: 'sda=/dev/disk/by-path/pci-0000:00:17.0-ata-1',
      devices: 'sda',
      distro: 'debian',
      distro_description: 'Debian GNU/Linux 12 (bookworm)',
      distro_version: '12',
      front_addr: printAddrvec(addrs.client),
      front_iface: 'eth0',
      hb_back_addr: printAddrvec(addrs.hbBack),
      hb_front_addr: printAddrvec(addrs.hbFront),
      hostname: hostOf(id),
      journal_rotational: '1',
      kernel_description: '#1 SMP PREEMPT_DYNAMIC Debian 6.1.0',
      kernel_version: '6.1.0-30-amd64',
      mem_swap_kb: '0',
      mem_total_kb: '263763388',
      network_numa_unknown_ifaces: 'back_iface,front_iface',
      objectstore_numa_unknown_devices: 'sda',
      os: 'Linux',
      osd_data: `/var/lib/ceph/osd/ceph-${id}`,
      osd_objectstore: 'bluestore',
      osdspec_affinity: '',
      rotational: '1',
      ...(device && deviceMetadata(device)),
    }),
  )

/** The metadata for the OSD's release, host and device. `device_ids` is empty, so the manager does not query its health. */
const deviceMetadata = ({
  release,
  host,
  deviceClass,
  bytes,
}: OsdDevice): Readonly<Record<string, string>> => {
  const releaseInfo = releaseInfoOf(release)
  const rotational = deviceClass === 'hdd' ? '1' : '0'
  return {
    bluestore_bdev_rotational: rotational,
    bluestore_bdev_size: String(bytes),
    bluestore_bdev_type: deviceClass === 'hdd' ? 'hdd' : 'ssd',
    ceph_release: releaseName(releaseInfo.release),
    ceph_version: printVersion(releaseInfo),
    ceph_version_short: releaseInfo.version,
    ceph_version_when_created: printVersion(releaseInfo),
    default_device_class: deviceClass,
    device_ids: '',
    device_paths: '',
    hostname: host,
    journal_rotational: rotational,
    rotational,
  }
}

/** Source: ceph src/osd/OSD.cc OSD::_send_boot, _collect_metadata. */
export const bootMessage = (state: OsdState): MOSDBoot => {
  const { settings, disk } = state
  const addrs = addrsOf(state)
  return {
    _tag: 'MOSDBoot',
    version: BigInt(disk.newestMap),
    superblock: {
      clusterFsid: settings.fsid,
      whoami: settings.id,
      currentEpoch: disk.newestMap,
      oldestMap: disk.oldestMap,
      newestMap: disk.newestMap,
      weight: 0,
      compatFeatures: COMPAT_FEATURES,
      cleanThru: disk.cleanThru,
      mounted: disk.mounted,
      osdFsid: disk.osdFsid,
      purgedSnapsLast: disk.purgedSnapsLast,
      lastPurgedSnapsScrub: utimeOfMs(disk.purgedSnapsScrubMs),
      mapTrimLowerBound: disk.oldestMap,
    },
    hbBackAddrs: addrs.hbBack,
    clusterAddrs: addrs.cluster,
    bootEpoch: state.bootEpoch,
    hbFrontAddrs: addrs.hbFront,
    metadata: metadataOf(settings, addrs),
    osdFeatures: settings.device ? releaseInfoOf(settings.device.release).connectionFeatures : FEATURES_ALL,
  }
}
