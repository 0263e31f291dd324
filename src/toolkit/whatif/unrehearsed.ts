/** What is known about the commands and options whose effect the copy of the cluster does not show. */
import * as E from 'fp-ts/lib/Either.js'
import { memoizeByValue } from '#base/memo.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { optionsForRelease } from '#ceph/config/option.ts'
import { parseOptionValue } from '#ceph/config/option-value.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { parseSignature } from '#service/command/command-signature.ts'
import { mgrCommands } from '#service/mgr/command-table.ts'
import type { Setting } from './dumps.ts'
import moduleCommands from './module-commands.json' with { type: 'json' }
import { doubt, type Finding, REMEDY } from './verdict/finding.ts'

const anyOf = (...patterns: readonly RegExp[]): RegExp =>
  new RegExp(`^(?:${patterns.map(({ source }) => source).join('|')})(?: |$)`)

/** The words of each command of release 20 that the manager runs, and its permissions; tools/capture/module-commands.ts writes those of modules. */
const managerCommands = memoizeByValue((release: number) =>
  [
    ...Object.entries<string>(moduleCommands),
    ...mgrCommands(release).map(({ signature, perms }) => [parseSignature(signature).prefix, perms] as const),
  ].sort(([a], [b]) => b.length - a.length),
)

const managerCommandOf = (line: string) =>
  managerCommands(RELEASE.tentacle).find(([prefix]) => `${line} `.startsWith(`${prefix} `))

/** The commands of the `ceph` program itself, and of the modules that are packaged separately. */
const UNLISTED = anyOf(/tell|daemon|cephadm|dashboard|rook|pg \d+\.[\da-f]+/)

/** The modules declare these as reads. Source: ceph src/pybind/mgr/{balancer,volumes,orchestrator}/module.py. */
const FALSE_READ = anyOf(/balancer execute|fs clone cancel|orch (?:device replace|certmgr reload)/)

/** The reads that are in no table or are declared as writes, and those for which the copy lacks the data. */
const OTHER_READ = anyOf(
  /(?:-w|--watch|-v|--version|osd pool get noautoscale)$/,
  /osd metadata|mgr services|fs subvolume getpath|pg \S+ (?:query|list_unfound)/,
  /orch (?:host (?:ok-to-stop|rescan)|upgrade (?:status|check)|osd rm status|apply (?:.* )?--dry[-_]run)/,
  /cephadm (?:get-pub-key|check-host)/,
  /(?:tell|daemon) \S+ (?:version|status|mon_status|sessions|query|perf dump|config (?:get|show|diff))/,
)

/** The writes that stop no request. No table says that. The balancer and the autoscaler keep data available, and are not predicted. */
const HARMLESS_WRITE = anyOf(
  /(?:osd pool (?:(?:un)?set noautoscale|set threshold [\d.]+)|orch host label add \S+ _admin)$/,
  /(?:pg|osd|osd pool) (?:(?:deep-)?scrub|repair|(?:cancel-)?force-(?:recovery|backfill))/,
  /balancer (?:on|off|reset|rm|pool|mode (?:none|upmap|crush-compat))/,
  /crash|progress|telemetry|healthcheck|device|orch apply osd .*--unmanaged(?:=true)?$/,
)

/** Options that only change the pace of recovery or scrubbing, with the values that stop nothing. */
const PACE = anyOf(
  /osd_(?:max_backfills|max_scrubs|recovery_max_(?:active(?:_hdd|_ssd)?|single_start)) [1-9]\d?$/,
  /osd_(?:recovery|scrub)_sleep\w* 0(?:\.\d+)?$/,
  /osd_mclock_(?:profile (?:balanced|high_client_ops|high_recovery_ops)|override_recovery_settings)/,
  /osd_(?:scrub_(?:(?:begin|end)_\w+|m(?:in|ax)_interval|load_threshold|during_recovery)|deep_scrub_interval)/,
)

/** Whether release 20 accepts the value, and it only changes a pace or a debug level. Without a value, the default is restored. */
const isHarmlessSetting = (text: string, given?: string): boolean => {
  const option = optionsForRelease(RELEASE.tentacle).get(text.replaceAll('-', '_'))
  if (option === undefined || (given !== undefined && E.isLeft(parseOptionValue(option, given)))) return false
  // 1, 0 and `balanced` stand for the default.
  const values = given === undefined ? ['1', '0', 'balanced'] : [given]
  return option.subsystem === true || values.some((value) => PACE.test(`${option.name} ${value}`))
}

/** For `config set`, `config rm`, and their forms for running daemons. */
const setsHarmlessOptions = (line: string): boolean => {
  const [, name, value] =
    /^(?:config set \S+|(?:tell|daemon) \S+ config set) (\S+) (\S+)$/.exec(line) ??
    /^(?:config rm \S+|(?:tell|daemon) \S+ config unset) (\S+)$/.exec(line) ??
    []
  if (name !== undefined) return isHarmlessSetting(name, value)
  const injected = /^tell \S+ injectargs(?: --)?( --\S.*)$/.exec(line)?.[1]?.split(' --').slice(1)
  return (
    injected?.every((setting) => {
      const [, option = '', given = ''] = /^([\w-]+)[ =](\S+)$/.exec(setting.trim()) ?? []
      return isHarmlessSetting(option, given)
    }) ?? false
  )
}

/** Whether the manager or a daemon would run the command. */
export const isModuleCommand = (words: readonly string[]): boolean =>
  managerCommandOf(words.join(' ')) !== undefined || UNLISTED.test(words.join(' '))

export const isHarmlessCommand = (words: readonly string[]): boolean => {
  const line = words.join(' ')
  const perms = managerCommandOf(line)?.[1]
  return (
    (perms !== undefined &&
      ((!perms.includes('w') && !FALSE_READ.test(line)) || HARMLESS_WRITE.test(line))) ||
    OTHER_READ.test(line) ||
    setsHarmlessOptions(line)
  )
}

/** The options that the prediction reads, and that have no other effect on requests. */
const USED_OPTION = anyOf(
  /mon_(?:allow_pool_\w+|fake_pool_delete|max_(?:osd|pg_per_osd|pool_pg_num)|crush_min_required_version|warn_on_\w+|stretch_\w+)/,
  /mon_osd_(?:auto_mark_\w+|down_out_\w+|adjust_down_out_interval|destroyed_out_interval|min_(?:in|up)_ratio|min_down_reporters)/,
  /mon_osd_(?:reporter_subtree_level|max_initial_pgs|crush_smoke_test|blocklist_default_expire|warn_\w+)|monclave_pool_trash/,
  /mon_debug_(?:no_require_\w+|unsafe_allow_tier_with_nonempty_snaps)|debug_allow_any_pool_priority/,
  /osd_(?:pool_default_(?!read_lease)\w+|pool_erasure_code_stripe_unit|pool_use_gmt_hitset|tier_default_\w+)/,
  /osd_(?:crush_chooseleaf_type|crush_update_weight_set|(?:crush|class)_update_on_start|max_pg_per_osd_hard_ratio|failsafe_full_ratio)/,
)

/** A doubt for each value of `--set` whose effect is not predicted. */
export const settingFindings = (settings: readonly Setting[]): readonly Finding[] =>
  settings
    .filter(([name, value]) => !USED_OPTION.test(name) && !isHarmlessSetting(name, value))
    .map(([name]) => doubt(`the effect of the option ${name} is not modelled`, REMEDY.trial))

/** The refusals that only Monclave's monitor makes, of commands that Ceph's carries out; docs/reference/divergence.md lists them. */
const OWN_REFUSAL = anyOf(
  /osd crush rename-bucket: in stretch mode,/,
  /osd tier add(?:-cache)?: .* cannot be a tier of itself/,
  /osd pool stretch (?:un)?set: pool (?:min_)?size must/,
  /osd new: .* (?:is not one of|it is blank)/,
)

export const isOwnRefusal = (release: number, prefix: string, text: string): boolean =>
  OWN_REFUSAL.test(`${prefix}: ${text}`) ||
  (release >= SINCE.rulesForAnySize && /^pool size is \w+ than the crush rule/.test(text))
