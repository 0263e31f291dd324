/** A step costs only what it changes: ten times as large an osdmap makes it no dearer. tools/harness/step-cost/main.ts counts the work. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { MESSAGE_HANDLERS } from '#service/osdmap/message/table.ts'
import type { Work } from '#tools/harness/step-cost/main.ts'
import { STEPS } from '#tools/harness/step-cost/scene.ts'

/** Trees grow with the logarithm of their size. */
const RATIO_MAX = 2.2
/** A change of CRUSH may cost what the CRUSH map costs, and these commands change every entry of a table. */
const isLinear = (name: string): boolean => /crush|purge|list clear|-all$/.test(name)
const LINEAR_RATIO_MAX = 30
/** The scene has nothing for these to change after their first step. */
const IDLE =
  /^osd (?:set-allow-crimson|require-osd-release|pool clear-availability-status|force_\w+_stretch_mode)$/

describe('a step in a burst', function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.
  let table: Readonly<Record<string, readonly [small: Work, large: Work]>>

  before(() => {
    const args = [
      '--max-opt=0',
      '--no-lazy-feedback-allocation',
      '--no-flush-bytecode',
      '--expose-gc',
      'tools/harness/step-cost/main.ts',
    ]
    table = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as typeof table
  })

  it('is measured for each command that writes to the osdmap, and each message that may', () => {
    const commands = monCommands(RELEASE.tentacle).flatMap((command) =>
      command.service === 'osdmap' && command.update !== undefined
        ? command.signature.split(/ (?:name|type)=/, 1)
        : [],
    )
    const messages = Object.entries(MESSAGE_HANDLERS).flatMap(([tag, handler]) =>
      'update' in handler ? [tag] : [],
    )
    assert.deepEqual(
      [...commands, ...messages].filter((name) => !(name.trim() in table)),
      [],
    )
  })

  it('changes the map each time, so that no refusal is measured instead', () => {
    const refused = Object.entries(table).filter(
      ([name, [, { changes }]]) => changes < STEPS && !isLinear(name) && !IDLE.test(name),
    )
    assert.deepEqual(refused, [])
  })

  for (const unit of ['blocks', 'bytes'] as const)
    it(`takes about as many ${unit} with ten times as much of everything`, () => {
      const dear = Object.entries(table).filter(
        ([name, [small, large]]) =>
          large[unit] > small[unit] * (isLinear(name) ? LINEAR_RATIO_MAX : RATIO_MAX),
      )
      assert.deepEqual(dear, [])
    })
})
