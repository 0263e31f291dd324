/** The tables of options have the format that the code expects. The code does not check it: that would delay every start. */
import assert from 'node:assert/strict'
import * as t from 'io-ts'
import changes from '../../../src/config/newer-options.json' with { type: 'json' }
import { defaultValue } from '../../../src/config/option-value.ts'
import { OPTIONS, type Option, optionsForRelease } from '../../../src/config/option.ts'
import table from '../../../src/config/options.json' with { type: 'json' }

const keyof = <K extends string>(...keys: readonly K[]): t.KeyofC<Record<K, null>> =>
  t.keyof(Object.fromEntries(keys.map((key) => [key, null])) as Record<K, null>)

const texts = t.readonlyArray(t.string)
const Row = t.intersection([
  t.strict({
    name: t.string,
    type: keyof(
      'bool',
      'int',
      'uint',
      'str',
      'float',
      'size',
      'secs',
      'millisecs',
      'addr',
      'addrvec',
      'uuid',
    ),
    level: keyof('basic', 'advanced', 'dev', 'unknown'),
  }),
  t.partial({
    default: t.string,
    daemonDefault: t.string,
    min: t.string,
    max: t.string,
    enumValues: texts,
    flags: texts,
    services: texts,
    tags: texts,
    seeAlso: texts,
    desc: t.string,
    longDesc: t.string,
    runtime: t.boolean,
    observed: t.boolean,
    subsystem: t.boolean,
  }),
])

/** Whether a row is a valid option. */
const isOption = (row: unknown): row is Option => Row.is(row)

describe('the tables of options', () => {
  it('contain only valid options', () => {
    assert.deepEqual(
      table.filter((row) => !isOption(row)),
      [],
    )
  })

  it('have only defaults that are valid values of their options', () => {
    assert.doesNotThrow(() => [...OPTIONS.values()].map(defaultValue))
  })

  it('give release 17 the options of 18, and release 19 also those that its later versions added', () => {
    const names = (release: number): readonly string[] => [...optionsForRelease(release).keys()]
    assert.deepEqual(names(17), names(18))
    assert.deepEqual(
      names(19).filter((name) => !optionsForRelease(18).has(name)),
      [
        'mon_down_added_grace',
        'mon_stretch_max_bucket_weight_delta',
        'mon_auth_allow_insecure_key',
        'mon_auth_emergency_allowed_ciphers',
        'mon_fsmap_prune_threshold',
      ],
    )
  })

  it('list the removed and the new options of each later release', () => {
    for (const [release, { gone, rows }] of Object.entries(changes)) {
      assert.match(release, /^\d+$/)
      assert.ok(texts.is(gone))
      assert.deepEqual(
        (rows as readonly unknown[]).filter((row) => !isOption(row)),
        [],
      )
    }
  })
})
