/** What the commands for vaults do. All functions reject with an Error for people. */
import { generateX25519Identity, identityToRecipient } from 'age-encryption'
import * as E from 'fp-ts/lib/Either.js'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { entryOf, keyMapOf } from '../../auth/entity-auth.ts'
import { MON_ENTITY } from '../../auth/key-server.ts'
import { parseKeyring, printKeyring } from '../../auth/keyring.ts'
import { fileText } from '../../base/text.ts'
import { buildMonMap } from '../../client/initial-monmap.ts'
import { loadOptions } from '../../client/load-options.ts'
import { utimeOfMs } from '../../codec/type/utime.ts'
import { UUID_ZERO } from '../../codec/type/uuid.ts'
import { osdMapBytes, osdMapOf } from '../../map/osd-map/codec.ts'
import { loadMonmap } from '../../monitor/start.ts'
import { MANIFEST, type Manifest } from '../make/back-up.ts'
import { now } from '../../node/os/clock.ts'
import { PAXOS_PREFIX } from '../../paxos/state.ts'
import { type Op, putU64, transactionOf } from '../../store/transaction.ts'
import { StoreView } from '../../store/view.ts'
import { identityOps, STORE, writeStore } from '../../cli/mkfs.ts'
import { contentsOf } from '../restore/backup.ts'
import { contentsText, timeOf } from '../restore/plan.ts'
import { onlyOsdmap } from '../renew.ts'
import { advanced } from '../running-osds.ts'
import { ChainWriter, type Mark, readChain } from './chain.ts'
import { Essence } from './essence.ts'
import { Follower } from './follow.ts'
import { isBucket, placeAt } from './place.ts'

type Say = (text: string) => void

const rightOf = <A>(result: E.Either<string, A>): A => {
  if (E.isLeft(result)) throw new Error(result.left)
  return result.right
}

/** Writes a private key, as age-keygen does; returns the public one. */
export const makeKey = async (file: string): Promise<string> => {
  const identity = await generateX25519Identity()
  const recipient = await identityToRecipient(identity)
  await writeFile(file, `# public key: ${recipient}\n${identity}\n`, { flag: 'wx', mode: 0o600, flush: true })
  return recipient
}

export interface RunOrder {
  readonly recipient: readonly string[]
  readonly keyring: string
  readonly name: string
  readonly conf?: string
}

export const runVault = async (
  where: string,
  { recipient, keyring: file, name, ...place }: RunOrder,
  say: Say,
): Promise<never> => {
  const writer = new ChainWriter(placeAt(where, process.env), recipient)
  const { options, conf } = rightOf(
    loadOptions({ ...place, id: 'admin', settings: [], problems: [] }, process.env, 'client'),
  )
  const hosts = [...rightOf(await buildMonMap(options, conf, utimeOfMs(now()))()).mons.values()].map(
    ({ publicAddrs }) => publicAddrs,
  )
  const keys = parseKeyring(await readFile(file))
  const auth = E.isRight(keys) ? entryOf(keys.right, MON_ENTITY) : undefined
  if (auth === undefined) throw new Error(`${file} has no key of mon.: 'ceph auth get mon. -o FILE' saves it`)
  if (isBucket(where))
    say('the bucket must not be in this cluster: without monitors, its gateways do not start')
  return new Follower({
    name,
    hosts,
    key: auth.key,
    keyring: printKeyring(keyMapOf([{ name: MON_ENTITY, auth }])),
    writer,
    say,
  }).run()
}

interface Opening {
  readonly where: string
  readonly keyFile: string
  /** UUID_ZERO when the configuration names none. */
  readonly fsid: string
}

const OBJECTS_PER_LINE = 500

/** The newest state in a vault, as the operations that make a store of it. */
const readVault = async (
  { where, keyFile, fsid }: Opening,
  say: Say,
): Promise<{ ops: readonly Op[]; mark: Mark }> => {
  const identity = /AGE-SECRET-KEY-[\w-]+/.exec(fileText(await readFile(keyFile)))?.[0]
  if (identity === undefined)
    throw new Error(`${keyFile} has no private key: a line that begins with AGE-SECRET-KEY-`)
  const essence = new Essence()
  const incrementals = new Map<string, Buffer>()
  const mark = await readChain(
    placeAt(where, process.env),
    { identity, fsid: fsid === UUID_ZERO ? undefined : fsid },
    (ops, count, total) => {
      essence.take(ops)
      for (const op of ops)
        if (op.type === 'put' && op.prefix === 'osdmap') incrementals.set(op.key, op.value)
      if (count % OBJECTS_PER_LINE === 0) say(`${count} of ${total} objects read`)
    },
  ).catch((error: unknown) => Promise.reject(new Error(`${where}: ${E.toError(error).message}`)))
  const [[, full] = ['', Buffer.alloc(0)]] = essence.store.range('osdmap')
  const base = rightOf(E.mapLeft(() => `${where} has no osdmap that can be read`)(osdMapOf(full)))
  const map = advanced(base, [], (epoch) => incrementals.get(String(epoch)))
  if (incrementals.has(String(map.epoch + 1)))
    say(`the osdmaps after ${map.epoch} cannot be made from the journal; the OSDs have them`)
  const ops = [
    ...essence.ops(),
    ...onlyOsdmap({ map, bytes: map === base ? full : osdMapBytes(map) }),
    ...identityOps(rightOf(loadMonmap(essence.store)).fsid),
    putU64('monitor', 'joined', 1n),
    putU64(PAXOS_PREFIX, 'last_committed', mark.version),
  ]
  return { ops, mark }
}

/** Reads all that a restore would read; returns what it found. */
export const checkVault = async (where: string, keyFile: string, say: Say): Promise<string> => {
  const { ops, mark } = await readVault({ where, keyFile, fsid: UUID_ZERO }, say)
  const contents = rightOf(contentsOf(StoreView.empty.apply(transactionOf(ops))))
  return `${contentsText(contents)}, osdmap ${contents.osdmap.epoch}, as of ${timeOf(mark.atMs)}`
}

/** Makes a backup in the folder `path` from a vault, for `restore`; returns that path. */
export const extractVault = async (opening: Opening, path: string, say: Say): Promise<string> => {
  const { ops, mark } = await readVault(opening, say)
  await rm(path, { recursive: true, force: true })
  await mkdir(path, { mode: 0o700 })
  rightOf(
    E.mapLeft(({ text }: { readonly text: string }) => text)(await writeStore(join(path, STORE), ops)()),
  )
  const manifest: Manifest = { monitor: '', fsid: '', made: new Date(mark.atMs).toISOString(), files: {} }
  for (const [name, text] of Object.entries({
    keyring: mark.keyring,
    kv_backend: 'rocksdb\n',
    [MANIFEST]: JSON.stringify(manifest),
  }))
    await writeFile(join(path, name), text, { mode: 0o600 })
  return path
}
