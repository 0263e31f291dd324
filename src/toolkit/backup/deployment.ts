/** Advice that depends on what runs the monitors, as far as the surroundings of this command show it. */
import { existsSync } from 'node:fs'
import { shellQuote } from '#base/shell-quote.ts'
import type { Environment } from '#daemon/conf/find-conf.ts'

interface Advice {
  /** Follows "stop it first". */
  readonly howToStop: string
  /** The page that describes how to add monitors. */
  readonly page: string
}

/**
 * Source: rook pkg/operator/ceph/config/store.go StoredMonHostEnvVars; ceph src/cephadm/cephadmlib/container_types.py
 * CephContainer.shell_cmd, which sets CONTAINER_IMAGE and NODE_NAME, as Rook does too; systemd sd_booted(3).
 */
export const adviceFor = (
  id: string,
  env: Environment = process.env,
  hasSystemd = existsSync('/run/systemd/system'),
): Advice => {
  if (env['ROOK_CEPH_MON_HOST'] !== undefined)
    return {
      howToStop: `, with kubectl rook-ceph maintenance start ${shellQuote(`rook-ceph-mon-${id}`)}; see docs/rook.md`,
      page: 'docs/rook.md',
    }
  const page = 'docs/operating.md'
  if (env['KUBERNETES_SERVICE_HOST'] !== undefined)
    return { howToStop: ', and run this command in another pod with its data directory', page }
  if (env['CONTAINER_IMAGE'] !== undefined && env['NODE_NAME'] !== undefined)
    return {
      howToStop: `, with cephadm unit --fsid FSID --name ${shellQuote(`mon.${id}`)} stop on its host`,
      page: 'docs/cephadm.md',
    }
  return { howToStop: hasSystemd ? `, with systemctl stop ${shellQuote(`ceph-mon@${id}`)}` : '', page }
}
