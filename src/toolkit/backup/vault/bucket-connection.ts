/** The proxy, certificate authorities and timeouts of each connection that the SDK opens: to a bucket, a token service or single sign-on. */
import { HttpProxyAgent } from 'http-proxy-agent'
import { createSecureContext } from 'node:tls'
import { proxyFor } from '#io/download/proxy.ts'
import { TunnelAgent } from '#io/download/tunnel-agent.ts'

const createAgents = (server: URL, authorities: readonly string[] | undefined, timeoutMs: number) => {
  const proxy = proxyFor(server)
  const tls =
    authorities === undefined ? {} : { secureContext: createSecureContext({ ca: [...authorities] }) }
  if (proxy === undefined) return { httpsAgent: tls }
  // The constructor's options apply to the connection to the proxy, and the agent's `options` to the tunneled connection.
  const httpsAgent = new TunnelAgent(proxy, { ...tls, timeout: timeoutMs })
  Object.assign(httpsAgent.options, tls)
  return { httpAgent: new HttpProxyAgent(proxy), httpsAgent }
}

/** The options of the SDK's request handler for `server`. */
export const handlerOptions = (
  server: URL,
  authorities: readonly string[] | undefined,
  timeoutMs: number,
) => ({
  requestTimeout: timeoutMs,
  throwOnRequestTimeout: true,
  socketTimeout: timeoutMs,
  ...createAgents(server, authorities, timeoutMs),
})
