/** Selects the options that a prediction needs from `ceph config dump` and `ceph config show`, and none that could be a secret. */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { OPTIONS } from '#ceph/config/option.ts'
import type { Setting, Snapshot } from '../dumps.ts'
import { parseCephJson } from './json-text.ts'
import { list, shaped } from './shape.ts'

/** Rows of `config dump` have a section and a mask; rows of `config show` have a source. */
export const ConfigRows = list(
  t.intersection([
    t.type({ name: t.string, value: t.string }),
    t.partial({ section: t.string, mask: t.string, source: t.string }),
  ]),
)

export const jsonFile = (value: unknown): Buffer => Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`)

const optionalRows = (bytes: Buffer | undefined) =>
  bytes && E.getOrElseW(() => undefined)(E.flatMap(parseCephJson(bytes), (json) => shaped(ConfigRows, json)))

/** The string options that the verdict or commands on the osdmap read. Any other string option may be a secret. */
const TEXT_OPTIONS: ReadonlySet<string> = new Set([
  'mon_crush_min_required_version',
  'mon_osd_down_out_subtree_limit',
  'mon_osd_reporter_subtree_level',
  'osd_pool_default_erasure_code_profile',
  'osd_pool_default_pg_autoscale_mode',
  'osd_pool_default_type',
  'osd_tier_default_cache_hit_set_type',
  'osd_tier_default_cache_mode',
  'public_network',
])

const isSafeToSave = (name: string): boolean =>
  TEXT_OPTIONS.has(name) ||
  (/^(?:mon|osd|monclave)_/.test(name) && (OPTIONS.get(name)?.type ?? 'str') !== 'str')

/** The settings that apply to monitors and cannot be secrets. A later row replaces an earlier row of the same name. */
export const settingsOf = (rows: t.TypeOf<typeof ConfigRows>): readonly Setting[] => [
  ...new Map(
    rows
      .filter(({ section = 'mon', mask = '' }) => ['global', 'mon'].includes(section) && mask === '')
      .flatMap(({ name, value }): readonly Setting[] => (isSafeToSave(name) ? [[name, value]] : [])),
  ),
]

/**
 * `config.json`, from the JSON of `config dump` and of `config show` for a monitor; undefined if neither can be read. `config show`
 * comes from the manager, which gets changes late, so its values from the config database are used only if `config dump` is unavailable.
 */
export const configFile = (
  configDump: Buffer | undefined,
  configShow: Buffer | undefined,
): Buffer | undefined => {
  const [stored, running] = [configDump, configShow].map(optionalRows)
  if (stored === undefined && running === undefined) return undefined
  const localRows = (running ?? []).filter(
    ({ source }) => source !== 'default' && (source !== 'mon' || stored === undefined),
  )
  return jsonFile(settingsOf([...(stored ?? []), ...localRows]).map(([name, value]) => ({ name, value })))
}

const OSD_LIMIT_OPTIONS = [
  'mon_max_pg_per_osd',
  'osd_max_pg_per_osd_hard_ratio',
  'osd_failsafe_full_ratio',
  'osd_crush_update_on_start',
  'osd_class_update_on_start',
]

const osdLimitRows = (rows: t.TypeOf<typeof ConfigRows>) =>
  rows
    .map(({ section = 'global', mask = '', name, value }) => ({ section, mask, name, value }))
    .filter(({ section, name }) => /^(?:global$|osd)/.test(section) && OSD_LIMIT_OPTIONS.includes(name))

export const osdSettingsOf = (rows: t.TypeOf<typeof ConfigRows>): Snapshot['osdSettings'] => {
  const select = (test: (who: string) => boolean): readonly Setting[] =>
    osdLimitRows(rows).flatMap(({ section, mask, name, value }) =>
      test(section + mask) ? [[name, value] as const] : [],
    )
  return {
    common: [...select((who) => who === 'global'), ...select((who) => who === 'osd')],
    specific: select((who) => who !== 'global' && who !== 'osd'),
  }
}

/** `osd-config.json`, from the JSON of `config dump`, and of `config show` for one OSD, whose ceph.conf stands for those of all OSDs. */
export const osdConfigFile = (
  configDump: Buffer | undefined,
  configShow: Buffer | undefined,
): Buffer | undefined => {
  const [stored, running = []] = [configDump, configShow].map(optionalRows)
  const local = running.filter(({ source }) => source !== 'default' && source !== 'mon')
  return (
    stored &&
    jsonFile(
      osdLimitRows([
        ...stored,
        ...local.map((row) => ({ ...row, section: row.source === 'file' ? 'osd' : 'osd.one' })),
      ]),
    )
  )
}
