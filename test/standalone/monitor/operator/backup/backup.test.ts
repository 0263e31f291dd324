/** Tests when a monitor creates backups, how it replies to backup commands, and what it reports when a backup fails. */
import assert from 'node:assert/strict'
import { EMPTY_MON_MAP } from '#ceph/map/mon-map/mon-map.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import {
  handleBackupEnded,
  handleDiskMeasured,
  requestBackup,
  scheduleBackups,
} from '#monitor/operator/backup/backup.ts'
import { type BackupOutcome, type BackupState, NO_BACKUPS } from '#monitor/operator/backup/state.ts'
import { backupHealth } from '#service/health/backup.ts'
import { testContext, testOptions } from '#tools/harness/service/context.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

const HOUR = 3_600_000
const START = Date.UTC(2026, 11, 21, 12)
const OUTCOME: BackupOutcome = {
  made: undefined,
  newestMs: undefined,
  kept: 0,
  removed: 0,
  failure: undefined,
}

type BackupTurn = Turn<'backup' | 'request'>

const optionsWith = (changes: Readonly<Record<string, string>>): ReturnType<typeof testOptions> =>
  testOptions({ mon_backup_interval: '3600', ...changes })

const turnAt = (
  now: number,
  backup: BackupState,
  changes: Readonly<Record<string, string>> = {},
  phase = 'leader',
  filesystems = new Map<bigint, unknown>(),
): BackupTurn => {
  const state = {
    backup,
    phase,
    services: { mdsmap: { map: { filesystems } } },
    monmap: EMPTY_MON_MAP,
    config: { options: optionsWith(changes), awakeOriginMs: 0 },
  }
  return new Turn(state as unknown as MonitorState, stampAt(now))
}

const orders = ({ effects }: BackupTurn): readonly string[] =>
  effects.flatMap((effect) => {
    if (effect._tag !== 'Maintain' || typeof effect.task === 'string') return []
    const { make, keep } = effect.task
    return [`${make === undefined ? 'no' : 'one'}, ${keep === undefined ? 'keep' : 'clean'}`]
  })

const scheduled = (...args: Parameters<typeof turnAt>): readonly string[] => {
  const turn = turnAt(...args)
  scheduleBackups(turn)
  return orders(turn)
}

describe('scheduled backups', () => {
  it('are created every mon_backup_interval, and old ones are removed then', () => {
    const made = { ...NO_BACKUPS, newestMs: START }
    assert.deepEqual(scheduled(START, NO_BACKUPS), ['one, clean'])
    assert.deepEqual(scheduled(START + HOUR - 1, made), [])
    assert.deepEqual(scheduled(START + HOUR, made), ['one, clean'])
    assert.deepEqual(scheduled(START, NO_BACKUPS, { mon_backup_interval: '0' }), [])
  })

  it('are created once when the ranks of a file system change', () => {
    const filesystems = new Map([[1n, { mdsMap: { fsName: 'home', in: new Set([0, 1]) } }]])
    const turn = turnAt(START, { ...NO_BACKUPS, newestMs: START, ranks: 'home=1' }, {}, 'peon', filesystems)
    scheduleBackups(turn)
    handleBackupEnded(turn, OUTCOME)
    scheduleBackups(turn)
    assert.deepEqual([orders(turn), turn.state.backup.ranks], [['one, clean'], 'home=2'])
  })

  it('are created after the clock was set back', () => {
    assert.deepEqual(scheduled(START, { ...NO_BACKUPS, newestMs: START + 1 }), ['one, clean'])
  })

  it('are created only by members of the quorum', () => {
    assert.deepEqual(scheduled(START, NO_BACKUPS, {}, 'peon'), ['one, clean'])
    assert.deepEqual(scheduled(START, NO_BACKUPS, {}, 'probing'), [])
  })

  it('are retried ten minutes after a failure', () => {
    const failed = { ...NO_BACKUPS, triedMs: START, failure: 'full' }
    assert.deepEqual(scheduled(START + 599_999, failed), [])
    assert.deepEqual(scheduled(START + 600_000, failed), ['one, clean'])
  })

  it('are retried early if the newest was removed for lack of space', () => {
    const after = (newestBackupMs: number): readonly string[] => {
      const turn = turnAt(START, { ...NO_BACKUPS, newestMs: START, triedMs: START })
      const reclaimed = { counts: {}, newestBackupMs, isTraceStopped: false, roomBytes: 0, rewriteBytes: 0 }
      handleDiskMeasured(turn, { totalBytes: 1, availableBytes: 0, storeBytes: 0, reclaimed })
      return scheduled(START + 600_000, turn.state.backup)
    }
    assert.deepEqual([after(START - HOUR), after(START)], [[], ['one, clean']])
  })

  it('leave the removal of old backups to mon_backup_cleanup_interval if it is set', () => {
    const changes = { mon_backup_cleanup_interval: '86400' }
    const made = { ...NO_BACKUPS, newestMs: START }
    assert.deepEqual(scheduled(START + HOUR, made, changes), ['one, keep'])
    assert.deepEqual(scheduled(START + 1, made, changes), ['no, clean'])
    assert.deepEqual(scheduled(START + 1, { ...made, cleanedMs: START }, changes), [])
  })
})

describe('commands for backups', () => {
  it('are carried out one after another, and each gets its reply when it is done', () => {
    const turn = turnAt(START, NO_BACKUPS)
    requestBackup(turn, 'backup', { _tag: 'AdminSocket', id: 1 })
    requestBackup(turn, 'cleanup', { _tag: 'AdminSocket', id: 2 })
    assert.deepEqual(orders(turn), ['one, keep'])
    const replies = (): readonly unknown[] =>
      turn.effects.flatMap((effect) =>
        effect._tag === 'AdminReply'
          ? [[effect.id, effect.code, `${effect.text}${effect.data.toString()}`]]
          : [],
      )
    assert.deepEqual(replies(), [])
    handleBackupEnded(turn, { ...OUTCOME, made: { path: '/b/1', bytes: 5 }, newestMs: START })
    assert.deepEqual(orders(turn), ['one, keep', 'no, clean'])
    handleBackupEnded(turn, { ...OUTCOME, failure: '/b: gone' })
    assert.deepEqual(replies(), [
      [1, 0, '{\n    "path": "/b/1",\n    "bytes": 5\n}\n'],
      [2, -5, '/b: gone'],
    ])
    assert.deepEqual(turn.state.backup, {
      ...NO_BACKUPS,
      newestMs: START,
      triedMs: START,
      startedMs: START,
      lastBytes: 5,
      keptCount: undefined,
      cleanedMs: START,
      ranks: '',
    })
  })

  it('count how long a backup and a cleanup take, and how many backups are kept', () => {
    for (const work of ['backup', 'cleanup'] as const) {
      const begun = turnAt(START, NO_BACKUPS)
      requestBackup(begun, work, { _tag: 'AdminSocket', id: 1 })
      const ended = turnAt(START + 700, begun.state.backup)
      handleBackupEnded(ended, {
        ...OUTCOME,
        made: work === 'backup' ? { path: '/b/1', bytes: 5 } : undefined,
        kept: 3,
      })
      const path = work === 'backup' ? 'mon.backup_duration' : 'mon.backup_cleanup_duration'
      assert.deepEqual(
        [ended.samples.filter(([name]) => name === path), ended.state.backup.keptCount],
        [[[path, 700]], 3],
      )
    }
  })

  it('are refused when too many wait', () => {
    const turn = turnAt(START, NO_BACKUPS)
    for (let id = 0; id < 33; id++) requestBackup(turn, 'backup', { _tag: 'AdminSocket', id })
    const codes = turn.effects.flatMap((effect) => (effect._tag === 'AdminReply' ? [effect.code] : []))
    assert.deepEqual(codes, [-16])
  })
})

describe('the health of backups', () => {
  const detail = (backup: Partial<BackupState>, now: number, interval = '3600'): string | undefined =>
    backupHealth(
      testContext(
        {},
        {
          now,
          backup: { ...NO_BACKUPS, ...backup },
          options: testOptions({ mon_backup_interval: interval }),
        },
      ),
    )[0]?.[1].detail[0]

  it('is good while the newest backup is at most two intervals old, or backups are disabled', () => {
    assert.equal(detail({ newestMs: START }, START + 2 * HOUR), undefined)
    assert.equal(detail({}, START), undefined)
    assert.equal(detail({ failure: 'x' }, START, '0'), undefined)
  })

  it('names the newest backup, and the reason if there is one', () => {
    const should = 'mon.a should make a backup every 3600 s, and '
    assert.equal(
      detail({ newestMs: START }, START + 3 * HOUR),
      `${should}its newest is from 2026-12-21T12:00:00Z`,
    )
    assert.equal(detail({ triedMs: START }, START + 3 * HOUR), `${should}it has made none yet`)
    assert.equal(
      detail({ triedMs: START, failure: '/b: (28) No space left on device' }, START),
      `${should}it has made none yet; the last attempt failed: /b: (28) No space left on device`,
    )
  })
})
