/**
 * Health checks for the cluster's keys and for insecure global id reclaim.
 *
 * Source: ceph src/mon/AuthMonitor.cc encode_pending; src/mon/HealthMonitor.cc check_member_health.
 */
import type { Work } from '#base/work.ts'
import { applyKeyServerIncrementals } from '#ceph/auth/key-server-data.ts'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { HEALTH, type HealthCheck, type HealthCheckMap, NO_HEALTH_CHECKS } from '#ceph/codec/type/health.ts'
import type { Context } from '../contract.ts'
import { printSender } from '../message/sender.ts'
import { ciphersOf } from '../monmap/ciphers.ts'
import { cipherHealth } from './cipher-health.ts'
import { computeFindings, type KeyFindings } from './key-findings.ts'
import { type AuthPending, keyChanges } from './state.ts'

/** Computes the key health checks that apply once `pending` is committed. */
export function* authHealth(context: Context, pending: AuthPending): Work<HealthCheckMap> {
  const findings = yield* computeFindings(context, pending)
  const policy = ciphersOf(context)
  if (policy === undefined) return badCapsHealth(findings)
  const rotations = keyChanges(pending).filter(({ op }) => op === 'setRotating')
  const { rotating } = applyKeyServerIncrementals(context.services.auth.keys, rotations)
  return new Map([...badCapsHealth(findings), ...cipherHealth(policy, context.options, findings, rotating)])
}

/** AUTH_BAD_CAPS: entities with invalid capabilities. */
const badCapsHealth = ({ badCaps }: KeyFindings): HealthCheckMap => {
  if (badCaps.size === 0) return NO_HEALTH_CHECKS
  const check: HealthCheck = {
    severity: HEALTH.ERR,
    summary: `${badCaps.size} auth entities have invalid capabilities`,
    detail: badCaps.valuesArray().flat(),
    count: BigInt(badCaps.size),
  }
  return new Map([['AUTH_BAD_CAPS', check]])
}

/**
 * AUTH_INSECURE_GLOBAL_ID_RECLAIM and …_ALLOWED, from this monitor's own sessions and options. The %placeholders%
 * of the summaries are filled in when the checks of all monitors are merged.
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
      (session) =>
        `${printSender(session)} at ${printAddrvec(session.addrs)} is using insecure global_id reclaim`,
    )
  return lines.length < max ? lines : [...lines.slice(0, max), '...']
}
