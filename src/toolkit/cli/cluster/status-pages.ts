/** The addresses at which the monitors of `monclave run` serve their status pages. */
import { randomBytes } from 'node:crypto'
import { pageUrl } from '#daemon/watch/access.ts'
import type { LocalCluster } from '#toolkit/launch/local-cluster.ts'
import { freePorts } from '#toolkit/launch/process/monitor-process.ts'
import { confValue } from '#toolkit/launch/setting/settings.ts'

export interface StatusPage {
  readonly address: string
  readonly url: string
  /** The options that give the monitor its token. */
  readonly secretOptions: readonly string[]
}

const TOKEN_BYTES = 12

/**
 * By the monitor's name. Every user of the machine can reach loopback, so a page gets a random token, unless the user has chosen a token or
 * its address. The monitors cannot share an address, so a chosen one is that of the first.
 */
export const chooseStatusPages = async (cluster: LocalCluster): Promise<ReadonlyMap<string, StatusPage>> => {
  const ports = await freePorts(cluster.monitors.length)
  const chosen = [confValue(cluster, 'monclave_metrics_addr')?.replace(/^\d+$/, '127.0.0.1:$&')]
  const random = randomBytes(TOKEN_BYTES).toString('hex')
  return new Map(
    cluster.monitors.map(({ name }, i) => {
      const address = chosen[i] ?? `127.0.0.1:${ports[i] ?? 0}`
      const option = 'monclave_metrics_token'
      const own = confValue(cluster, option, `mon.${name}`) ?? confValue(cluster, option)
      const token = own ?? (chosen[i] === undefined ? random : '')
      const secretOptions = own === undefined && token !== '' ? [`--${option}=${token}`] : []
      return [name, { address, url: pageUrl(address, token), secretOptions }]
    }),
  )
}
