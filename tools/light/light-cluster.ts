/**
 * A quorum that knows the OSDs and keys of many light daemons. The osdmap is given to `ceph-mon --mkfs`, and the keys are
 * imported with one command, so it takes seconds for ten thousand OSDs, with our monitors and with Ceph's.
 *
 * Keys and uuids follow from the names, so that processes need not exchange them.
 */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { AES_KEY_BYTES, type CryptoKey, printCryptoKey } from '#ceph/auth/crypto-key.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { osdMapBytes, osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { OSD_STATE, OSD_WEIGHT_IN } from '#ceph/map/osd-map/constant.ts'
import { hostOf } from '#toolkit/simulation/osd/osd-boot.ts'
import {
  type Implementation,
  makeQuorum,
  type Protocols,
  type QuorumCluster,
  waitForQuorum,
} from '../harness/real/quorum-cluster.ts'
import { POOL_SETTINGS, withPools } from './light-pools.ts'

const digest = (text: string): Buffer => createHash('sha256').update(text).digest()

/** The key of `osd.3`, `mgr.light` or `client.light`. */
export const lightKey = (entity: string): CryptoKey => ({
  type: CRYPTO_TYPE.aes,
  created: UTIME_ZERO,
  secret: digest(`key of ${entity}`).subarray(0, AES_KEY_BYTES),
})

export const osdUuid = (id: number): string =>
  digest(`uuid of osd.${id}`)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, '$1-$2-$3-$4-$5')

export const LIGHT_CLIENT = 'client.light'
export const LIGHT_MANAGER = 'mgr.light'

const CAPS: ReadonlyMap<string, readonly string[]> = new Map([
  ['osd', ['caps mon = "allow profile osd"', 'caps mgr = "allow profile osd"', 'caps osd = "allow *"']],
  ['mgr', ['caps mon = "allow profile mgr"', 'caps osd = "allow *"', 'caps mds = "allow *"']],
  ['client', ['caps mon = "allow r"', 'caps osd = "allow *"']],
])

/** The keys of `osds` OSDs, the client and the manager. */
export const lightKeyring = (osds: number): string =>
  [...Array.from({ length: osds }, (_, id) => `osd.${id}`), LIGHT_CLIENT, LIGHT_MANAGER]
    .map((entity) => {
      const caps = CAPS.get(entity.split('.')[0] ?? '') ?? []
      return [`[${entity}]`, `key = ${printCryptoKey(lightKey(entity))}`, ...caps, ''].join('\n')
    })
    .join('')

const run = (command: string, args: readonly string[]): void => {
  execFileSync(command, args, { stdio: 'ignore' })
}

/**
 * The first osdmap: every OSD exists, is in, and is in the CRUSH map under its host and as `hdd`, but none has ever run. The
 * classes are set in the text of the CRUSH map, because a monitor takes minutes to set thousands.
 */
const writeOsdMap = (directory: string, osds: number, hasPools: boolean): string => {
  const [conf, map, crush, crushText] = ['conf', 'osdmap', 'crush', 'crush.txt'].map((name) =>
    join(directory, name),
  )
  if (conf === undefined || map === undefined || crush === undefined || crushText === undefined)
    throw new Error('four names give four paths')
  const sections = Array.from({ length: osds }, (_, id) => `[osd.${id}]\nhost = ${hostOf(id)}\n`)
  writeFileSync(conf, `[global]\n${sections.join('')}`)
  run('osdmaptool', ['--create-from-conf', '-c', conf, '--clobber', map])
  run('osdmaptool', [map, '--export-crush', crush])
  run('crushtool', ['-d', crush, '-o', crushText])
  writeFileSync(
    crushText,
    readFileSync(crushText, 'utf8').replaceAll(/^(device \d+ osd\.\d+)$/gm, '$1 class hdd'),
  )
  run('crushtool', ['-c', crushText, '-o', crush])
  run('osdmaptool', [map, '--import-crush', crush])
  const made = osdMapOf(readFileSync(map))
  if (E.isLeft(made)) throw new Error('osdmaptool wrote a map that cannot be decoded')
  const known = made.right.osds.map((osd, id) => ({
    ...osd,
    state: OSD_STATE.EXISTS | OSD_STATE.NEW,
    weight: OSD_WEIGHT_IN,
    uuid: osdUuid(id),
    xinfo: { ...osd.xinfo, features: FEATURES_16 },
  }))
  const bare = { ...made.right, epoch: 1, osds: known }
  writeFileSync(map, osdMapBytes(hasPools ? withPools(bare) : bare))
  return map
}

/** Starts the monitors; `settings` are lines of ceph.conf. For `hasPools`, see light-pools.ts. */
export const startLightCluster = async (
  port: number,
  monitors: readonly Implementation[],
  osds: number,
  settings: readonly string[],
  hasPools = false,
  protocols: Protocols = 'v2',
): Promise<QuorumCluster> => {
  const directory = mkdtempSync(join(tmpdir(), 'light-'))
  const map = writeOsdMap(directory, osds, hasPools)
  const cluster = makeQuorum(
    port,
    monitors,
    [...(hasPools ? POOL_SETTINGS : []), ...settings],
    ['--osdmap', map],
    protocols,
  )
  rmSync(directory, { recursive: true })
  try {
    for (const name of cluster.names) cluster.start(name)
    await waitForQuorum(cluster)
    cluster.ok(['auth', 'import', '-i', '-'], lightKeyring(osds))
    return cluster
  } catch (error) {
    cluster.stop()
    throw error
  }
}
