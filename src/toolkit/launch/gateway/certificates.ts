/** The certificate authority of a local cluster, and the gateway's certificate. */
import * as E from 'fp-ts/lib/Either.js'
import { generateKeyPairSync, randomUUID, X509Certificate } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { rootCertificates } from 'node:tls'
import { trySystemCall } from '#io/os/system-error.ts'
import { invocationOf, programInRoot } from '../ceph/ceph-root.ts'
import { type ClusterFiles, HOST } from '../local-cluster.ts'
import { runForOutput } from '../process/child-process.ts'
import { externalHosts, type GatewayAddress, gatewayDomains, wildcardAddresses } from './gateway-address.ts'
import { JAVA_TRUST_STORE, TRUST_VARIABLES, tlsFile } from './gateway-client.ts'
import { encodeTrustStore, javaAuthorities } from './java-trust.ts'

/** Python 3.13 and later insist on the key usage and the key identifiers. */
const opensslConf = (hosts: readonly string[]): string => `[req]
distinguished_name = name
[name]
[authority]
basicConstraints = critical, CA:true
keyUsage = critical, keyCertSign
subjectKeyIdentifier = hash
[gateway]
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth
authorityKeyIdentifier = keyid
subjectAltName = ${hosts.map((host) => `${isIP(host) === 0 ? 'DNS' : 'IP'}:${host}`).join(', ')}
`
const DAYS = '-days 3650'
/** Where Debian and Fedora keep the machine's authorities. */
const SYSTEM_BUNDLES = ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt']

const createCertificates = async (
  cluster: ClusterFiles,
  root: string | undefined,
  address: GatewayAddress,
  buckets: readonly string[],
): Promise<E.Either<string, void>> => {
  const at = (name: string): string => tlsFile(cluster, name)
  const written = trySystemCall(() => {
    mkdirSync(at(''), { recursive: true })
    // Its presence says that the others are complete.
    rmSync(at('ca.pem'), { force: true })
    // A wildcard covers neither a name with a dot nor, for most clients, one directly below `localhost`.
    const labels = ['', '*.', ...buckets.map((bucket) => `${bucket}.`)]
    const names = gatewayDomains(address).flatMap((domain) => labels.map((label) => label + domain))
    const hosts = new Set([HOST, ...names, ...externalHosts(address), ...wildcardAddresses(address)])
    writeFileSync(at('openssl.cnf'), opensslConf([...hosts]))
    for (const name of ['ca.key', 'rgw.key']) {
      const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
      writeFileSync(at(name), privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
    }
  })
  if (E.isLeft(written)) return written
  const opensslRoot = root !== undefined && programInRoot(root, 'openssl') !== undefined ? root : undefined
  const request = 'req -new -config openssl.cnf -subj'
  for (const line of [
    `${request} /CN=monclave-${randomUUID()} -key ca.key -x509 -extensions authority ${DAYS} -out ca.new`,
    `${request} /CN=localhost -key rgw.key -out rgw.csr`,
    `x509 -req -in rgw.csr -CA ca.new -CAkey ca.key -set_serial 1 -extfile openssl.cnf -extensions gateway ${DAYS} -out rgw.pem`,
  ]) {
    const { command, variables } = invocationOf(opensslRoot, ['openssl', ...line.split(' ')])
    const result = await runForOutput(command, { variables, cwd: at('') })
    if (E.isLeft(result)) return E.left(`TLS needs the program openssl: ${result.left}`)
  }
  return trySystemCall(() => {
    // Without its key, the authority cannot vouch for any other server, so that it is safe to trust.
    for (const name of ['ca.key', 'rgw.csr', 'openssl.cnf']) rmSync(at(name))
    renameSync(at('ca.new'), at('ca.pem'))
  })
}

const certificatesOf = (text: string): readonly string[] =>
  text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []

const certificatesIn = (path: string): readonly string[] =>
  certificatesOf(E.getOrElse(() => '')(trySystemCall(() => readFileSync(path, 'utf8'))))

export const covers = (path: string, host: string): boolean =>
  certificatesIn(path)
    .map((text) => new X509Certificate(text))
    .some(
      (certificate) =>
        (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined,
    )

/** The parts of TLS, which are made side by side. Errors: a message for the user. */
export interface TlsFiles {
  /** What the gateway needs. */
  readonly certificates: Promise<E.Either<string, void>>
  /** What its clients need. Java takes long to list its authorities. */
  readonly bundles: Promise<E.Either<string, void>>
}

/**
 * Creates the certificates unless they exist and cover the gateway's names, and a bundle of the cluster's authority and those that the user trusts already: the
 * variables that name the bundle replace a client's authorities.
 */
export const prepareTls = (
  cluster: ClusterFiles,
  root: string | undefined,
  address: GatewayAddress,
  buckets: readonly string[] = [],
): TlsFiles => {
  const authority = tlsFile(cluster, 'ca.pem')
  const isCurrent =
    existsSync(authority) && externalHosts(address).every((host) => covers(tlsFile(cluster, 'rgw.pem'), host))
  const withPath = E.mapLeft((why: string) => `${join(authority, '..')}: ${why}`)
  const certificates = isCurrent
    ? Promise.resolve(E.right(undefined))
    : createCertificates(cluster, root, address, buckets).then(withPath)
  const writeBundles = (java: string): void => {
    const system = SYSTEM_BUNDLES.flatMap(certificatesIn)
    const named = [authority, ...TRUST_VARIABLES.flatMap((name) => process.env[name] ?? [])]
    const all = new Set([
      ...named.flatMap(certificatesIn),
      ...(system.length > 0 ? system : rootCertificates),
    ])
    writeFileSync(tlsFile(cluster, 'bundle.pem'), [...all, ''].join('\n'))
    writeFileSync(
      tlsFile(cluster, JAVA_TRUST_STORE),
      encodeTrustStore([...new Set([...all, ...certificatesOf(java)])]),
    )
  }
  const bundles = Promise.all([certificates, javaAuthorities(process.env)]).then(([created, java]) =>
    E.flatMap(created, () => withPath(trySystemCall(() => writeBundles(java)))),
  )
  return { certificates, bundles }
}
