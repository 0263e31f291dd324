/** Builds a CRUSH map from the output of `ceph osd crush dump`; the inverse of ceph/map/crush/dump.ts. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { buildBucket } from '#ceph/map/crush/bucket.ts'
import {
  BUCKET_ALG,
  type CrushMap,
  type CrushRuleStep,
  type CrushTunables,
  maxDevicesOf,
  RULE_OP,
  TUNABLES_LEGACY,
  WEIGHT_ONE,
} from '#ceph/map/crush/crush-map.ts'
import { ANY_SIZE } from '#ceph/map/crush/rule-edit.ts'
import { findCrushFault, findHierarchyFault } from '#ceph/map/crush/smoke-test.ts'
import { I32, ID_MAX, integer, list, matching, OsdId, record, shaped, U32, U8 } from './shape.ts'

const BucketId = integer(-ID_MAX, -1)
const TypeId = integer(0, 0xffff)
const Step = t.partial({
  op: t.string,
  item: I32,
  num: I32,
  type: t.string,
  opcode: U8,
  arg1: I32,
  arg2: I32,
})
const CrushDump = record(
  {
    devices: list(record({ id: OsdId, name: t.string }, { class: t.string })),
    types: list(t.type({ type_id: TypeId, name: t.string })),
    buckets: list(
      t.type({
        id: BucketId,
        name: t.string,
        type_id: TypeId,
        weight: U32,
        alg: t.keyof(BUCKET_ALG),
        items: list(t.type({ id: integer(-ID_MAX, ID_MAX), weight: U32 })),
      }),
    ),
    rules: list(
      record(
        { rule_id: U8, rule_name: t.string, type: U8, steps: list(Step) },
        { ruleset: U8, min_size: U8, max_size: U8 },
      ),
    ),
    tunables: t.partial({
      choose_local_tries: U32,
      choose_local_fallback_tries: U32,
      choose_total_tries: U32,
      chooseleaf_descend_once: U32,
      chooseleaf_vary_r: U8,
      chooseleaf_stable: U8,
      straw_calc_version: U8,
      allowed_bucket_algs: U32,
      msr_descents: U32,
      msr_collision_tries: U32,
    }),
  },
  {
    choose_args: t.record(
      matching(/^-?\d+$/),
      list(record({ bucket_id: BucketId }, { weight_set: list(list(t.number)), ids: list(I32) })),
    ),
  },
)
export type CrushDump = t.TypeOf<typeof CrushDump>

export const OPCODES: ReadonlyMap<string, number> = new Map([
  ...Object.entries(RULE_OP),
  ['choosemsr', RULE_OP.choose_msr],
])

/** Ceph's name of each tunable → its field. */
export const TUNABLE_FIELDS: ReadonlyMap<string, string> = new Map(
  Object.keys(TUNABLES_LEGACY).map((field) => [
    field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
    field,
  ]),
)

const tunablesOf = (values: CrushDump['tunables']): CrushTunables =>
  Object.entries(values).reduce((all, [name, value]) => {
    const field = TUNABLE_FIELDS.get(name)
    return field === undefined ? all : { ...all, [field]: value }
  }, TUNABLES_LEGACY)

/** A dump has no class ids, and shows the shadow buckets only by their names. */
const classesOf = ({
  devices,
  buckets,
}: CrushDump): Pick<CrushMap, 'deviceClasses' | 'classNames' | 'classBuckets'> => {
  const [classIds, deviceClasses, classBuckets] = [
    new Map<string, number>(),
    new Map<number, number>(),
    new Map<number, Map<number, number>>(),
  ]
  const assign = (item: number, name: string): number => {
    const id = classIds.get(name) ?? classIds.size
    classIds.set(name, id)
    deviceClasses.set(item, id)
    return id
  }
  for (const device of devices) if (device.class !== undefined) assign(device.id, device.class)
  const bucketIds = new Map(buckets.map(({ name, id }) => [name, id]))
  for (const { id, name } of buckets) {
    const [base = '', className] = name.split('~')
    const original = bucketIds.get(base)
    if (className !== undefined && original !== undefined)
      classBuckets.set(original, new Map(classBuckets.get(original)).set(assign(id, className), id))
  }
  return { deviceClasses, classBuckets, classNames: new Map([...classIds].map(([name, id]) => [id, name])) }
}

const byIndex = <A>(entries: readonly (readonly [index: number, value: A])[]): readonly (A | undefined)[] => {
  const values: A[] = []
  for (const [index, value] of entries) values[index] = value
  return Array.from(values)
}

export const chooseArgsOfDump = (sets: CrushDump['choose_args'] = {}): CrushMap['chooseArgs'] =>
  new Map(
    Object.entries(sets).map(([id, args]) => [
      BigInt.asIntN(64, BigInt(id)),
      new Map(
        args.map(({ bucket_id: bucket, weight_set: rows = [], ids = [] }) => [
          -1 - bucket,
          { weightSet: rows.map((row) => row.map((weight) => Math.round(weight * WEIGHT_ONE) >>> 0)), ids },
        ]),
      ),
    ]),
  )

const UNKNOWN = -1

const build = (dump: CrushDump): CrushMap => {
  const tunables = tunablesOf(dump.tunables)
  const stepOf = ({
    op = '',
    item,
    num,
    type = '',
    opcode,
    arg1,
    arg2,
  }: t.TypeOf<typeof Step>): CrushRuleStep => ({
    op: opcode ?? OPCODES.get(op) ?? UNKNOWN,
    arg1: arg1 ?? item ?? num ?? 0,
    arg2:
      arg2 ??
      (op.startsWith('choose') ? (dump.types.find(({ name }) => name === type)?.type_id ?? UNKNOWN) : 0),
  })
  const buckets = byIndex(
    dump.buckets.map(({ id, type_id: type, weight, alg, items }) => [
      -1 - id,
      buildBucket(
        { id, type, hash: 0, weight },
        alg,
        { items: items.map((item) => item.id), weights: items.map((item) => item.weight) },
        tunables.strawCalcVersion,
      ),
    ]),
  )
  // Unused ids are dumped with a made-up name.
  const placed = new Set(buckets.flatMap((bucket) => bucket?.items ?? []))
  const devices = dump.devices.filter(({ id, name }) => name !== `device${id}` || placed.has(id))
  return {
    maxDevices: dump.devices.reduce((max, { id }) => Math.max(max, id + 1), maxDevicesOf(buckets)),
    buckets,
    rules: byIndex(
      dump.rules.map(
        ({
          rule_id: id,
          ruleset = id,
          type,
          min_size: minSize = ANY_SIZE[0],
          max_size: maxSize = ANY_SIZE[1],
          steps,
        }) => [id, { ruleset, type, minSize, maxSize, steps: steps.map(stepOf) }],
      ),
    ),
    typeNames: new Map(dump.types.map(({ type_id: id, name }) => [id, name])),
    itemNames: new Map([...devices, ...dump.buckets].map(({ id, name }) => [id, name])),
    ruleNames: new Map(dump.rules.map(({ rule_id: id, rule_name: name }) => [id, name])),
    tunables,
    ...classesOf(dump),
    chooseArgs: chooseArgsOfDump(dump.choose_args),
  }
}

export const crushOfJson = (json: unknown): E.Either<string, CrushMap> =>
  E.flatMap(shaped(CrushDump, json), (dump) => {
    const crush = build(dump)
    const [unknownStep] = dump.rules.flatMap(({ rule_id: id, rule_name: name, steps }) => {
      const at = crush.rules[id]?.steps.findIndex(({ op, arg2 }) => op === UNKNOWN || arg2 === UNKNOWN) ?? -1
      return at < 0 ? [] : `rule ${name} has the unknown step ${JSON.stringify(steps[at])}`
    })
    const fault = unknownStep ?? findCrushFault(crush) ?? findHierarchyFault(crush)
    return fault === undefined ? E.right(crush) : E.left(`its CRUSH map is invalid: ${fault}`)
  })
