/**
 * Health checks of the cluster's keys, and of the way in which clients reclaim their global ids.
 *
 * Source: ceph src/mon/AuthMonitor.cc encode_pending; src/mon/HealthMonitor.cc check_member_health.
 */
import { capsProblem } from '../../auth/cap/caps-syntax.ts'
import { type CapsMap, capsText } from '../../auth/entity-auth.ts'
import { applyKeyServerIncrementals, type KeyServerData } from '../../auth/key-server-data.ts'
import { ForgetfulMap } from '../../base/forgetful-map.ts'
import { byBytes } from '../../base/ordered.ts'
import { printAddrvec } from '../../codec/type/entity-addr.ts'
import { printEntityName } from '../../codec/type/entity-name.ts'
import { HEALTH, type HealthCheck, type HealthCheckMap, NO_HEALTH_CHECKS } from '../../codec/type/health.ts'
import type { Context } from '../contract.ts'
import { ciphersOf } from '../monmap/ciphers.ts'
import { cipherHealth } from './cipher-health.ts'
import { type AuthPending, keyChanges } from './state.ts'

/** The health checks of the keys once `pending` is committed. */
export const authHealth = (context: Context, pending: AuthPending): HealthCheckMap => {
  const keys = applyKeyServerIncrementals(context.committed.auth.keys, keyChanges(pending))
  const policy = ciphersOf(context)
  return policy === undefined
    ? badCapsHealth(context, keys)
    : new Map([...badCapsHealth(context, keys), ...cipherHealth(policy, context.options, keys)])
}

/** AUTH_BAD_CAPS: entities with invalid capabilities. */
const badCapsHealth = (context: Context, keys: KeyServerData): HealthCheckMap => {
  const problemsOf = capsChecker(context.options.bool('mon_auth_validate_all_caps'))
  const bad: { readonly entity: string; readonly problems: readonly string[] }[] = []
  for (const { name, auth } of keys.secrets.values()) {
    const problems = problemsOf(auth.caps)
    if (problems.length > 0) bad.push({ entity: printEntityName(name), problems })
  }
  bad.sort((a, b) => byBytes(a.entity, b.entity))
  if (bad.length === 0) return NO_HEALTH_CHECKS
  const check: HealthCheck = {
    severity: HEALTH.ERR,
    summary: `${bad.length} auth entities have invalid capabilities`,
    detail: bad.flatMap(({ entity, problems }) => problems.map((problem) => `${entity} ${problem}`)),
    count: BigInt(bad.length),
  }
  return new Map([['AUTH_BAD_CAPS', check]])
}

/** What has been found in an entity's capabilities, with and without mon_auth_validate_all_caps. */
const checked = {
  all: new ForgetfulMap<CapsMap, readonly string[]>(),
  known: new ForgetfulMap<CapsMap, readonly string[]>(),
}
const NO_PROBLEMS: readonly string[] = []

const ENTITY_WORK = 1 / 4

/** Checks entities ahead of `authHealth`, up to `max` units of work: a new leader has checked none, and an import brings many. */
export const checkCapsAhead = (context: Context, pending: AuthPending, max: number): number => {
  const validatesAll = context.options.bool('mon_auth_validate_all_caps')
  const [byEntity, problemsOf] = [validatesAll ? checked.all : checked.known, capsChecker(validatesAll)]
  const added = keyChanges(pending).filter((change) => change.op !== 'setRotating')
  let work = 0
  for (const entities of [context.committed.auth.keys.secrets.values(), added])
    for (const { auth } of entities) {
      if (work >= max) return work
      if (byEntity.get(auth.caps) !== undefined) continue
      problemsOf(auth.caps)
      work += ENTITY_WORK
    }
  return work
}

/** Every commit checks all entities. So each is checked only once, and so is a text that thousands of daemons have. */
const capsChecker = (validatesAll: boolean): ((caps: CapsMap) => readonly string[]) => {
  const byEntity = validatesAll ? checked.all : checked.known
  const byText = new Map<string, string | undefined>()
  const problemIn = ([service, bytes]: readonly [string, Buffer]): string | readonly [] => {
    const key = `${service.length} ${service}${bytes.toString('latin1')}`
    if (!byText.has(key)) byText.set(key, problemOf(service, bytes, validatesAll))
    return byText.get(key) ?? []
  }
  return (caps) => {
    const known = byEntity.get(caps)
    if (known !== undefined) return known
    const problems = [...caps].flatMap(problemIn)
    byEntity.set(caps, problems.length === 0 ? NO_PROBLEMS : problems)
    return problems
  }
}

const problemOf = (service: string, caps: Buffer, validatesAll: boolean): string | undefined => {
  const text = capsText(caps)
  return text === undefined ? 'corrupt capability encoding' : capsProblem(service, text, validatesAll)
}

/**
 * AUTH_INSECURE_GLOBAL_ID_RECLAIM and …_ALLOWED, from this monitor's own sessions and options. The words in percent
 * signs are filled in when the checks of all monitors are merged.
 */
export const reclaimHealth = (context: Context): HealthCheckMap => {
  const { options } = context
  if (!options.bool('auth_allow_insecure_global_id_reclaim')) return NO_HEALTH_CHECKS
  const checks = new Map<string, HealthCheck>()
  const detail = options.bool('mon_warn_on_insecure_global_id_reclaim') ? insecureSessions(context) : []
  if (detail.length > 0)
    checks.set('AUTH_INSECURE_GLOBAL_ID_RECLAIM', {
      severity: HEALTH.WARN,
      summary: 'client%plurals% %isorare% using insecure global_id reclaim',
      detail,
      count: BigInt(detail.length),
    })
  if (options.bool('mon_warn_on_insecure_global_id_reclaim_allowed'))
    checks.set('AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED', {
      severity: HEALTH.WARN,
      summary: 'mon%plurals% %isorare% allowing insecure global_id reclaim',
      detail: [`mon.${context.self.name} has auth_allow_insecure_global_id_reclaim set to true`],
      count: 1n,
    })
  return checks
}

const insecureSessions = (context: Context): readonly string[] => {
  const max = context.options.int('mon_health_max_detail')
  const lines = [...context.sessions]
    .filter(({ identity }) => identity.globalIdStatus === 'RECLAIM_INSECURE')
    .map(
      ({ identity, addrs }) =>
        `${printEntityName(identity.entityName)} at ${printAddrvec(addrs)} is using insecure global_id reclaim`,
    )
  return lines.length < max ? lines : [...lines.slice(0, max), '...']
}
