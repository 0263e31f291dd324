/** Shortens the outcome of a command for the recordings of later releases. */
import { createHash } from 'node:crypto'
import { REWORDINGS } from './intended.ts'
import { BACKPORTED_FIELD } from './mask.ts'

/** An outcome without the differences from later releases that are intended. */
const essentialOf = (text: string): string =>
  REWORDINGS.reduce((rest, { pattern }) => rest.replace(pattern, ''), text.replace(BACKPORTED_FIELD, ''))

/** The code of an outcome, and a hash of the rest. The recordings of later releases keep only this. */
export const digestOf = (text: string): string =>
  `${Number.parseInt(text)} ${createHash('sha256').update(essentialOf(text)).digest('base64').slice(0, 6)}`
