/**
 * Selects the proxy for a URL from the variables that curl and other programs use: HTTPS_PROXY or HTTP_PROXY, depending on the URL's
 * protocol, otherwise ALL_PROXY. The lower-case variants take precedence. NO_PROXY lists the hosts that are reached directly.
 */
import { BlockList, isIP } from 'node:net'

type Environment = Readonly<Record<string, string | undefined>>

export const readVariable = (env: Environment, name: string): string | undefined =>
  [env[name.toLowerCase()], env[name]].find((value) => value !== undefined && value !== '')

const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' }

const portOfUrl = ({ port, protocol }: URL): string => (port === '' ? (DEFAULT_PORTS[protocol] ?? '') : port)

/**
 * Returns the proxy's URL, undefined for a direct connection, or an error message if the variable is not a proxy URL. The message omits the
 * value, which may contain a password.
 */
export const proxyFor = (url: URL, env: Environment): URL | string | undefined => {
  if (isDirect(url, readVariable(env, 'NO_PROXY') ?? '')) return undefined
  const names = [url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY', 'ALL_PROXY']
  const name = names.find((candidate) => readVariable(env, candidate) !== undefined)
  const value = name === undefined ? undefined : readVariable(env, name)
  if (name === undefined || value === undefined) return undefined
  // A proxy is often specified without a protocol, as in proxy:3128.
  const text = value.includes('://') ? value : `http://${value}`
  const proxy = URL.canParse(text) ? new URL(text) : undefined
  return proxy !== undefined && proxy.protocol in DEFAULT_PORTS
    ? proxy
    : `${name} is not the address of an HTTP proxy, such as http://proxy:3128`
}

/**
 * Whether the URL's host is within `entry`, an address or a network: `::1`, `10.0.0.0/8`. Names are not resolved. Source: curl(1),
 * NO_PROXY.
 */
const isInNetwork = ({ hostname }: URL, entry: string): boolean => {
  const host = hostname.replace(/^\[|\]$/g, '')
  const [, address = '', bits] = /^([\da-f.:]+)(?:\/(\d+))?$/.exec(entry) ?? []
  const [family, width] = isIP(host) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const)
  if (isIP(host) === 0 || isIP(address) !== isIP(host) || Number(bits) > width) return false
  const network = new BlockList()
  network.addSubnet(address, Number(bits ?? width), family)
  return network.check(host, family)
}

/** Whether NO_PROXY lists the URL's host or a domain that it is in: `example.org`, `.example.org`, `host:8080`, `*`. */
const isDirect = (url: URL, list: string): boolean =>
  list
    .toLowerCase()
    .split(/[\s,]/)
    .filter((entry) => entry !== '')
    .some((entry) => {
      if (entry === '*' || isInNetwork(url, entry)) return true
      const [, name = '', port] = /^\*?\.?(\[[^\]]*\]|[^:]*)(?::(\d+))?$/.exec(entry) ?? []
      const portMatches = port === undefined || port === portOfUrl(url)
      return portMatches && name !== '' && (url.hostname === name || url.hostname.endsWith(`.${name}`))
    })
