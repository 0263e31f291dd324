/**
 * Adds a certificate authority to a running process. Node.js reads NODE_EXTRA_CA_CERTS only at its start, and before version 22.19 has no
 * other way to change its defaults. So `tls.connect`, through which `https` and `fetch` connect, is wrapped while a gateway is trusted.
 *
 * Source: Node.js lib/https.js createConnection; undici lib/core/connect.js.
 */
import tls from 'node:tls'

const authorities = new Map<number, string>()
let unwrap: (() => void) | undefined

const withAuthority = (argument: unknown): unknown => {
  if (typeof argument !== 'object' || argument === null || !('port' in argument)) return argument
  const ca = authorities.get(Number(argument.port))
  return ca === undefined || ('ca' in argument && Boolean(argument.ca)) ? argument : { ...argument, ca }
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

/** Trusts `ca` for connections to `port` that name no authorities of their own, until the returned function is called. */
export const trustAtPort = (port: number, ca: string): (() => void) => {
  authorities.set(port, ca)
  unwrap ??= wrapConnect()
  return () => {
    if (authorities.get(port) === ca) authorities.delete(port)
    if (authorities.size > 0) return
    unwrap?.()
    unwrap = undefined
  }
}
