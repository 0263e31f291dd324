/** MON_VAULT_LATE: a vault (`monclave vault run`) has not reported within HEARTBEAT_TIMEOUT_MS that it is up to date. */
import { shellQuote } from '#base/shell-quote.ts'
import { oneLine } from '#base/text.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import type { Context } from '../contract.ts'
import { KV_PREFIX } from '../kv/state.ts'

/**
 * The prefix of the config-keys to which vaults report; the vault's name follows the prefix. The value is a time in ISO 8601, preceded by
 * `VAULT_STARTED` until the vault has written its first base snapshot.
 */
export const VAULT_KEYS = 'monclave/vault/'
export const VAULT_STARTED = 'started '
const VAULT_KEYS_END = 'monclave/vault0'
export const VAULT_HEARTBEAT_MS = 60_000
const HEARTBEAT_TIMEOUT_MS = 2.5 * VAULT_HEARTBEAT_MS
const VAULTS_MAX = 16
const CHARS_MAX = 100

export const vaultHealth = ({
  store,
  now,
}: Context): readonly (readonly [code: string, check: HealthCheck])[] => {
  const detail: string[] = []
  let count = 0
  for (const [key, value] of store.range(KV_PREFIX, VAULT_KEYS, VAULT_KEYS_END)) {
    if (++count > VAULTS_MAX) break
    const text = oneLine(value.toString(), CHARS_MAX)
    const isStartRecord = text.startsWith(VAULT_STARTED)
    const time = isStartRecord ? text.slice(VAULT_STARTED.length) : text
    if (now - Date.parse(time) <= HEARTBEAT_TIMEOUT_MS) continue
    const name = oneLine(key.slice(VAULT_KEYS.length), CHARS_MAX)
    const what = isStartRecord ? 'has not been up to date since it started' : 'was last up to date'
    detail.push(
      `vault ${name} ${what} at ${time}: see its log; if it is gone for good: ceph config-key rm ${shellQuote(VAULT_KEYS + name)}`,
    )
  }
  const summary = `${detail.length} ${detail.length === 1 ? 'vault is' : 'vaults are'} not up to date`
  return detail.length === 0
    ? []
    : [['MON_VAULT_LATE', { severity: HEALTH.WARN, summary, detail, count: BigInt(detail.length) }]]
}
