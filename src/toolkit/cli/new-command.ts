/**
 * `monclave new`: writes the initial files of a cluster whose monitors run on separate machines or in containers. Each
 * monitor gets a copy.
 *
 *   ceph.conf      the cluster's fsid and its monitors' addresses
 *   ceph.keyring   keys of `mon.` and `client.admin`
 *   monmap         the cluster's monitors, for `ceph-mon --mkfs`
 */
import { Command, Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { CRYPTO_TYPE, cryptoTypeName } from '#ceph/codec/type/crypto-type.ts'
import { parseAddr, portOf, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import { monMapBytes, type MonInfo } from '#ceph/map/mon-map/mon-map.ts'
import { RELEASE_NAMES } from '#ceph/map/release.ts'
import { monAddrs } from '#daemon/conf/initial-monmap.ts'
import { now } from '#io/os/clock.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { type CephChoice, chooseForNewCluster } from '../launch/ceph/choose-ceph.ts'
import { MONITORS_MAX, newKeyring } from '../launch/local-cluster.ts'

const SECRET_MODE = 0o600
const MONITOR = /^([A-Za-z0-9][\w.-]*)=(\S+)$/

export const keyTypeOption = (): Option =>
  new Option(
    '--key-type <type>',
    'key type of a new cluster; programs older than 20.2.4 support only aes (default: aes256k with --release tentacle, else aes)',
  ).choices([CRYPTO_TYPE.aes, CRYPTO_TYPE.aes256k].map(cryptoTypeName))

interface NewArguments {
  readonly dir: string
  readonly release?: string
  readonly keyType?: string
}

/** Builds the command, which passes its exit code to `finish`. */
export const newCommand = (
  finish: (code: number) => void,
  print: (text: string) => void,
  printError: (text: string) => void,
): Command =>
  new Command('new')
    .description('create the files of a new cluster for several machines: ceph.conf, ceph.keyring, monmap')
    .option('-d, --dir <directory>', 'directory for the files', '.')
    .option('--release <name>', `Ceph release: ${RELEASE_NAMES.join(', ')}, or its number (default: pacific)`)
    .addOption(keyTypeOption())
    .argument('<monitor...>', 'name and IP address of each: a=192.0.2.1 b=192.0.2.2 c=192.0.2.3')
    .action((monitors: readonly string[], { dir, release, keyType }: NewArguments) => {
      const result = E.flatMap(chooseForNewCluster({ release, keyType }), (choice) =>
        writeNewCluster(resolve(dir), monitors, choice),
      )
      E.match(printError, print)(result)
      finish(E.isLeft(result) ? 1 : 0)
    })

/** Writes the files and returns a message that lists them. Errors: a message for the user; an existing file is never overwritten. */
const writeNewCluster = (
  directory: string,
  texts: readonly string[],
  { release, keyType }: Pick<CephChoice, 'release' | 'keyType'>,
): E.Either<string, string> => {
  const mons = texts.map(parseMonitorArgument)
  const invalid = mons.find(E.isLeft)
  if (invalid !== undefined) return invalid
  const infos = mons.flatMap((mon) => (E.isRight(mon) ? [mon.right] : []))
  if (infos.length > MONITORS_MAX) return E.left(`a cluster has at most ${MONITORS_MAX} monitors`)
  const addresses = infos.map(({ publicAddrs }) => printAddrvec(publicAddrs))
  if (new Set(infos.map(({ name }) => name)).size < infos.length || new Set(addresses).size < infos.length)
    return E.left('each monitor needs a different name and address')
  const fsid = randomUUID()
  const releaseLine = release === undefined ? '' : `monclave release = ${release}\n`
  const files: readonly (readonly [name: string, content: string | Buffer, mode: number])[] = [
    ['ceph.conf', `[global]\nfsid = ${fsid}\nmon host = ${addresses.join(' ')}\n${releaseLine}`, 0o644],
    ['ceph.keyring', newKeyring(keyType), SECRET_MODE],
    ['monmap', monMapBytes(initialMonMap(fsid, infos, utimeOfMs(now()))), 0o644],
  ]
  const existing = files.map(([name]) => join(directory, name)).find((path) => existsSync(path))
  if (existing !== undefined)
    return E.left(`${existing} already exists and was not changed: choose another directory`)
  return E.bimap(
    (why: string) => `${directory}: ${why}`,
    () => `created ceph.conf, ceph.keyring and monmap of cluster ${fsid} in ${directory}`,
  )(
    trySystemCall(() => {
      mkdirSync(directory, { recursive: true })
      for (const [name, content, mode] of files)
        writeFileSync(join(directory, name), content, { mode, flag: 'wx' })
    }),
  )
}

/** Parses an argument such as `a=192.0.2.1`; the monitor gets the standard ports. */
const parseMonitorArgument = (text: string): E.Either<string, MonInfo> => {
  const [, name, address = ''] = MONITOR.exec(text) ?? []
  const addr = parseAddr(address, 'any')
  return name === undefined || addr === undefined || portOf(addr) !== 0
    ? E.left(`${text}: specify a monitor as NAME=ADDRESS, such as a=192.0.2.1`)
    : E.right(monInfo(name, monAddrs(addr)))
}
