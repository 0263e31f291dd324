/**
 * Per-entity results of the auth health checks: invalid capabilities and weak keys. A commit checks only the entities that it changes.
 * A new leader checks all entities once.
 *
 * Differs (timing): when a key of an insecure type is replaced, the health checks stop listing it at once; Ceph 20.2.4 updates
 * them later.
 * Source: ceph src/mon/AuthMonitor.cc encode_pending, check_health (20).
 */
import { BTree } from '#base/btree.ts'
import { Memo } from '#base/memo.ts'
import { byCodeUnits, byteOrderKey } from '#base/ordered.ts'
import type { Work } from '#base/work.ts'
import { capsSyntaxError } from '#ceph/auth/cap/caps-syntax.ts'
import { capsText, type KeyEntry, type KeyMap } from '#ceph/auth/entity-auth.ts'
import { addEntity, type KeyServerIncremental } from '#ceph/auth/key-server-data.ts'
import { CRYPTO_TYPE, cryptoTypeName } from '#ceph/codec/type/crypto-type.ts'
import { ENTITY_TYPE, entityNameKey, printEntityName } from '#ceph/codec/type/entity-name.ts'
import type { Context } from '../contract.ts'
import { ciphersOf } from '../monmap/ciphers.ts'
import { type AuthPending, keyChanges } from './state.ts'

/** Findings by entity, sorted in the order of the health check's detail lines. */
type ByEntity<A> = InstanceType<typeof BTree<string, A>>

export interface KeyFindings {
  readonly badCaps: ByEntity<readonly string[]>
  /** Entities with weak keys; none in a cluster without a cipher policy. */
  readonly weakClients: ByEntity<string>
  readonly weakServices: ByEntity<string>
}

export const isWeak = (keyType: number): boolean => keyType !== CRYPTO_TYPE.aes256k

/** The inputs that the findings depend on, besides a pending value. */
interface FindingInputs {
  readonly secrets: KeyMap
  readonly validatesAll: boolean
  readonly hasPolicy: boolean
  readonly release: number
}

interface CachedFindings {
  readonly inputs: FindingInputs
  readonly findings: KeyFindings
}

const findingInputsOf = (context: Context): FindingInputs => ({
  secrets: context.services.auth.keys.secrets,
  validatesAll: context.options.bool('mon_auth_validate_all_caps'),
  hasPolicy: ciphersOf(context) !== undefined,
  release: context.release,
})

const findingsCache = new Memo<KeyMap | AuthPending, CachedFindings>()

function* cachedFindings(
  cacheKey: KeyMap | AuthPending,
  inputs: FindingInputs,
  work: Work<KeyFindings>,
): Work<KeyFindings> {
  const cached = findingsCache.get(cacheKey)
  const isCurrent =
    cached?.inputs.secrets === inputs.secrets &&
    cached.inputs.validatesAll === inputs.validatesAll &&
    cached.inputs.hasPolicy === inputs.hasPolicy &&
    cached.inputs.release === inputs.release
  return findingsCache.set(cacheKey, { inputs, findings: isCurrent ? cached.findings : yield* work }).findings
}

/** Returns the findings that apply once `pending` is committed. */
export function* computeFindings(context: Context, pending: AuthPending): Work<KeyFindings> {
  const inputs = findingInputsOf(context)
  // The work items are counted here, because the count must not depend on whether the findings are cached.
  yield inputs.secrets.size + pending.changes.length
  const committed = yield* cachedFindings(inputs.secrets, inputs, checkAllEntities(inputs))
  return yield* cachedFindings(pending, inputs, checkChangedEntities(inputs, committed, keyChanges(pending)))
}

/** Caches the findings of `pending` under the committed keys. Called when `pending` has been committed. */
export const cacheCommittedFindings = (context: Context, pending: AuthPending): void => {
  const cached = findingsCache.get(pending)
  const { secrets } = context.services.auth.keys
  if (cached !== undefined && cached.inputs.secrets !== secrets)
    findingsCache.set(secrets, { inputs: { ...cached.inputs, secrets }, findings: cached.findings })
}

const emptyByEntity = <A>(): ByEntity<A> => new BTree<string, A>(undefined, byCodeUnits)

function* additionsOf(secrets: KeyMap): Generator<KeyServerIncremental> {
  for (const entry of secrets.values()) yield addEntity(entry)
}

const checkAllEntities = (inputs: FindingInputs): Work<KeyFindings> =>
  checkChangedEntities(
    inputs,
    { badCaps: emptyByEntity(), weakClients: emptyByEntity(), weakServices: emptyByEntity() },
    additionsOf(inputs.secrets),
  )

function* checkChangedEntities(
  { validatesAll, hasPolicy, release }: FindingInputs,
  before: KeyFindings,
  changes: Iterable<KeyServerIncremental>,
): Work<KeyFindings> {
  const badCaps = before.badCaps.clone()
  const [weakClients, weakServices] = [before.weakClients.clone(), before.weakServices.clone()]
  // Parse results are cached, because thousands of daemons have the same capabilities.
  const errorByCaps = new Map<string, string | undefined>()
  const problemsOf = ({ name, auth }: KeyEntry): readonly string[] =>
    [...auth.caps].flatMap(([service, bytes]) => {
      const text = `${service.length} ${service}${bytes.toString('latin1')}`
      if (!errorByCaps.has(text)) errorByCaps.set(text, capsErrorOf(service, bytes, validatesAll, release))
      const problem = errorByCaps.get(text)
      return problem === undefined ? [] : `${printEntityName(name)} ${problem}`
    })
  for (const change of changes) {
    if (change.op !== 'add' && change.op !== 'del') continue
    const { op, name } = change
    const problems = op === 'add' ? problemsOf(change) : []
    setFinding(badCaps, printEntityName(name), problems.length === 0 ? undefined : problems)
    const weakness = op === 'add' && hasPolicy ? weakKeyDetailOf(change) : undefined
    setFinding(name.type === ENTITY_TYPE.client ? weakClients : weakServices, entityNameKey(name), weakness)
    yield 0
  }
  return { badCaps, weakClients, weakServices }
}

const setFinding = <A>(all: ByEntity<A>, key: string, finding: A | undefined): void => {
  if (finding === undefined) all.delete(byteOrderKey(key))
  else all.set(byteOrderKey(key), finding)
}

const weakKeyDetailOf = ({ name, auth: { key } }: KeyEntry): string | undefined =>
  isWeak(key.type)
    ? `entity ${printEntityName(name)} using insecure key type: ${cryptoTypeName(key.type)}`
    : undefined

const capsErrorOf = (
  service: string,
  caps: Buffer,
  validatesAll: boolean,
  release: number,
): string | undefined => {
  const text = capsText(caps)
  return text === undefined
    ? 'corrupt capability encoding'
    : capsSyntaxError(service, text, validatesAll, true, release)
}
