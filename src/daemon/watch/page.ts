/** Loads the status page, a single HTML file. Its Content-Security-Policy lets a browser run only the file's own script and style. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { Document } from './http.ts'

// In dist/, the program is in a directory beside this one, and the build has put the script and the style of page/ into the file.
const FILE = new URL('../watch/page.html', import.meta.url)

/** `key` is that of access.ts, with which the page signs nonces. */
export const readPage = (key: string): Document => {
  const text = readFileSync(FILE, 'utf8').replace('<body>', `<body data-key="${key}">`)
  const policy = [
    "default-src 'none'",
    `script-src '${hashOf(text, 'script')}'`,
    `style-src '${hashOf(text, 'style')}'`,
    "connect-src 'self'",
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ')
  return { type: 'text/html; charset=utf-8', text, policy }
}

/** The hash of the content of the only element with this name. */
const hashOf = (text: string, element: string): string => {
  const from = text.indexOf(`<${element}>`) + element.length + 2
  const content = text.slice(from, text.indexOf(`</${element}>`, from))
  return `sha256-${createHash('sha256').update(content).digest('base64')}`
}
