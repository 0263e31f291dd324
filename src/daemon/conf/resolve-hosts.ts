/**
 * Resolves the host names in `mon_host` with the system's resolver. A name is replaced by all its addresses, each with the
 * port that followed the name. Addresses stay as they are.
 *
 * Source: ceph src/common/addr_parsing.c resolve_addrs.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import * as dns from 'node:dns'
import { promisify } from 'node:util'
import { parseAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { describeSystemError } from '#io/os/system-error.ts'

/** Returns the IP addresses of a name; throws when it has none. */
export type Lookup = (name: string) => Promise<readonly string[]>

// Addresses separated by blanks, commas or semicolons. A vector is in brackets, and so is an IPv6 address inside it.
const ADDRS = /\[(?:[^[\]]|\[[^[\]]*\])*\][^,;\s]*|[^,;\s]+/g
const NAME_AND_PORT = /^([A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?)(:\d{1,5})?$/

/** Splits `mon_host` into its entries: host names, addresses and address vectors. */
const splitHosts = (text: string): readonly string[] => text.match(ADDRS) ?? []

const lookupAll = promisify(dns.lookup)

export const systemLookup: Lookup = async (name) =>
  (await lookupAll(name, { all: true })).map(({ address }) => address)

/** The parts of `text` with names replaced by addresses. Errors: a message with the first name that cannot be resolved. */
export const resolveHosts = (
  text: string,
  lookup = systemLookup,
): TE.TaskEither<string, readonly string[]> => {
  const parts = splitHosts(text).map((part) => resolvePart(part, lookup))
  return TE.map((found: readonly (readonly string[])[]) => found.flat())(TE.sequenceArray(parts))
}

const resolvePart = (part: string, lookup: Lookup): TE.TaskEither<string, readonly string[]> => {
  const [, name, port = ''] = NAME_AND_PORT.exec(part) ?? []
  if (name === undefined || parseAddrvec(part, 'any') !== undefined) return TE.right([part])
  return async () => {
    try {
      const addresses = await lookup(name)
      return E.right(
        addresses.map((address) => (address.includes(':') ? `[${address}]${port}` : `${address}${port}`)),
      )
    } catch (problem) {
      return E.left(`server name not found: ${name} (${describeLookupError(problem)})`)
    }
  }
}

// The resolver's error codes, with the messages of gai_strerror.
const RESOLVER_MESSAGES: Readonly<Record<string, string>> = {
  ENOTFOUND: 'Name or service not known',
  EAI_AGAIN: 'Temporary failure in name resolution',
  ENODATA: 'No address associated with hostname',
}

const describeLookupError = (problem: unknown): string => {
  const code = problem instanceof Error && 'code' in problem ? String(problem.code) : ''
  return RESOLVER_MESSAGES[code] ?? describeSystemError(problem)
}
