/**
 * The options that a new cluster starts with, as if its operator had run `config set` right after the first quorum.
 * The leader that created the initial values of all services sets these options; if it fails first, the next leader does.
 *
 * Differs (refuses): a new cluster starts with auth_allow_insecure_global_id_reclaim set to false. Ceph leaves that setting to
 * deployment tools.
 * Source: ceph src/cephadm/cephadm prepare_bootstrap_config.
 */
import { type ServicePendings, type UpdateResult, type Context, servicesOf } from '../contract.ts'
import { pendingsWith } from './prepare.ts'
import type { ConfigChanges } from './state.ts'

/**
 * With this value a client can reclaim its old global id only with its old ticket. The default requires no ticket, to support clients from
 * before 2021, and so lets an attacker take over another client's id (CVE-2021-20288).
 */
const BOOTSTRAP_OPTIONS: ConfigChanges = new Map([['mon/auth_allow_insecure_global_id_reclaim', 'false']])

/** Whether every service has committed only its first version. In a running cluster the log service soon has more versions. */
const isNewCluster = ({ services, release }: Context): boolean =>
  servicesOf(release).every((name) => services[name].lastCommitted === 1n)

/** Proposes `BOOTSTRAP_OPTIONS` if the cluster is new. Called on a leader that has just become active. */
export const setBootstrapOptions = (
  context: Context,
  pendings: ServicePendings,
): UpdateResult | undefined => {
  const nextPendings = isNewCluster(context)
    ? pendingsWith(context, pendings, BOOTSTRAP_OPTIONS, '')
    : undefined
  return nextPendings === undefined
    ? undefined
    : { _tag: 'Prepared', pendings: nextPendings, effects: [], afterCommit: [] }
}
