/**
 * Recorded sessions with a real monitor, replayed to ours: the same commands in the same order from the same first epoch.
 *
 * A transcript is NDJSON, one command a line with its outcome. It was recorded with librados from a single new ceph-mon
 * 16.2.15 without OSDs, with default options except for mon_allow_pool_delete = true.
 */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { textOf } from '#base/text.ts'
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

const readTranscript = (name: string): readonly Exchange[] =>
  readFileSync(
    fileURLToPath(new URL(`../../../test/fixture/service/osdmap/${name}.ndjson`, import.meta.url)),
    'utf8',
  )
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

const outcome = (code: number, text: string, data: Buffer): string =>
  comparable(`${code} ${text}\n${textOf(data)}`)

/** A new osdmap service with the options of the recordings. */
export const freshOsdmap = (changes: Partial<Context> = {}): Harness<'osdmap'> => {
  const options = testOptions({ mon_allow_pool_delete: 'true' })
  const others = { mgrstat: INITIAL_MGRSTAT_STATE, auth: INITIAL_AUTH_STATE }
  const harness = Harness.created(osdmapService, { options, ...changes }, others)
  harness.otherPendings = {
    auth: { changes: [] },
    kv: { changes: new Map() },
    mdsmap: { map: INITIAL_FS_MAP, ...NO_REPORTS, leaderState: EMPTY_MDS_LEADER_STATE },
  }
  return harness
}

const inputOf = ({ input, inputBase64 }: Exchange): string | undefined =>
  inputBase64 === undefined ? input : Buffer.from(inputBase64, 'base64').toString('latin1')

/** Where our replies differ from the recorded ones. */
export const playTranscript = (name: string): readonly Difference[] => {
  const harness = freshOsdmap()
  const differences: Difference[] = []
  for (const exchange of readTranscript(name)) {
    const { command, code, text, data = '', base64 } = exchange
    harness.wait(1000)
    const recorded = base64 === undefined ? Buffer.from(data) : Buffer.from(base64, 'base64')
    const expected = outcome(code, text, recorded)
    const actual = attempt(() => {
      const reply = harness.command(command, inputOf(exchange))
      return outcome(reply.code, reply.text, reply.data)
    })
    if (actual !== expected) differences.push({ command: JSON.stringify(command), expected, actual })
  }
  return differences
}

const attempt = (run: () => string): string => {
  try {
    return run()
  } catch (error) {
    return String(error)
  }
}
