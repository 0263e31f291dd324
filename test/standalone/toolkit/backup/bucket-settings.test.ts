/** These tests send requests only to their own server. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { rootCertificates } from 'node:tls'
import { loadCredentials } from '#toolkit/backup/vault/bucket-credentials.ts'
import { bucketSettings } from '#toolkit/backup/vault/bucket-settings.ts'

const CERTIFICATE = 'test/fixture/tls/localhost.crt'
const AMAZON = { endpoint: undefined, region: 'us-east-1' }
const CONFIG = `
[default]
region = first
[profile plain]
region = second
endpoint_url = https://plain.test
ca_bundle = ${CERTIFICATE}
aws_access_key_id = id
aws_secret_access_key = secret
[profile nested]
endpoint_url = https://plain.test
services = own
s3 =
  addressing_style = virtual
[services own]
s3 =
  endpoint_url = https://nested.test
[profile dangling]
services = missing
[profile bare]
endpoint_url = plain.test
`

describe('the settings of a bucket', () => {
  let HOME: string
  const settings = (env: NodeJS.ProcessEnv, where = 's3://bucket/x') =>
    bucketSettings(where, { HOME, ...env })

  before(() => {
    HOME = mkdtempSync(join(tmpdir(), 'bucket-settings-'))
    mkdirSync(join(HOME, '.aws'))
    writeFileSync(join(HOME, '.aws', 'config'), CONFIG)
  })
  after(() => rmSync(HOME, { recursive: true }))

  for (const [what, env, expected] of [
    ['no file', { HOME: '/missing' }, [undefined, 'us-east-1', false]],
    ['the default profile', {}, [undefined, 'first', false]],
    ['a named profile', { AWS_PROFILE: 'plain' }, ['https://plain.test', 'second', true]],
    ['the section of services first', { AWS_PROFILE: 'nested' }, ['https://nested.test', 'us-east-1', false]],
    [
      'the environment first',
      { AWS_PROFILE: 'plain', AWS_ENDPOINT_URL: 'http://env.test', AWS_REGION: 'third' },
      ['http://env.test', 'third', true],
    ],
    [
      'a profile whose endpoint is to be ignored',
      { AWS_PROFILE: 'plain', AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'true' },
      [undefined, 'second', false],
    ],
  ] as const)
    it(`take endpoint, region and addressing style from ${what}`, async () => {
      const { endpoint, region, forcePathStyle } = await settings(env)
      assert.deepEqual([endpoint, region, forcePathStyle], expected)
    })

  const withConfig = (content: string | Buffer, env: NodeJS.ProcessEnv = {}) => {
    const AWS_CONFIG_FILE = join(HOME, 'other')
    writeFileSync(AWS_CONFIG_FILE, content)
    return settings({ AWS_CONFIG_FILE, ...env })
  }
  const OWN = 'https://own.test'

  it('find the server in each way in which a file may be saved', async () => {
    for (const content of [
      `[default]\nENDPOINT_URL = ${OWN}`,
      `\uFEFF[default]\rregion = a\rendpoint_url = "${OWN}"\r`,
      `[ default ] # mine\r\n  endpoint_url: ${OWN}\r\n`,
      `[profile  "default"]\ns3 =\n  endpoint_url = ${OWN}`,
      Buffer.from(`\uFEFF[default]\r\nendpoint_url = ${OWN}`, 'utf16le'),
    ])
      assert.equal((await withConfig(content)).endpoint, OWN, String(content))
  })

  it('do not choose Amazon if a server may be meant, and name the line', async () => {
    for (const [content, env] of [
      [`[default]\nendpoint-url = ${OWN}`, {}],
      [`[default]\nendpoint_url ${OWN}`, {}],
      [`[default\nendpoint_url = ${OWN}`, {}],
      [`[work]\nendpoint_url = ${OWN}`, { AWS_PROFILE: 'work' }],
    ] as const)
      await assert.rejects(withConfig(content, env), /other:2 seems to name a server/, content)
    await assert.rejects(withConfig(`[default]\nendpoint_url =\n  ${OWN}`), /other:3 seems to name a server/)
    await assert.rejects(settings({ AWS_CONFIG_FILE: HOME }), /cannot be read: .* Is a directory/)
  })

  it('choose Amazon beside settings for other services and profiles', async () => {
    const content = `[default]\nuse_fips_endpoint = true\nendpoint_discovery_enabled = true\nendpoint_url =\nservices = mine
[services mine]\nsts =\n  endpoint_url = ${OWN}\n[profile other]\nendpoint_url = ${OWN}`
    assert.equal((await withConfig(content)).endpoint, undefined)
  })

  it('keep the server that the URL names', async () => {
    const { endpoint } = await settings({ AWS_PROFILE: 'plain' }, 'https://named.test/bucket')
    assert.equal(endpoint, 'https://named.test')
  })

  it('take keys from the configuration file', async () => {
    assert.equal((await loadCredentials({ HOME, AWS_PROFILE: 'plain' }, AMAZON)).accessKeyId, 'id')
  })

  it('take keys from nowhere else if the profile has none', async () => {
    assert.equal(process.env['AWS_EC2_METADATA_DISABLED'], 'true')
    await assert.rejects(loadCredentials({ HOME }, AMAZON), /needs AWS_ACCESS_KEY_ID .* under \[default\]/)
    const half = { HOME, AWS_PROFILE: 'plain', AWS_ACCESS_KEY_ID: 'other' }
    await assert.rejects(loadCredentials(half, AMAZON), /needs AWS_ACCESS_KEY_ID/)
  })

  it('leave the quotes in credential_process to the shell', async () => {
    const program = join(HOME, 'my keys')
    writeFileSync(
      program,
      `#!/bin/sh\necho '{"Version": 1, "AccessKeyId": "'"$#$2"'", "SecretAccessKey": "s"}'`,
      { mode: 0o700 },
    )
    for (const [words, expected] of [
      ['', '0'],
      [' --item "a b"', '2a b'],
    ]) {
      const AWS_CONFIG_FILE = join(HOME, 'process')
      writeFileSync(AWS_CONFIG_FILE, `[default]\ncredential_process = "${program}"${words}`)
      assert.equal((await loadCredentials({ HOME, AWS_CONFIG_FILE }, AMAZON)).accessKeyId, expected)
    }
  })

  describe('with a role', () => {
    const ROLE = 'role_arn = arn:aws:iam:::role/vault'
    const KEYS =
      '<AccessKeyId>role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>'
    const NOWHERE = 'http://127.0.0.1:1'
    const serve: RequestListener = (request, response) =>
      void text(request).then((body) => {
        const action = new URLSearchParams(body).get('Action') ?? ''
        const reply = `<${action}Response><${action}Result><Credentials>${KEYS}</Credentials></${action}Result></${action}Response>`
        if (request.url?.includes('silent') !== true) response.setHeader('connection', 'close').end(reply)
      })
    const tls = { cert: readFileSync(CERTIFICATE), key: readFileSync(CERTIFICATE.replace('.crt', '.key')) }
    const servers = [createServer(serve), createTlsServer(tls, serve)]
    const portOf = (index: number): number => (servers[index]?.address() as AddressInfo).port
    const plain = (): string => `http://127.0.0.1:${portOf(0)}`
    before(() => Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening'))))
    after(() => servers.forEach((server) => server.close().closeAllConnections()))

    const keyWith = async (lines: string, endpoint: string, timeoutMs?: number): Promise<string> => {
      const AWS_CONFIG_FILE = join(HOME, 'role')
      writeFileSync(AWS_CONFIG_FILE, `${CONFIG}[profile vault]\n${ROLE}\n${lines}\n`)
      const env = { HOME, AWS_CONFIG_FILE, AWS_PROFILE: 'vault' }
      return (await loadCredentials(env, { ...AMAZON, endpoint }, timeoutMs)).accessKeyId
    }

    for (const source of ['source_profile = plain', `web_identity_token_file = ${CERTIFICATE}`]) {
      const name = source.replace(/ .*/, '')
      it(`and ${name} ask the bucket's own server, or the token service of the profile`, async () => {
        assert.equal(await keyWith(source, plain()), 'role')
        const services = `services = mine\n[services mine]\nsts =\n  endpoint_url = ${plain()}`
        assert.equal(await keyWith(`${source}\n${services}`, NOWHERE), 'role')
      })

      it(`and ${name} use the authority, the proxy and a timeout`, async () => {
        const secure = `https://localhost:${portOf(1)}`
        await assert.rejects(keyWith(source, secure), /self-signed/)
        assert.equal(await keyWith(`${source}\nca_bundle = ${CERTIFICATE}`, secure), 'role')
        await assert.rejects(keyWith(source, `${plain()}/silent`, 50), /timeout|timed out/i)
        const saved = process.env
        process.env = { AWS_EC2_METADATA_DISABLED: 'true', HTTP_PROXY: plain() }
        assert.equal(await keyWith(source, NOWHERE).finally(() => (process.env = saved)), 'role')
      })
    }
  })

  it("add a profile's certificate authorities to those of Node.js", async () => {
    assert.equal((await settings({})).authorities, undefined)
    const { authorities } = await settings({ AWS_PROFILE: 'plain', SSL_CERT_FILE: '/missing' })
    assert.deepEqual(authorities, [...rootCertificates, readFileSync(CERTIFICATE, 'utf8')])
  })

  for (const [env, message] of [
    [{ AWS_CONFIG_FILE: '/missing' }, /server is not known: AWS_CONFIG_FILE cannot be read/],
    [{ HOME: '/missing', AWS_PROFILE: 'plian' }, /server is not known: there is no profile plian/],
    [{ AWS_ENDPOINT: 'https://plain.test' }, /server is not known: the variable AWS_ENDPOINT is not read/],
    [{ AWS_PROFILE: 'dangling' }, /the profile dangling names \[services missing\], which is not in/],
    [{ AWS_PROFILE: 'bare' }, /endpoint_url of the profile bare is plain\.test, and not an address/],
    [{ AWS_CA_BUNDLE: '/missing' }, /AWS_CA_BUNDLE cannot be read: ENOENT/],
    [{ AWS_CA_BUNDLE: 'package.json' }, /AWS_CA_BUNDLE is package\.json, which has no certificate/],
    [{ AWS_S3_ADDRESSING_STYLE: 'host' }, /AWS_S3_ADDRESSING_STYLE is host, and neither/],
  ] as const)
    it(`are refused with ${JSON.stringify(env)}`, () => assert.rejects(settings(env), message))
})
