/** The actions of the subcommands of `monclave vault`. All functions reject with an Error whose message is meant for the user. */
import { generateX25519Identity, identityToRecipient } from 'age-encryption'
import { access, constants, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { entryOf, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { printKeyring } from '#ceph/auth/keyring.ts'
import { parseConModes } from '#ceph/auth/options.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { fsyncPath } from '#daemon/backup/files.ts'
import { readKeyring } from '#daemon/conf/keyring-file.ts'
import { loadOptions } from '#daemon/conf/load-options.ts'
import { parseWithCephArgs, settingsOf } from '#toolkit/client/ceph-arguments.ts'
import { linkOptionsOf } from '#toolkit/client/link-options.ts'
import { findMonitors } from '#toolkit/client/mon-target.ts'
import { readStoreContents, contentsText } from '../contents.ts'
import { getOrThrow, type PrintLine, rethrowWithPrefix } from '../errors.ts'
import { printTime } from '../text.ts'
import { ChainWriter } from './chain.ts'
import { Follower } from './follow.ts'
import { withLockObject } from './lock-object.ts'
import { metricsWriter } from './metrics-file.ts'
import { type ReadVaultOptions, readVault } from './read.ts'
import { isBucket, openStorage } from './storage.ts'

/** Writes a private key, as age-keygen does; returns the public key. */
export const makeKey = async (file: string): Promise<string> => {
  // eslint-disable-next-line @typescript-eslint/no-deprecated -- every version of the program age reads this type of key
  const identity = await generateX25519Identity()
  const recipient = await identityToRecipient(identity)
  await writeFile(file, `# public key: ${recipient}\n${identity}\n`, { flag: 'wx', mode: 0o600, flush: true })
  await fsyncPath(dirname(file))
  return recipient
}

export interface RunVaultOptions {
  readonly recipient: readonly string[]
  readonly keyring: string
  readonly name: string
  readonly conf?: string
  readonly metricsFile?: string
}

export const runVault = async (
  where: string,
  { recipient, keyring: file, name, metricsFile, ...config }: RunVaultOptions,
  say: PrintLine,
): Promise<never> => {
  const unlockedStorage = await openStorage(where, process.env)
  const storage = isBucket(where) ? withLockObject(unlockedStorage, name) : unlockedStorage
  const writer = new ChainWriter(storage, recipient)
  const inherited = getOrThrow(parseWithCephArgs(process.env, []))
  const { options, conf } = getOrThrow(
    loadOptions(
      {
        ...inherited,
        ...config,
        id: 'admin',
        entityType: 'client',
        settings: settingsOf(inherited),
        problems: [],
      },
      process.env,
      'client',
    ),
  )
  const link = getOrThrow(linkOptionsOf(options))
  // The vault reads every key of the cluster, so its connection is encrypted if the options of clients or of monitors demand that.
  const peerModes = parseConModes(options.string('ms_mon_cluster_mode')).filter(
    (mode) => mode === CON_MODE.secure || link.modes.includes(mode),
  )
  if (peerModes.length === 0)
    throw new Error(`ms_mon_cluster_mode is '${options.string('ms_mon_cluster_mode')}': add secure to it`)
  const hosts = getOrThrow(await findMonitors({ options, conf })()).map(({ publicAddrs }) => publicAddrs)
  const auth = entryOf(getOrThrow(readKeyring(file)), MON_ENTITY)
  if (auth === undefined) throw new Error(`${file} has no key of mon.: 'ceph auth get mon. -o FILE' saves it`)
  if (metricsFile !== undefined)
    await access(dirname(metricsFile), constants.W_OK).catch(
      rethrowWithPrefix(`--metrics-file ${metricsFile} cannot be written`),
    )
  const notRemoved = await writer.prove().catch(rethrowWithPrefix('the vault cannot be written'))
  say(notRemoved === undefined ? 'the vault can be written' : `old chains cannot be removed: ${notRemoved}`)
  if (isBucket(where))
    say('the bucket must not be in this cluster: without monitors, its gateways do not start')
  return new Follower({
    name,
    hosts,
    link,
    peerModes,
    key: auth.key,
    keyring: printKeyring(keyMapOf([{ name: MON_ENTITY, auth }])),
    writer,
    onCurrent: metricsFile === undefined ? undefined : metricsWriter(metricsFile, name),
    say,
  }).run()
}

export type CheckVaultOptions = Pick<ReadVaultOptions, 'key' | 'timeline'>

/** Reads all that a restore would read; returns a summary of the contents. */
export const checkVault = async (
  where: string,
  request: CheckVaultOptions,
  say: PrintLine,
): Promise<string> => {
  const { store, mark, timelineAmbiguity } = await readVault({ ...request, where, fsid: UUID_ZERO }, say)
  if (timelineAmbiguity !== undefined) say(timelineAmbiguity)
  const contents = readStoreContents(store)
  return `${contentsText(contents)}, osdmap ${contents.osdmap.epoch}, as of ${printTime(mark.atMs)}`
}
