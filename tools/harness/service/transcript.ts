/**
 * Recorded sessions with a real monitor, replayed to ours: the same commands in the same order from the same first epoch.
 *
 * A transcript is NDJSON, one command a line with its outcome. It was recorded with librados from a single new ceph-mon
 * 16.2.15 without OSDs, with default options except for mon_allow_pool_delete = true.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { textOf } from '#base/text.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { optionsOfRelease } from '#ceph/config/release-defaults.ts'
import { INITIAL_FS_MAP } from '#ceph/map/fs-map/fs-map.ts'
import { INITIAL_AUTH_STATE } from '#service/auth/state.ts'
import type { Context } from '#service/contract.ts'
import { EMPTY_MDS_LEADER_STATE, NO_REPORTS } from '#service/mdsmap/state.ts'
import { INITIAL_MGRSTAT_STATE } from '#service/mgrstat/state.ts'
import { osdmapService } from '#service/osdmap/service.ts'
import { Harness, testOptions } from './context.ts'

interface Exchange {
  readonly command: Readonly<Record<string, unknown>>
  readonly code: number
  readonly text: string
  readonly data?: string
  readonly base64?: string
  readonly input?: string
  readonly inputBase64?: string
}

/** A line of a transcript to which our monitor replies differently. */
export interface Difference {
  readonly command: string
  readonly expected: string
  readonly actual: string
}

const DIRECTORY = join(import.meta.dirname, '../../../test/fixture/service/osdmap')

export const transcriptNames = (): readonly string[] =>
  readdirSync(DIRECTORY).flatMap((file) => /^(.*)\.ndjson$/.exec(file)?.[1] ?? [])

export const readTranscript = (name: string): readonly Exchange[] =>
  readFileSync(join(DIRECTORY, `${name}.ndjson`), 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Exchange)

const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}\+0000/g
const FSID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g

const SPAN = /\(since [^)]*\)/g
const SECONDS = /_since":(\s*)\d{9,}/g

// Times and cluster ids always differ.
const comparable = (text: string): string =>
  text
    .replace(TIME, '<time>')
    .replace(FSID, '<fsid>')
    .replace(SPAN, '(since <span>)')
    .replace(SECONDS, '_since":$1<seconds>')

export const outcome = (code: number, text: string, data: Buffer): string =>
  comparable(`${code} ${text}\n${textOf(data)}`)

/** A new osdmap service with the options of the recordings. */
export const freshOsdmap = (changes: Partial<Context> = {}): Harness<'osdmap'> => {
  const options = optionsOfRelease(
    testOptions({ mon_allow_pool_delete: 'true' }),
    changes.release ?? RELEASE.pacific,
  )
  const others = { mgrstat: INITIAL_MGRSTAT_STATE, auth: INITIAL_AUTH_STATE }
  const harness = Harness.created(osdmapService, { options, ...changes }, others)
  harness.otherPendings = {
    auth: { changes: [] },
    kv: { changes: new Map() },
    mdsmap: { map: INITIAL_FS_MAP, ...NO_REPORTS, leaderState: EMPTY_MDS_LEADER_STATE },
  }
  return harness
}

export const inputOf = ({ input, inputBase64 }: Exchange): string | undefined =>
  inputBase64 === undefined ? input : Buffer.from(inputBase64, 'base64').toString('latin1')

/** Our outcome of each command of a transcript, in a cluster of `release`. */
export const outcomesOf = (name: string, changes: Partial<Context> = {}): readonly string[] => {
  const harness = freshOsdmap(changes)
  return readTranscript(name).map((exchange) => {
    harness.wait(1000)
    return attempt(() => {
      const reply = harness.command(exchange.command, inputOf(exchange))
      return outcome(reply.code, reply.text, reply.data)
    })
  })
}

/** Where our replies differ from the recorded ones. */
export const playTranscript = (name: string): readonly Difference[] => {
  const outcomes = outcomesOf(name)
  return readTranscript(name).flatMap(({ command, code, text, data = '', base64 }, at) => {
    const expected = outcome(
      code,
      text,
      base64 === undefined ? Buffer.from(data) : Buffer.from(base64, 'base64'),
    )
    const actual = outcomes[at] ?? ''
    return actual === expected ? [] : [{ command: JSON.stringify(command), expected, actual }]
  })
}

const attempt = (run: () => string): string => {
  try {
    return run()
  } catch (error) {
    return String(error)
  }
}
