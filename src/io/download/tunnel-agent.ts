/**
 * An agent for HTTPS through a proxy. HttpsProxyAgent gives the request its socket during the TLS handshake. If a near server has already
 * replied then, Node.js takes that for an unrequested response, and fails with "socket hang up". So this agent waits for the handshake.
 * Node's own `proxyEnv` waits too, but without a timeout.
 *
 * Source: Node.js 26.15 lib/internal/http/client.js onSocketNT; https-proxy-agent 9.1.2 connect.
 */
import { HttpsProxyAgent } from 'https-proxy-agent'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'

export class TunnelAgent extends HttpsProxyAgent<string> {
  override async connect(...args: Parameters<HttpsProxyAgent<string>['connect']>): Promise<Socket> {
    const socket = await super.connect(...args)
    // Otherwise it holds the proxy's refusal.
    if (!(socket instanceof TLSSocket)) return socket
    const giveUp = (): void => void socket.destroy(new Error('no TLS handshake through the proxy in time'))
    await once(socket.once('timeout', giveUp), 'secureConnect')
    return socket.off('timeout', giveUp)
  }
}
