import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { auditLines } from '#monitor/operator/tell/audit.ts'
import { parseCommand } from '#service/command/command-parse.ts'

const auditOf = (command: Readonly<Record<string, unknown>>): ReturnType<typeof auditLines> => {
  const parsed = parseCommand([JSON.stringify(command)], Buffer.alloc(0))
  assert.ok(E.isRight(parsed))
  return auditLines(parsed.right)
}

describe('the audit line of a command to one monitor', () => {
  it('has an empty argument list when the command has no arguments and no format', () => {
    const { dispatch, end } = auditOf({ prefix: 'mon_status' })
    assert.equal(dispatch, `from='admin socket' entity='admin socket' cmd='mon_status' args=[]: dispatch`)
    assert.equal(end(true), `from='admin socket' entity='admin socket' cmd=mon_status args=[]: finished`)
    assert.match(end(false), /: aborted$/)
  })

  // The line that a ceph-mon 16.2.15 logged for this command.
  it('lists the values in the order of their names, including the format', () => {
    assert.equal(
      auditOf({ prefix: 'mon_status', zeta: true, alpha: ['x', 'y'], mid: 3.5, num: 7, format: 'json' })
        .dispatch,
      `from='admin socket' entity='admin socket' cmd='mon_status' args=[[x,y], json, 3.5, 7, 1]: dispatch`,
    )
  })
})
