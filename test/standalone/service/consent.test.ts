import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { TELL_COMMANDS } from '#monitor/operator/tell/commands.ts'
import { decodeArguments } from '#service/command/command-args.ts'
import { parseSignature, type Parameter } from '#service/command/command-signature.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'

const isFlag = (parameter: Parameter): boolean =>
  parameter.get('type') === 'CephBool' || parameter.get('strings')?.startsWith('--') === true

const FLAGS = [...[16, 17, 18, 19, 20].flatMap((release) => monCommands(release)), ...TELL_COMMANDS].flatMap(
  ({ signature }) =>
    parseSignature(signature)
      .parameters.filter(isFlag)
      .map((flag) => ({ prefix: parseSignature(signature).prefix, flag, name: flag.get('name') ?? '' })),
)

/** The value that the handler receives for the flag. */
const given = (flag: Parameter, value: unknown): E.Either<CommandReply, unknown> => {
  const name = flag.get('name') ?? ''
  const args = decodeArguments([flag], new Map([[name, value]]))
  return E.isLeft(args) ? args : E.right((args.right as Record<string, unknown>)[name])
}

const TEXTS = [
  '--no',
  '--',
  '--force-not',
  '--YES-I-REALLY-MEAN-IT',
  ' --yes-i-really-mean-it',
  '--yes-i-really-mean-it=false',
  '--yes_i_really_mean_it',
  'yes-i-really-mean-it',
  'true',
  'yes',
  'YES',
  'on',
  '1',
  '',
]

describe('the flag of a command', () => {
  it('is set by JSON true and by its literal text', () => {
    assert.ok(FLAGS.length > 200, `${FLAGS.length} flags`)
    for (const { prefix, flag, name } of FLAGS) {
      const word = flag.get('strings') ?? `--${name.replaceAll('_', '-')}`
      assert.deepEqual(given(flag, true), E.right(true), `${prefix} ${name}`)
      assert.deepEqual(given(flag, word), E.right(true), `${prefix} ${word}`)
      assert.deepEqual(given(flag, false), E.right(false), `${prefix} ${name}`)
    }
  })

  it('is not set by any other value', () => {
    for (const { prefix, flag, name } of FLAGS)
      for (const value of [...TEXTS, 1, 1.5, null, [], [true], ['--force'], {}]) {
        const outcome = given(flag, value)
        const isRefused = E.isLeft(outcome)
        assert.ok(isRefused || outcome.right === false, `${prefix} ${name}: ${JSON.stringify(value)}`)
      }
  })

  it('is refused with Ceph’s error message when another text is sent', () => {
    const [flag] = parseSignature(
      'osd pool rm name=yes_i_really_really_mean_it,type=CephBool,req=false',
    ).parameters
    for (const text of ['--no', 'on', 'YES', 'true', '--yes-i-really-mean-it'])
      assert.deepEqual(
        given(flag!, text),
        E.left(failed(ERRNO.EINVAL, "bad or missing field 'yes_i_really_really_mean_it'")),
      )
  })
})

it('the releases have flags of both forms', () => {
  const signatures = monCommands(RELEASE.pacific).map(({ signature }) => signature)
  assert.ok(signatures.some((signature) => signature.includes('strings=--force')))
  assert.ok(signatures.some((signature) => signature.includes('type=CephBool')))
})
