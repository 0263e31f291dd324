/** Selects the proxy for a URL from HTTPS_PROXY or HTTP_PROXY, otherwise ALL_PROXY, and NO_PROXY, in upper or lower case. */
import { getProxyForUrl } from 'proxy-from-env'

/** Returns undefined for a direct connection. Throws if the variable is no proxy's URL, without its value, which may contain a password. */
export const proxyFor = (url: URL): URL | undefined => {
  const found = getProxyForUrl(url.href)
  if (found === '') return undefined
  // To `proxy:3128` the library adds the protocol of the URL, whereas curl and its users mean HTTP.
  const text = Object.values(process.env).includes(found) ? found : found.replace(/^https:/, 'http:')
  if (/^https?:/.test(text) && URL.canParse(text)) return new URL(text)
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'
  throw new Error(`${name} or ALL_PROXY is not the address of an HTTP proxy, such as http://proxy:3128`)
}
