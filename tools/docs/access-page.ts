/** Generates docs/reference/access.md from the tables that the monitor uses for its checks. */
import { CAP_BITS, type StringConstraint } from '#ceph/auth/cap/cap-grammar.ts'
import { isCapable } from '#ceph/auth/cap/mon-cap.ts'
import { parseMonCap } from '#ceph/auth/cap/mon-cap-grammar.ts'
import type { MonCapGrant } from '#ceph/auth/cap/mon-cap-grant.ts'
import { expandProfile, PROFILE_NAMES } from '#ceph/auth/cap/mon-cap-profile.ts'
import { BLANK_ADDR } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { ALL_COMMANDS } from '#monitor/client/command/registry.ts'
import { SUBSCRIPTION_RULES } from '#monitor/client/session/subscribers.ts'
import { TELL_COMMANDS } from '#monitor/operator/tell/commands.ts'
import { parseSignature } from '#service/command/command-signature.ts'
import type { RequiredCap } from '#service/contract.ts'
import { MESSAGE_RULES, type MessageRule } from '#service/message/message-access.ts'
import { POOL_OP_NEEDS } from '#service/osdmap/pool/message/pool-op.ts'
import { code, table, wrapped } from './markdown.ts'

const SERVICES = ['mon', 'osd', 'pg', 'mds', 'fs', 'mgr', 'auth', 'config', 'config-key', 'log'] as const
const ENTITY = { type: ENTITY_TYPE.osd, id: 'ID' }

const needText = ({ service, perms, command }: RequiredCap): string =>
  code(`${service} ${perms}`) + (command === undefined ? '' : ` or ${code(`command "${command}"`)}`)

/** A table in which rows that differ only in their first cell are joined. */
const groupedTable = (head: readonly string[], rows: readonly (readonly string[])[]): string => {
  const groups = new Map<string, readonly string[]>()
  for (const [name = '', ...rest] of rows) {
    const [earlier] = groups.get(rest.join('|')) ?? []
    groups.set(rest.join('|'), [earlier === undefined ? name : `${earlier}, ${name}`, ...rest])
  }
  return table(head, [...groups.values()])
}

// ── keys ──

const mayText = (capText: string, service: string): string => {
  const cap = parseMonCap(capText)
  if (cap._tag === 'Left') return '?'
  const has = (letter: keyof typeof CAP_BITS): boolean =>
    isCapable(cap.right, {
      service,
      opR: letter === 'r',
      opW: letter === 'w',
      opX: letter === 'x',
      entity: ENTITY,
      address: BLANK_ADDR,
    })
  return (['r', 'w', 'x'] as const).filter(has).join('')
}

const SIGNS = {
  equal: '=',
  prefix: ' begins with ',
  regex: ' matches ',
  rbdProfiles: ' has only grants like ',
} as const
const constraintText = ([name, { match, value }]: readonly [string, StringConstraint]): string =>
  value === '' ? name : `${name}${SIGNS[match]}${value.replace('osd.ID', 'ENTITY')}`

/** What a grant of one command requires of its arguments. */
const argumentsText = ({ constraints, optionalArgs }: MonCapGrant): string =>
  [
    ...[...(constraints ?? [])].map(constraintText),
    ...[...(optionalArgs ?? [])].map((entry) => `[${constraintText(entry)}]`),
  ].join(', ')

const CAPS = [
  'allow *',
  'allow rwx',
  'allow rw',
  'allow r',
  ...PROFILE_NAMES.map((name) => `profile ${name}`),
]

const keys = groupedTable(
  ['capability', ...SERVICES],
  CAPS.map((cap) => [code(cap), ...SERVICES.map((service) => mayText(cap, service))]),
)

interface Granted {
  readonly profiles: string
  readonly commands: string
  readonly args: string
}

/** Merges entries that are equal except for `field`, whose texts are joined. */
const merged = (entries: readonly Granted[], field: 'profiles' | 'commands'): readonly Granted[] => {
  const byRest = new Map<string, Granted>()
  for (const entry of entries) {
    const rest = JSON.stringify({ ...entry, [field]: '' })
    const same = byRest.get(rest)
    byRest.set(rest, same === undefined ? entry : { ...same, [field]: `${same[field]}, ${entry[field]}` })
  }
  return [...byRest.values()]
}

const granted = PROFILE_NAMES.flatMap((profile) =>
  expandProfile(profile, ENTITY).flatMap((grant) =>
    grant.command === undefined
      ? []
      : [{ profiles: code(profile), commands: code(grant.command), args: argumentsText(grant) }],
  ),
)

/** The commands that profiles grant by name. */
const grants = merged(merged(granted, 'profiles'), 'commands')
  .map(({ profiles, commands, args }) => {
    const item = wrapped(`- ${profiles}: ${commands}`, '  ')
    return args === '' ? item : `${item}\n  with ${code(args)}`
  })
  .join('\n')

// ── commands ──

const byNeed = new Map<string, readonly string[]>()
for (const { signature, module, perms } of ALL_COMMANDS) {
  const need = `${module} ${perms}`
  byNeed.set(need, [...(byNeed.get(need) ?? []), parseSignature(signature).prefix])
}

const commands = [...byNeed]
  .sort()
  .map(([need, names]) =>
    wrapped(`- **${code(need)}**: ${[...new Set(names)].sort().map(code).join(', ')}`, '  '),
  )
  .join('\n')

// ── messages and subscriptions ──

const FROM = {
  anybody: 'anybody',
  mon: 'monitors',
  osd: 'the OSD that the message names as its sender',
  mds: 'metadata servers',
  mgr: 'managers',
  'active mgr': 'the active manager, which the monitor has connected to',
} as const

const messageNeeds = (rule: MessageRule): string => {
  if (rule.checkedBy !== undefined) return `see ${rule.checkedBy}`
  if (rule.needs === undefined) return 'nothing'
  return (
    needText(rule.needs) + (rule.aboutEntity === undefined ? '' : '; nothing for the sender’s own entity')
  )
}

const messages = groupedTable(
  ['message', 'from', 'needs'],
  Object.entries(MESSAGE_RULES).map(([name, rule]) => [code(name), FROM[rule.from], messageNeeds(rule)]),
)

const operations = table(
  ['operation of MPoolOp', 'needs'],
  [
    [
      'on self-managed snapshots, such as those of RBD',
      `${needText(POOL_OP_NEEDS.unmanagedSnap)}, or permission to write the pool's objects`,
    ],
    ['create a pool', needText(POOL_OP_NEEDS.create)],
    ['any other', needText(POOL_OP_NEEDS.any)],
  ],
)

const subscriptions = groupedTable(
  ['subscription', 'needs'],
  SUBSCRIPTION_RULES.map(({ name, needs }) => [
    code(/[:.]$/.test(name) ? `${name}…` : name),
    needs.length === 0 ? 'nothing' : needs.map(needText).join(' and '),
  ]),
)

const tells = [...new Set(TELL_COMMANDS.map(({ signature }) => code(parseSignature(signature).prefix)))]

export const accessPage = (): string => `# Access rights

Each client logs in with the key of an entity, and the entity's capability for \`mon\` determines what it may do. This page is
generated from the tables that the monitor uses for its checks (\`make pages\` updates it); requests that are not listed are refused.
For the syntax of capabilities, see Ceph's [user management](https://docs.ceph.com/en/pacific/rados/operations/user-management/).

## Capabilities and profiles

The table shows the permissions (r, w, x) that each capability grants on each service.
\`config-key\` contains secrets, such as the keys of encrypted disks: only \`allow *\` and
grants that list it explicitly give access.

${keys}

Profiles also grant some commands by name. These commands need no other permission if their arguments match those shown; arguments in
brackets are optional. Additional arguments are allowed, except in the blocklist commands of client profiles, and in
\`auth get-or-create\` of the MDS, RGW and RBD bootstrap profiles.

${grants}

## Commands

What each command needs:

${commands}

\`get_command_descriptions\` needs no capability: it only lists the commands.

## Commands for a single monitor

\`ceph tell mon.ID …\` needs \`mon rwx\`, or a grant for that specific command. The admin socket requires no key: file permissions
restrict it to the monitor's own user.

${wrapped(`All commands: ${tells.join(', ')}.`)}

## Messages

${messages}

${operations}

## Subscriptions

${subscriptions}
`
