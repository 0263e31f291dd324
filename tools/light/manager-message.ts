/** The messages that a light manager sends to the monitors, with the sizes of a real manager's. */
import { toBytes } from '#ceph/codec/writer.ts'
import type { ModuleInfo, ModuleOption } from '#ceph/map/mgr-map/module-info.ts'
import {
  EMPTY_PG_MAP_DIGEST,
  encodePgMapDigest,
  type PgMapDigest,
} from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import type { MMonMgrReport } from '#ceph/message/mon-mgr-report.ts'

/** Those of the active manager, besides the maps that every daemon has. */
export const MANAGER_SUBSCRIPTIONS = [
  'fsmap',
  'kv:config/',
  'kv:device/',
  'kv:mgr/',
  'log-info',
  'mgrdigest',
  'servicemap',
]

/** As in manager-life.json. The dashboard and cephadm, which come in packages of their own, would add more. */
const [MODULE_COUNT, OPTION_COUNT] = [21, 173]
const DESCRIPTION_CHARS = 45

/** An option of type str without limits, except for `changes`. */
export const moduleOption = (name: string, changes: Partial<ModuleOption>): ModuleOption => ({
  name,
  type: 2,
  level: 1,
  flags: 1,
  defaultValue: '',
  min: '',
  max: '',
  enumAllowed: new Set(),
  desc: '',
  longDesc: '',
  tags: new Set(),
  seeAlso: new Set(),
  ...changes,
})

const OPTIONS = Array.from({ length: OPTION_COUNT }, (_, i) =>
  moduleOption(`option_${i}`, { desc: 'x'.repeat(DESCRIPTION_CHARS) }),
)

export const MANAGER_MODULES: readonly ModuleInfo[] = Array.from({ length: MODULE_COUNT }, (_, module) => ({
  name: `module_${module}`,
  canRun: true,
  errorString: '',
  options: new Map(OPTIONS.filter((_one, i) => i % MODULE_COUNT === module).map((one) => [one.name, one])),
}))

/** The statistics of `count` OSDs. */
export const managerReport = (count: number, changes: Partial<PgMapDigest> = {}): MMonMgrReport => {
  const osds = Array.from({ length: count }, (_, osd) => osd)
  const digest: PgMapDigest = {
    ...EMPTY_PG_MAP_DIGEST,
    numOsd: BigInt(count),
    numPgByOsd: new Map(osds.map((osd) => [osd, { acting: 80, upNotActing: 0, primary: 26 }])),
    osdLastSeq: osds.map(BigInt),
    ...changes,
  }
  return {
    _tag: 'MMonMgrReport',
    version: 0n,
    healthChecks: new Map(),
    serviceMapBytes: Buffer.alloc(0),
    progressEvents: new Map(),
    gid: 0n,
    digestBytes: toBytes((w) => encodePgMapDigest(w, digest)),
  }
}
