/**
 * Adds a certificate authority to a running process. Node.js reads NODE_EXTRA_CA_CERTS only at its start, and
 * `tls.setDefaultCACertificates` would trust the authority for all hosts. So `tls.connect`, through which `https` and `fetch` connect, is
 * wrapped while a gateway is trusted.
 *
 * Source: Node.js lib/https.js createConnection; undici lib/core/connect.js.
 */
import tls from 'node:tls'

interface Gateway {
  readonly ca: string
  /** Another server may have the same port at another address. */
  readonly hasName: (host: string) => boolean
}

const authorities = new Map<number, Gateway>()
let unwrap: (() => void) | undefined

const withAuthority = (argument: unknown): unknown => {
  if (typeof argument !== 'object' || argument === null || !('port' in argument)) return argument
  const gateway = authorities.get(Number(argument.port))
  const host = 'host' in argument && typeof argument.host === 'string' ? argument.host : 'localhost'
  const hasOwn = 'ca' in argument && Boolean(argument.ca)
  return gateway === undefined || hasOwn || !gateway.hasName(host)
    ? argument
    : { ...argument, ca: gateway.ca }
}

const wrapConnect = (): (() => void) => {
  const original = tls.connect
  const wrapper = new Proxy(original, {
    apply: (connect, self: unknown, args: readonly unknown[]): unknown =>
      Reflect.apply(connect, self, args.map(withAuthority)),
  })
  tls.connect = wrapper
  return () => {
    // Another package may have wrapped it since.
    if (tls.connect === wrapper) tls.connect = original
  }
}

/** Trusts a gateway in connections to its names at `port` that name no authorities of their own, until the returned function is called. */
export const trustAtPort = (port: number, gateway: Gateway): (() => void) => {
  authorities.set(port, gateway)
  unwrap ??= wrapConnect()
  return () => {
    if (authorities.get(port) === gateway) authorities.delete(port)
    if (authorities.size > 0) return
    unwrap?.()
    unwrap = undefined
  }
}
