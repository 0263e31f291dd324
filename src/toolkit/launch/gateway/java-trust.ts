/**
 * Java reads none of the variables for certificate authorities, but a trust store that a system property names. The store is written
 * here, because keytool would need one start of Java for each certificate.
 */
import * as E from 'fp-ts/lib/Either.js'
import { createHash } from 'node:crypto'
import { existsSync, realpathSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import which from 'which'
import { runForOutput } from '../process/child-process.ts'

const JKS = { magic: 0xfeedfeed, version: 2, certificateTag: 2, salt: 'Mighty Aphrodite' }
/** That of Java's own store. It only protects a checksum, which Java skips if it is given no password. */
const PASSWORD = 'changeit'

const unsigned = (value: number, bytes = 4): Buffer =>
  Buffer.from(value.toString(16).padStart(2 * bytes, '0'), 'hex')

const utf = (text: string): Buffer => Buffer.concat([unsigned(text.length, 2), Buffer.from(text)])

/** Encodes certificates, given in PEM, in the format JKS. Source: OpenJDK sun/security/provider/JavaKeyStore.java engineStore. */
export const encodeTrustStore = (certificates: readonly string[]): Buffer => {
  const entries = certificates.flatMap((pem, i) => {
    const der = Buffer.from(pem.replace(/-----[^-]+-----/g, ''), 'base64')
    const [alias, date] = [utf(`authority-${i}`), unsigned(0, 8)]
    return [unsigned(JKS.certificateTag), alias, date, utf('X.509'), unsigned(der.length), der]
  })
  const body = Buffer.concat([
    ...[JKS.magic, JKS.version, certificates.length].map((n) => unsigned(n)),
    ...entries,
  ])
  const checksum = createHash('sha1').update(Buffer.from(PASSWORD, 'utf16le').swap16()).update(JKS.salt)
  return Buffer.concat([body, checksum.update(body).digest()])
}

/**
 * What the user's Java trusts so far, as a text with certificates in PEM; empty without Java. Companies add their authorities there.
 * Source: OpenJDK sun/security/ssl/TrustStoreManager.java.
 */
export const javaAuthorities = async (env: NodeJS.ProcessEnv): Promise<string> => {
  const { JAVA_HOME = '', JAVA_TOOL_OPTIONS = '', PATH = '' } = env
  const words = (JAVA_TOOL_OPTIONS.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? []).map((word) =>
    word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  )
  const property = (name: string): string | undefined =>
    words.findLast((word) => word.startsWith(`-Djavax.net.ssl.${name}=`))?.replace(/^[^=]*=/, '')
  const path = JAVA_HOME === '' ? PATH : [join(JAVA_HOME, 'bin'), PATH].join(delimiter)
  const java = await which('java', { path, nothrow: true })
  if (java === null) return ''
  const home = join(realpathSync(java), '../..')
  const defaults = ['jssecacerts', 'cacerts'].map((name) => join(home, 'lib/security', name))
  const store = [property('trustStore') ?? '', ...defaults].find((one) => existsSync(one))
  if (store === undefined) return ''
  const list = [
    join(home, 'bin/keytool'),
    // Saves a third of the CPU time of such a short run.
    ...['-J-XX:+IgnoreUnrecognizedVMOptions', '-J-XX:TieredStopAtLevel=1'],
    '-list',
    '-rfc',
    '-keystore',
    store,
    '-storepass:env',
    'STORE_PASSWORD',
  ]
  const variables = { STORE_PASSWORD: property('trustStorePassword') ?? PASSWORD }
  // A store that keytool cannot read gives Java no authorities either.
  return E.getOrElse(() => '')(await runForOutput(list, { variables }))
}
