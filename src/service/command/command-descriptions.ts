/**
 * Builds the reply to get_command_descriptions. The `ceph` program checks the user's command line against these descriptions before it
 * sends a command.
 *
 * Source: ceph src/common/cmdparse.cc dump_cmd_to_json, dump_cmddesc_to_json; src/mon/Monitor.cc
 * get_cmds_as_json; src/common/admin_socket.cc GetdescsHook.
 */
import type { Json } from '#base/json.ts'
import { withEntry } from '#base/ordered.ts'
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { parameterEntries, parseSignature, type Parameter } from './command-signature.ts'
import { flagSpellingOf } from './consent.ts'

const NUMBER_DIGITS = 3

/** The signature features that the requesting client supports. */
interface ClientSupport {
  /** False before Nautilus: a flag is then described as a CephChoices parameter with a single choice. */
  readonly knowsBool?: boolean
  /** False before Quincy: such a client fails on a parameter with the key `positional`. */
  readonly knowsPositional?: boolean
}

/** Returns the numbered descriptions of `commands`, as a monitor of `release` sends them to a client. */
export const commandDescriptions = (
  commands: readonly MonCommand[],
  release: number,
  support: ClientSupport = {},
): Json =>
  numberDescriptions(
    commands.map(({ signature, help, module, perms, flags }) => ({
      sig: signatureJson(signature, release, support),
      help,
      module,
      perm: perms,
      flags,
    })),
  )

type TellDescription = Pick<MonCommand, 'signature' | 'help'>

/** Descriptions of the admin socket's commands: signature and help only. */
export const tellDescriptions = (commands: readonly TellDescription[], release: number): Json =>
  numberDescriptions(
    commands.map(({ signature, help }) => ({ sig: signatureJson(signature, release), help })),
  )

/** Returns the output of `help`: the prefix and help text of each command that has a help text. */
export const tellHelp = (commands: readonly TellDescription[]): Json =>
  new Map(
    commands
      .filter(({ help }) => help !== '')
      .map(({ signature, help }) => [parseSignature(signature).prefix, help] as const),
  )

const numberDescriptions = (descriptions: readonly Json[]): Json =>
  new Map(descriptions.map((json, i) => [`cmd${String(i).padStart(NUMBER_DIGITS, '0')}`, json] as const))

const signatureJson = (
  signature: string,
  release: number,
  { knowsBool = true, knowsPositional = true }: ClientSupport = {},
): Json => {
  // Release 16 writes `req` as a string, spelled as in Ceph's sources, typos included.
  const usesJsonBooleans = release >= SINCE.booleansInSignatures && knowsPositional
  return parseSignature(signature).parts.map((part) => {
    if (typeof part === 'string') return part
    const entries = parameterEntries(knowsBool ? part : withoutBool(part))
    return new Map(
      entries
        .filter(([key]) => knowsPositional || key !== 'positional')
        .map(([key, value]) => [
          key,
          usesJsonBooleans && BOOLEAN_KEYS.includes(key) ? value === 'true' : value,
        ]),
    )
  })
}

const BOOLEAN_KEYS = ['req', 'positional']

const withoutBool = (parameter: Parameter): Parameter => {
  if (parameter.get('type') !== 'CephBool') return parameter
  const flagSpelling = flagSpellingOf(parameter.get('name') ?? '')
  return withEntry(withEntry(parameter, 'type', 'CephChoices'), 'strings', flagSpelling)
}
