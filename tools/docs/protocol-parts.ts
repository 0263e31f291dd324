/** The tables of docs/reference/protocol.md: frames, messages and limits, from the files that read and write them. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { MESSAGE_TABLE } from '#ceph/message/table.ts'
import { memoryBounds } from '#daemon/limits.ts'
import * as LIMITS from '#io/net/limit.ts'
import { TAG } from '#io/net/msgr2/frame.ts'
import * as PAXOS_LIMITS from '#monitor/commit/limit.ts'
import { testOptions } from '../harness/service/context.ts'
import { code, table } from './markdown.ts'

/** The lines of a comment, without the comment markers. */
const linesOf = (comment: string): readonly string[] =>
  comment.split('\n').map((line) => line.replace(/^\s*\* ?/, '').trimEnd())

/** The text of a comment in one line, without its sources and differences from Ceph. */
const sentencesOf = (comment: string): string =>
  linesOf(comment)
    .map((line) => line.trim())
    .join(' ')
    .replace(/\s*(?:Source\b[^:]*|Differs \(\w+\)):.*$/, '')
    .trim()

/** The comment above what `text` exports as `name`. */
const commentOf = (text: string, name: string): string => {
  const above = new RegExp(`/\\*\\*((?:(?!\\*/)[^])*)\\*/\\s*export (?:interface|type|const) ${name}\\b`)
  return expectDefined(above.exec(text)?.[1], `a comment above ${name}`)
}

// ── frames ──

const IDENT = 'i64 gid, u64 global_seq, u64 features supported, u64 features required, u64 flags, u64 cookie'

const FRAMES: Readonly<Record<keyof typeof TAG, string>> = {
  HELLO: 'u8 sender entity type, entity_addr_t peer address as seen on the socket',
  AUTH_REQUEST: 'u32 method, array of u32 modes, blob',
  AUTH_BAD_METHOD: 'u32 method, i32 result, array of u32 allowed methods, array of u32 allowed modes',
  AUTH_REPLY_MORE: 'blob',
  AUTH_REQUEST_MORE: 'blob',
  AUTH_DONE: 'u64 global id, u32 mode, blob',
  AUTH_SIGNATURE: '32 bytes',
  CLIENT_IDENT: `entity_addrvec_t sender addresses, entity_addr_t target address, ${IDENT}`,
  SERVER_IDENT: `entity_addrvec_t sender addresses, ${IDENT}`,
  IDENT_MISSING_FEATURES: 'u64 features',
  SESSION_RECONNECT:
    'entity_addrvec_t sender addresses, u64 client cookie, u64 server cookie, u64 global_seq, u64 connect_seq, u64 last message received',
  SESSION_RESET: 'bool full',
  SESSION_RETRY: 'u64 connect_seq',
  SESSION_RETRY_GLOBAL: 'u64 global_seq',
  SESSION_RECONNECT_OK: 'u64 last message received',
  WAIT: 'nothing',
  MESSAGE: 'header, front, middle, data',
  KEEPALIVE2: 'utime',
  KEEPALIVE2_ACK: 'utime of the request',
  ACK: 'u64 last message received',
}

const tags = new Map<string, number>(Object.entries(TAG))

export const frames = (): string =>
  table(
    ['tag', 'frame', 'content'],
    Object.entries(FRAMES).map(([name, holds]) => [String(tags.get(name)), code(name), holds]),
  )

/** The grammar in the first comment of a module, unchanged. */
const grammarOf = (path: string): string => {
  const comment = expectDefined(
    /^\/\*\*([^]*?)\*\//.exec(readFileSync(path, 'utf8'))?.[1],
    `a comment in ${path}`,
  )
  const lines = linesOf(comment)
  const from = lines.findIndex((line) => line.startsWith('Grammar'))
  // Continuation lines are indented.
  const until = lines.findIndex((line, i) => i > from && !/^(?:Grammar|\s)/.test(line))
  return lines.slice(from, until).join('\n')
}

const GRAMMARS = {
  banner: 'Banner',
  preamble: 'Preamble',
  'crc-framing': 'Frame with checksums',
  secure: 'Encrypted frame',
  'message-frame': 'Header of a message',
}

export const grammars = (): string => {
  const texts = Object.entries(GRAMMARS).map(([file, title]) =>
    grammarOf(`src/io/net/msgr2/${file}.ts`).replace(/^Grammar(?: of the header)?/gm, title),
  )
  return `\`\`\`text\n${texts.join('\n\n')}\n\`\`\``
}

// ── messages ──

const messageTexts = readdirSync('src/ceph/message')
  .map((file) => readFileSync(join('src/ceph/message', file), 'utf8'))
  .join('\n')

export const messages = (): string =>
  table(
    ['type', 'message', 'version', 'front'],
    [...MESSAGE_TABLE]
      .sort((one, other) => one.type - other.type)
      .map(({ type, name, version, compat }) => {
        const about = sentencesOf(commentOf(messageTexts, name))
        const front = /Grammar:\s+(.*)$/.exec(about)?.[1] ?? about
        return [
          String(type),
          code(name),
          `${version}/${compat}`,
          front.replace(/ A number in brackets .*/, ''),
        ]
      }),
  )

// ── limits ──

const amount = (name: string, value: number): string => {
  if (name.includes('_MS')) return value < 1000 ? `${value} ms` : `${value / 1000} s`
  if (!name.includes('BYTES')) return value.toLocaleString('en')
  return value < 1 << 20 ? `${value / 1024} KiB` : `${value / 2 ** 20} MiB`
}

/** The sum of all limits, with the default options and three monitors. */
export const memory = (): string => {
  const bounds = Object.entries(memoryBounds(testOptions(), 2))
  const total = bounds.reduce((sum, [, bytes]) => sum + bytes, 0)
  return table(
    ['on the leader of three monitors', 'at most'],
    [...bounds, ['**all together**', total] as const].map(([place, bytes]) => [
      place,
      `${Math.ceil(bytes / 2 ** 20).toLocaleString('en')} MiB`,
    ]),
  )
}

export const limits = (): string => {
  const text = ['src/io/net/limit.ts', 'src/monitor/commit/limit.ts']
    .map((path) => readFileSync(path, 'utf8'))
    .join('')
  const rows = Object.entries({ ...LIMITS, ...PAXOS_LIMITS }).map(([name, value]) => {
    const index = text.indexOf(`export const ${name} `)
    const above = text.slice(0, index).trimEnd()
    const comment = above.endsWith('*/') ? above.slice(above.lastIndexOf('/**') + 3, -2) : ''
    return { name, value, at: index, about: sentencesOf(comment) }
  })
  return table(
    ['limit', 'value', 'meaning'],
    rows
      .filter(({ about }) => about !== '')
      .sort((one, other) => one.at - other.at)
      .map(({ name, value, about }) => [code(name), amount(name, value), about]),
  )
}
