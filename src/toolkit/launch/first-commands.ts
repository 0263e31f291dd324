/** What a local cluster needs in the monitors' store before its daemons start, because ceph.conf cannot hold it. */
import * as E from 'fp-ts/lib/Either.js'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { RELEASE, releaseOfName } from '#ceph/codec/type/release.ts'
import type { ClusterFiles, ClusterSpec } from './local-cluster.ts'
import { isModuleOption } from './setting/settings.ts'

export type Commands = readonly (readonly string[])[]

/** What release 20 reports about keys of type aes, which a local cluster has on purpose, for older clients. */
const AES_CHECKS = [
  'AUTH_INSECURE_KEYS_ALLOWED',
  'AUTH_INSECURE_KEYS_CREATABLE',
  'AUTH_INSECURE_SERVICE_TICKETS',
  'AUTH_INSECURE_CLIENT_KEY_TYPE',
  'AUTH_INSECURE_SERVICE_KEY_TYPE',
  'AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE',
]

export const muteCommand = (code: string): readonly string[] => ['health', 'mute', code, '--sticky']

/** Forced, because monitors know the options of modules only after a manager has started. */
export const moduleOptionCommand = (name: string, value: string): readonly string[] => [
  ...['config', 'set', 'mgr', name],
  ...[`--value=${value}`, '--force'],
]

export const firstCommandsOf = (
  { release = '', keyType, settings }: ClusterSpec,
  isNew: boolean,
  isCephMon: boolean,
): Commands => {
  const hasAesChecks = keyType === CRYPTO_TYPE.aes && (releaseOfName(release) ?? 0) >= RELEASE.tentacle
  const moduleOptions = [...new Map(settings)].filter(([name]) => isModuleOption(name))
  return [
    ...(isNew && hasAesChecks ? AES_CHECKS.map(muteCommand) : []),
    // As Monclave's monitors do by themselves.
    ...(isNew && isCephMon
      ? [['config', 'set', 'mon', 'auth_allow_insecure_global_id_reclaim', 'false']]
      : []),
    ...moduleOptions.map(([name, value]) => moduleOptionCommand(name, value)),
  ]
}

/** Sends the commands at once, so that they share commits. Errors: a message about the first that fails. */
export const runCommands = async (
  { directory }: ClusterFiles,
  commands: Commands,
): Promise<E.Either<string, void>> => {
  // Loaded only here: the library starts sooner without it.
  const { runQuorumCommand } = await import('../client/ceph-command.ts')
  const replies = await Promise.all(commands.map((words) => runQuorumCommand(directory, words)))
  return replies.find(E.isLeft) ?? E.right(undefined)
}
