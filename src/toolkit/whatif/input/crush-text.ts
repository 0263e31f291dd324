/**
 * Compiles the text that `crushtool -d` writes. test/ceph/toolkit/whatif/whatif-inputs.test.ts compares the result with that of `crushtool -c`.
 *
 * Grammar: `tunable`, `device` and `type` lines, then buckets, rules and `choose_args` in braces. A name is defined before its use.
 */
import * as E from 'fp-ts/lib/Either.js'
import { type CrushMap, MSR_RULE_TYPE, RULE_OP, WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { CrushDraft } from '#ceph/map/crush/draft.ts'
import { rebuildShadows } from '#ceph/map/crush/shadow.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { chooseArgsOfDump, type CrushDump, crushOfJson, OPCODES, TUNABLE_FIELDS } from './crush-json.ts'
import { ID_MAX } from './shape.ts'
import { Tokens } from './tokens.ts'

const RULE_TYPES: ReadonlyMap<string, number> = new Map([
  ...Object.entries(POOL_TYPE),
  ['msr_firstn', MSR_RULE_TYPE.firstn],
  ['msr_indep', MSR_RULE_TYPE.indep],
])
const ALGS = ['uniform', 'list', 'tree', 'straw', 'straw2'] as const
const I32_MAX = 2 ** 31 - 1
/** The highest weights that crushtool accepts. */
const WEIGHT_MAX = { device: 1000, bucket: 65_535 }

/** What has been read so far. */
interface Parsed {
  readonly dump: Omit<Required<CrushDump>, 'tunables'> & { readonly tunables: Record<string, number> }
  readonly items: Map<string, { readonly id: number; readonly weight: number }>
  readonly types: Map<string, number>
  readonly usedIds: Set<number>
  /** The ids that the text assigns anywhere, which a bucket without an id cannot get. */
  readonly reservedIds: ReadonlySet<number>
  readonly classes: Map<string, number>
  readonly shadowIds: Map<number, ReadonlyMap<number, number>>
}

const classId = ({ classes }: Parsed, name: string): number => {
  const id = classes.get(name) ?? classes.size
  classes.set(name, id)
  return id
}

const readId = (tokens: Tokens, { usedIds }: Parsed, min: number, max: number): number => {
  const id = tokens.integer(min, max)
  if (usedIds.has(id)) tokens.fail(`the id ${id} is used twice`)
  usedIds.add(id)
  return id
}

const readNewName = (tokens: Tokens, { items }: Parsed): string => {
  const name = tokens.name()
  if (items.has(name)) tokens.fail(`${name} is defined twice`)
  return name
}

// crushtool computes in single precision, and rounds down.
const readWeight = (tokens: Tokens, max: number): number =>
  Math.trunc(Math.fround(tokens.number(max)) * WEIGHT_ONE)

const readItems = (tokens: Tokens, parsed: Parsed): CrushDump['buckets'][number]['items'] => {
  const items: { id: number; weight: number; pos: number | undefined }[] = []
  while (tokens.accept('item')) {
    const { id = 0, weight = 0 } =
      tokens.lookUp(parsed.items, 'a device or bucket that is defined above') ?? {}
    items.push({
      id,
      weight: tokens.accept('weight')
        ? readWeight(tokens, id < 0 ? WEIGHT_MAX.bucket : WEIGHT_MAX.device)
        : weight,
      pos: tokens.accept('pos') ? tokens.integer(0, ID_MAX) : undefined,
    })
  }
  const [fixed, free] = [
    new Map(items.map((item) => [item.pos, item])),
    items.filter(({ pos }) => pos === undefined),
  ]
  const ordered = items.flatMap((_, pos) => fixed.get(pos) ?? free.shift() ?? [])
  if (ordered.length < items.length) tokens.fail('the positions of the items repeat, or leave a gap')
  return ordered
}

const readBucket = (tokens: Tokens, parsed: Parsed): void => {
  const type = tokens.lookUp(parsed.types, 'tunable, device, type, rule, choose_args or a bucket type') ?? 0
  const name = readNewName(tokens, parsed)
  const shadows = new Map<number, number>()
  let id = 0
  tokens.expect('{')
  while (tokens.accept('id')) {
    const given = readId(tokens, parsed, -ID_MAX, -1)
    if (tokens.accept('class')) shadows.set(classId(parsed, tokens.name()), given)
    else id = given
  }
  for (let free = -1; id === 0; free--)
    if (!parsed.usedIds.has(free) && !parsed.reservedIds.has(free)) id = free
  tokens.expect('alg')
  const alg = tokens.lookUp(new Map(ALGS.map((one) => [one, one])), ALGS.join(', ')) ?? 'straw2'
  if (tokens.accept('hash') && !tokens.accept('rjenkins1')) tokens.expect('0')
  const items = readItems(tokens, parsed)
  if (alg === 'uniform' && items.some((item) => item.weight !== items[0]?.weight))
    tokens.fail('the items of a uniform bucket need equal weights')
  tokens.expect('}')
  const weight = items.reduce((sum, item) => sum + item.weight, 0)
  parsed.usedIds.add(id)
  parsed.shadowIds.set(id, shadows)
  parsed.items.set(name, { id, weight })
  parsed.dump.buckets.push({ id, name, type_id: type, weight, alg, items })
}

/** Until the shadow buckets exist, a `take` step has its class id plus one in `arg2`. */
const readStep = (tokens: Tokens, parsed: Parsed): CrushDump['rules'][number]['steps'][number] => {
  const word = tokens.name()
  const op = word === 'choose' || word === 'chooseleaf' ? `${word}_${tokens.name()}` : word
  if (!OPCODES.has(op)) tokens.fail(`${op} is not a step`)
  if (op === 'emit' || op === 'noop') return { op }
  if (op === 'take') {
    const item = tokens.lookUp(parsed.items, 'a device or bucket that is defined above')?.id ?? 0
    return {
      op,
      item,
      arg2:
        item < 0 && tokens.accept('class') ? (tokens.lookUp(parsed.classes, 'a device class') ?? 0) + 1 : 0,
    }
  }
  const num = tokens.integer(-I32_MAX, I32_MAX)
  if (!op.startsWith('choose')) return { op, num }
  tokens.expect('type')
  return { op, num, arg2: tokens.lookUp(parsed.types, 'a bucket type') ?? 0 }
}

const readRule = (tokens: Tokens, parsed: Parsed): void => {
  const { rules } = parsed.dump
  const name = tokens.name()
  tokens.expect('{')
  if (!tokens.accept('ruleset')) tokens.expect('id')
  const id = tokens.integer(0, 0xff)
  if (rules.some((rule) => rule.rule_id === id || rule.rule_name === name))
    tokens.fail(`the name or the id of rule ${name} is used twice`)
  tokens.expect('type')
  const rule: CrushDump['rules'][number] = {
    rule_id: id,
    rule_name: name,
    type: tokens.lookUp(RULE_TYPES, [...RULE_TYPES.keys()].join(', ')) ?? 0,
    steps: [],
  }
  for (const size of ['min_size', 'max_size'] as const)
    if (tokens.accept(size)) rule[size] = tokens.integer(0, 0xff)
  while (tokens.accept('step')) rule.steps.push(readStep(tokens, parsed))
  if (rule.steps.length === 0) tokens.expect('step')
  tokens.expect('}')
  rules.push(rule)
}

const readChooseArgs = (tokens: Tokens, { dump }: Parsed): void => {
  const id = tokens.match(/^-?\d+$/, 'a pool id')
  dump.choose_args[id] = tokens.list('{', '}', () => {
    tokens.expect('{')
    tokens.expect('bucket_id')
    const bucket = tokens.integer(-ID_MAX, -1)
    const rows = tokens.accept('weight_set')
      ? tokens.list('[', ']', () =>
          tokens.list('[', ']', () => readWeight(tokens, WEIGHT_MAX.bucket) / WEIGHT_ONE),
        )
      : []
    const ids = tokens.accept('ids') ? tokens.list('[', ']', () => tokens.integer(-I32_MAX, I32_MAX)) : []
    tokens.expect('}')
    return { bucket_id: bucket, weight_set: rows, ids }
  })
}

const readStatement = (tokens: Tokens, parsed: Parsed): void => {
  const { dump } = parsed
  if (tokens.accept('tunable')) {
    const name = tokens.name()
    if (!TUNABLE_FIELDS.has(name)) tokens.fail(`${name} is not a tunable`)
    dump.tunables[name] = tokens.integer(0, I32_MAX)
  } else if (tokens.accept('device')) {
    const [id, name] = [readId(tokens, parsed, 0, ID_MAX), readNewName(tokens, parsed)]
    const className = tokens.accept('class') ? tokens.name() : undefined
    if (className !== undefined) classId(parsed, className)
    parsed.items.set(name, { id, weight: WEIGHT_ONE })
    dump.devices.push({ id, name, ...(className === undefined ? {} : { class: className }) })
  } else if (tokens.accept('type')) {
    const [id, name] = [tokens.integer(0, 0xffff), tokens.name()]
    parsed.types.set(name, id)
    dump.types.push({ type_id: id, name })
  } else if (tokens.accept('rule')) readRule(tokens, parsed)
  else if (tokens.accept('choose_args')) readChooseArgs(tokens, parsed)
  else readBucket(tokens, parsed)
}

const withShadows = (plain: CrushMap, { classes, shadowIds, dump }: Parsed): E.Either<string, CrushMap> => {
  const withTakes = (shadows: CrushMap['classBuckets']): CrushMap['rules'] =>
    plain.rules.map(
      (rule) =>
        rule && {
          ...rule,
          steps: rule.steps.map((step) =>
            step.op === RULE_OP.take && step.arg2 > 0
              ? { op: step.op, arg1: shadows.get(step.arg1)?.get(step.arg2 - 1) ?? I32_MAX, arg2: 0 }
              : step,
          ),
        },
    )
  const draft = new CrushDraft({
    ...plain,
    rules: withTakes(shadowIds),
    classBuckets: shadowIds,
    classNames: new Map([...classes].map(([name, id]) => [id, name])),
  })
  for (const { id, class: name = '' } of dump.devices)
    if (classes.has(name)) draft.deviceClasses.set(id, classes.get(name) ?? 0)
  rebuildShadows(draft)
  const misfit = Object.values(dump.choose_args)
    .flat()
    .find(({ bucket_id: id, weight_set: rows = [], ids = [] }) =>
      [...rows, ...(ids.length > 0 ? [ids] : [])].some(
        ({ length }) => length !== draft.bucket(id)?.items.length,
      ),
    )
  return misfit === undefined
    ? E.right({
        ...draft.done(),
        rules: withTakes(draft.classBuckets),
        chooseArgs: chooseArgsOfDump(dump.choose_args),
      })
    : E.left(`choose_args needs one value for each item of bucket ${misfit.bucket_id}`)
}

/** Whether the bytes are text with at least one statement of a CRUSH map. */
export const isCrushText = (bytes: Buffer): boolean =>
  !bytes.includes(0) && /^[\t ]{0,16}(?:tunable|device|type)\s/m.test(bytes.toString())

/** With `isForAnySize`, the min_size and max_size of rules are ignored, as from release 17 on. Errors: the line and what is wrong in it. */
export const compileCrushText = (text: string, isForAnySize: boolean): E.Either<string, CrushMap> => {
  const tokens = new Tokens(text)
  const dump: Parsed['dump'] = {
    devices: [],
    types: [],
    buckets: [],
    rules: [],
    tunables: {},
    choose_args: {},
  }
  const parsed: Parsed = {
    dump,
    items: new Map(),
    types: new Map(),
    usedIds: new Set(),
    reservedIds: new Set(tokens.allAfter('id').map(Number)),
    classes: new Map(),
    shadowIds: new Map(),
  }
  while (!tokens.isAtEnd) readStatement(tokens, parsed)
  if (tokens.error !== undefined) return E.left(tokens.error)
  const rules = isForAnySize
    ? dump.rules.map((rule) => ({ ...rule, min_size: undefined, max_size: undefined }))
    : dump.rules
  return E.flatMap(crushOfJson({ ...dump, rules, choose_args: {} }), (plain) => withShadows(plain, parsed))
}
