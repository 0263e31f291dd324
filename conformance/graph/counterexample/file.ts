/** The counterexamples of the models that have an injected bug. `make generate` stores them in spec/counterexample/. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as t from 'io-ts'
import { type Model, SPEC } from '#conformance/tlc/manifest.ts'
import { modelHash } from '#conformance/tlc/model-hash.ts'

const Counterexample = t.intersection([
  t.type({
    /** A hash of the model. */
    source: t.string,
    /** Each step is the name of an action, followed by its parameters or by the digest of the state after it. */
    steps: t.array(t.string),
  }),
  t.partial({
    /** The number of initial steps that the specification can also take without the bug. */
    shared: t.number,
    /**
     * The steps that the correct specification can take after the shared steps: those with the action of the next step, or with any action
     * if no step follows.
     */
    instead: t.array(t.string),
  }),
])
export type Counterexample = t.TypeOf<typeof Counterexample>

/** Returns all constants that the model's configuration sets with `=`, in file order, with the model's overrides applied. */
export const constantsOf = ({ config, constants }: Model): Readonly<Record<string, string>> => {
  const lines = readFileSync(join(SPEC, config), 'utf8').matchAll(/^ +(\w+) = (.*)$/gm)
  return { ...Object.fromEntries([...lines].map(([, name = '', value = '']) => [name, value])), ...constants }
}

export const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 8)

export const sourceHashOf = async ({
  module,
  constants,
  expect,
  invariants,
  properties,
  specification,
}: Model): Promise<string> =>
  digest(
    JSON.stringify([
      await modelHash(join(SPEC, module), constants ?? {}),
      expect,
      invariants,
      properties,
      specification,
    ]),
  )

export const counterexamplePath = (module: string): string =>
  join(SPEC, 'counterexample', module.replace(/^MC(.*)\.tla$/, '$1.json'))

/** Reads the counterexamples of a module, by model name. */
export const readCounterexamples = (module: string): Readonly<Record<string, Counterexample>> => {
  const json: unknown = existsSync(counterexamplePath(module))
    ? JSON.parse(readFileSync(counterexamplePath(module), 'utf8'))
    : {}
  if (!t.record(t.string, Counterexample).is(json))
    throw new Error(`${counterexamplePath(module)} is damaged: delete it, and run make generate`)
  return json
}
