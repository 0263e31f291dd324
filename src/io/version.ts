/** Monclave's own version. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import PACKAGE from '../../package.json' with { type: 'json' }

/** Written by tools/build/commit.mjs. */
const COMMIT_FILE = join(import.meta.dirname, '..', '..', 'dist', 'commit')

const commit = E.tryCatch(() => readFileSync(COMMIT_FILE, 'utf8').trim(), String)

/**
 * `1.2.3+commit.0123456789ab`, a semantic version with build metadata. `.modified` follows when the files differed from the
 * commit; the commit is `unknown` when the build could not determine it. The commit file is read at startup, since an upgrade replaces it.
 */
export const MONCLAVE_VERSION = `${PACKAGE.version}+commit.${E.isRight(commit) ? commit.right : 'unknown'}`
