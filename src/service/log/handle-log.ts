/**
 * MLog: lines from a daemon. Lines that the log already has are dropped. The daemon gets MLogAck after the new lines are
 * committed, and resends them until then.
 *
 * Differs (refuses): daemons and clients can send cluster log lines only in their own name; lines in the name of another
 * entity are dropped.
 * Source:  ceph src/mon/LogMonitor.cc LogMonitor::preprocess_log, prepare_log, _updated_log.
 */
import { entityNameKey } from '#ceph/codec/type/entity-name.ts'
import type { LogEntry } from '#ceph/codec/type/log-entry.ts'
import type { MLog } from '#ceph/message/log.ts'
import type { QueryResult, Request, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { ignoreRequest } from '../proposal/effects.ts'
import { LEVEL_NAMES } from './level.ts'
import { withLogEntry } from './state.ts'
import { entryKey, entryKeys } from './summary.ts'

/**
 * The lines that the log does not have yet. Also drops lines with an unknown level, because Ceph's monitors abort when they write such a
 * line to their log file, and lines in the name of another entity, because the log must show correctly who did what.
 */
const newEntries = (context: Context, { session }: Request, { entries }: MLog): readonly LogEntry[] => {
  const knownKeys = entryKeys(context.services.logm.summary)
  const { entityName } = session.identity
  const ownName = entityName && entityNameKey(entityName)
  const isFromMon = session.sender.kind === 'mon'
  return entries.filter(
    (entry) =>
      LEVEL_NAMES.has(entry.prio) &&
      (isFromMon || entityNameKey(entry.name) === ownName) &&
      !knownKeys.has(entryKey(entry)),
  )
}

export const preprocessLog = (context: Context, request: Request, message: MLog): QueryResult =>
  newEntries(context, request, message).length > 0 ? { _tag: 'NeedsUpdate' } : ignoreRequest(request)

export const prepareLog = (
  context: Context,
  { logm: pending }: ServicePendings,
  request: Request,
  message: MLog,
): UpdateResult => {
  const last = message.entries.at(-1)
  if (message.fsid !== context.fsid || last === undefined) return ignoreRequest(request)
  let logm = pending
  for (const entry of newEntries(context, request, message))
    if (!logm.keys.has(entryKey(entry))) logm = withLogEntry(logm, entry)
  return {
    _tag: 'Prepared',
    pendings: { logm },
    effects: [],
    afterCommit: [
      {
        _tag: 'Reply',
        request,
        message: { _tag: 'MLogAck', fsid: message.fsid, last: last.seq, channel: '' },
      },
    ],
  }
}
