/**
 * Health checks of key types, from release 20 on: where weak types are allowed and where they are in use.
 *
 * Source: ceph src/mon/AuthMonitor.cc AuthMonitor::check_health (20).
 */
import { byNumber, sortedEntries } from '#base/ordered.ts'
import type { RotatingByService } from '#ceph/auth/key-server-data.ts'
import type { RotatingSecrets } from '#ceph/auth/rotating-secrets.ts'
import { cryptoTypeName } from '#ceph/codec/type/crypto-type.ts'
import { ENTITY_TYPE, entityTypeName } from '#ceph/codec/type/entity-name.ts'
import {
  HEALTH,
  type HealthCheck,
  type HealthCheckMap,
  type HealthSeverity,
} from '#ceph/codec/type/health.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import type { CipherPolicy } from '#ceph/map/mon-map/cipher-policy.ts'
import { isWeak, type KeyFindings } from './key-findings.ts'

type HealthCheckEntry = readonly [code: string, HealthCheck]

/** Returns a health check with the lines `detail`, or no check if `detail` is empty. */
const checkWithDetail = (
  code: string,
  severity: HealthSeverity,
  summary: string,
  detail: readonly string[],
): readonly HealthCheckEntry[] =>
  detail.length === 0 ? [] : [[code, { severity, summary, detail, count: BigInt(detail.length) }]]

const checkIf = (
  isRaised: boolean,
  code: string,
  severity: HealthSeverity,
  summary: string,
): readonly HealthCheckEntry[] => (isRaised ? [[code, { severity, summary, detail: [], count: 1n }]] : [])

export const cipherHealth = (
  policy: CipherPolicy,
  options: OptionsView,
  findings: KeyFindings,
  rotatingKeys: RotatingByService,
): HealthCheckMap => {
  const allowed = [...policy.allowed].filter(isWeak).sort(byNumber)
  const [clients, services] = [findings.weakClients.valuesArray(), findings.weakServices.valuesArray()]
  const rotating = weakRotatingKeyDetails(rotatingKeys)
  return new Map([
    ...checkWithDetail(
      'AUTH_INSECURE_KEYS_ALLOWED',
      HEALTH.WARN,
      'Monitors are configured to allow auth using insecure key types',
      allowed.map((type) => `insecure cipher ${cryptoTypeName(type)} allowed for auth`),
    ),
    ...checkIf(
      options.bool('mon_auth_allow_insecure_key'),
      'AUTH_INSECURE_KEYS_CREATABLE',
      HEALTH.WARN,
      'Monitors are configured to allow creation of insecure key types',
    ),
    ...checkIf(
      options.string('mon_auth_emergency_allowed_ciphers') !== '',
      'AUTH_EMERGENCY_CIPHERS_SET',
      HEALTH.WARN,
      'Monitors are configured to use emergency allowed ciphers',
    ),
    ...checkIf(
      isWeak(policy.service),
      'AUTH_INSECURE_SERVICE_TICKETS',
      HEALTH.ERR,
      'Monitors are configured to issue insecure service tickets',
    ),
    ...checkWithDetail(
      'AUTH_INSECURE_CLIENT_KEY_TYPE',
      HEALTH.WARN,
      `${clients.length} auth client entities with insecure key types`,
      clients,
    ),
    ...checkWithDetail(
      'AUTH_INSECURE_SERVICE_KEY_TYPE',
      HEALTH.ERR,
      `${services.length} auth service entities with insecure key types`,
      services,
    ),
    ...checkWithDetail(
      'AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE',
      HEALTH.WARN,
      `${rotating.length} rotating auth service keys using insecure key types`,
      rotating,
    ),
  ])
}

// Returns a detail line for each service with weak rotating keys. The auth service's own keys are skipped: rotation soon replaces them, and
// a cracked key is worth little to an attacker.
const weakRotatingKeyDetails = (rotating: RotatingByService): readonly string[] =>
  sortedEntries(rotating, byNumber).flatMap(([service, secrets]) => {
    const type = service === ENTITY_TYPE.auth ? undefined : weakTypeOf(secrets)
    const name = entityTypeName(service)
    return type === undefined
      ? []
      : [`rotating service keys for ${name} using insecure key type: ${cryptoTypeName(type)}`]
  })

const weakTypeOf = ({ secrets }: RotatingSecrets): number | undefined =>
  [...secrets.values()].map(({ key }) => key.type).find(isWeak)
