import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { expandProfile, PROFILE_NAMES } from '#ceph/auth/cap/mon-cap-profile.ts'
import { matchesPosixExtended, STEPS_MAX, VISITS_MAX } from '#ceph/auth/cap/posix-regex.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { cpuMsOf } from '#tools/harness/cpu-time.ts'

/** One expression in both notations. */
interface Notations {
  readonly posix: string
  readonly js: string
}

const same = (text: string): Notations => ({ posix: text, js: text })
const joined = (parts: readonly Notations[], separator: string): Notations => ({
  posix: parts.map(({ posix }) => posix).join(separator),
  js: parts.map(({ js }) => js).join(separator),
})

const ATOMS: readonly Notations[] = [
  ...['a', 'b', '-', ' ', '.', '\\.', '\\\\', '[ab]', '[^a]', '[a-c]', '[-a]', '[b-]'].map(same),
  { posix: '[]a]', js: '[\\]a]' },
  { posix: '[^]a]', js: '[^\\]a]' },
  { posix: '[\\.]', js: '[\\\\.]' },
  { posix: '[[:alpha:]]', js: '[A-Za-z]' },
  { posix: '[^[:digit:]a]', js: '[^0-9a]' },
  { posix: '[[:space:][:punct:]]', js: '[\\s!-/:-@[-`{-~]' },
]

const grouped = ({ posix, js }: Notations): Notations => ({ posix: `(${posix})`, js: `(?:${js})` })
const repeated = ({ posix, js }: Notations): fc.Arbitrary<Notations> =>
  fc
    .constantFrom('', '*', '+', '?', '{0}', '{2}', '{1,}', '{0,2}', '{2,3}')
    .map((sign) => ({ posix: posix + sign, js: js + sign }))

const { expression } = fc.letrec<{ expression: Notations; branch: Notations; part: Notations }>((tie) => ({
  expression: fc
    .array(tie('branch'), { minLength: 1, maxLength: 3 })
    .map((branches) => joined(branches, '|')),
  branch: fc.array(tie('part'), { maxLength: 4 }).map((parts) => joined(parts, '')),
  part: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(...ATOMS, same('^'), same('$')),
    fc.constantFrom(...ATOMS).chain(repeated),
    tie('expression').map(grouped).chain(repeated),
  ),
}))

const text = fc.string({
  unit: fc.constantFrom('a', 'a', 'b', 'c', '1', ']', ' ', '.', '-', '\\', '\n'),
  maxLength: 8,
})

const OF_PROFILES = PROFILE_NAMES.flatMap((profile) =>
  expandProfile(profile, { type: ENTITY_TYPE.client, id: 'x' }),
)
  .flatMap(({ constraints }) => [...(constraints?.values() ?? [])])
  .flatMap(({ match, value }) => (match === 'regex' ? value : []))

const OF_OPERATORS = [
  // Ceph's expression for the OSD capabilities that bootstrap-rbd may give.
  `^([ ,]*profile(=|[ ]+)['"]?rbd[^ ,'"]*['"]?([ ]+pool(=|[ ]+)['"]?[^,'"]+['"]?)?)+$`,
  '(a+)+$',
  '(a*)*b',
  '(a|a)*b',
  '(a|aa)+$',
  '([a-z]+[0-9]*)*!',
  '(.*)(.*)(.*)(.*)x',
  '(a?){300}a{300}',
]

const TEXT_BYTES = 500
const PERIODS = [
  'a',
  'ab',
  '1',
  ' ',
  '/',
  'profile rbd pool x ',
  ',profile=rbd pool=x',
  'osd_mclock_',
  'rbd/mirror/',
]
const texts = PERIODS.flatMap((period) => {
  const long = period.repeat(TEXT_BYTES).slice(0, TEXT_BYTES - 2)
  return [long, `${long}''`, `${long}\n`]
})

describe('POSIX expressions of capabilities', () => {
  it('never keep the monitor busy for long, whatever text a client sends', () => {
    assert(OF_PROFILES.length > 0)
    for (const expression of [...OF_PROFILES, ...OF_OPERATORS])
      for (const sent of texts) {
        const tookMs = cpuMsOf(() => matchesPosixExtended(expression, sent))
        // A few milliseconds are usual; a backtracking matcher needs minutes.
        assert(tookMs < 2000, `'${expression}' took ${tookMs} ms for '${sent}'`)
      }
  })

  it('match what the same JavaScript expression matches', async () => {
    await fc.assert(
      fc.property(expression, fc.array(text, { minLength: 1, maxLength: 8 }), ({ posix, js }, samples) => {
        const reference = new RegExp(`^(?:${js})$`, 's')
        for (const sample of samples)
          assert.equal(
            matchesPosixExtended(posix, sample),
            reference.test(sample),
            `'${posix}' on '${sample}'`,
          )
      }),
      // With a few seeds, JavaScript's matcher backtracks for minutes.
      { numRuns: 1000, seed: 1 },
    )
  })

  it('behave like std::regex::extended where POSIX does not specify the result', () => {
    const matching = [
      ['a**', 'aa'],
      ['a+?', ''],
      ['a|', ''],
      ['()', ''],
      ['}*', '}}'],
      [']', ']'],
      ['[%--]', '-'],
      ['..', 'é'],
      ['\\d', 'd'],
    ] as const
    for (const [expression, sent] of matching)
      assert(matchesPosixExtended(expression, sent), `'${expression}' on '${sent}'`)
    const invalid = [
      '{',
      'a{',
      'a{,2}',
      'a{2,1}',
      '[]',
      '[^]',
      '[[:alpha:]',
      '[[:nope:]]',
      '[b-a]',
      '[a-c-e]',
      ')(',
      'a)|(b',
      '(',
      '^*',
      'a\\',
    ]
    // An invalid expression matches nothing, even as an alternative to `.*`.
    for (const expression of invalid)
      for (const sent of ['', 'a', 'ab', expression])
        assert(!matchesPosixExtended(`.*|${expression}`, sent), `'${expression}' on '${sent}'`)
  })

  it('match nothing when the expression or the text exceeds a limit', () => {
    const takes = (expression: string, sent: string): boolean => matchesPosixExtended(expression, sent)
    assert(takes(`a{${STEPS_MAX / 2}}`, 'a'.repeat(STEPS_MAX / 2)))
    assert(!takes(`(a{${STEPS_MAX / 2}}){2}`, 'a'.repeat(STEPS_MAX)))
    assert(!takes('a*'.repeat(STEPS_MAX), 'a'))
    assert(!takes('(){1000000000}', ''))
    assert(takes('.{1}', 'a'))
    assert(takes('[ab]*', 'a'.repeat(VISITS_MAX / 4)))
    assert(!takes('[ab]*', 'a'.repeat(VISITS_MAX)))
  })
})
