/** What is known about the commands and options whose effect the copy of the cluster does not show. */
import { SINCE } from '../map/release-rule.ts'
import type { Setting } from './dumps.ts'
import { doubt, type Finding, REMEDY } from './verdict/finding.ts'

const anyOf = (...patterns: readonly RegExp[]): RegExp =>
  new RegExp(`^(?:${patterns.map(({ source }) => source).join('|')})(?: |$)`)

/** The commands of the manager's modules and of the `ceph` program itself, which the command table lacks. */
const MODULE_COMMAND = anyOf(
  /balancer|orch|cephadm|crash|progress|tell|daemon|dashboard|telemetry|nfs|rbd|device/,
  /fs (?:volume|subvolume|subvolumegroup|snap-schedule|snapshot|clone)/,
)

/** Those of them that only read, and reads for which the copy lacks the data. Source: ceph src/pybind/mgr/NAME/module.py. */
const READ = anyOf(
  /(?:-w|--watch|-v|--version|iostat|progress|progress json)$/,
  /(?:fs|osd|balancer|telemetry) status|osd metadata|osd pool autoscale-status|osd pool get noautoscale/,
  /balancer (?:eval|eval-verbose|ls|show|dump|pool ls)|crash (?:ls|ls-new|info|stat)|mgr services/,
  /orch (?:ps|ls|status|(?:host|device|upgrade) ls|host ok-to-stop|upgrade (?:status|check)|osd rm status)/,
  /fs (?:volume|subvolume|subvolumegroup) (?:ls|info|getpath)|nfs (?:cluster|export) (?:ls|info)/,
  /orch host rescan|orch apply (?:.* )?--dry[-_]run|cephadm (?:get-pub-key|check-host)/,
  /device (?:ls-lights|get-health-metrics)|pg \S+ (?:query|list_unfound)/,
  /(?:tell|daemon) \S+ (?:version|status|mon_status|sessions|query|perf dump|config (?:get|show|diff))/,
)

/** Options that only change the pace of recovery, or the logs, with the values that stop nothing. */
const PACE = anyOf(
  /osd_(?:max_backfills|recovery_max_active(?:_hdd|_ssd)?) [1-9]\d?/,
  /osd_recovery_sleep(?:_hdd|_ssd|_hybrid)? 0(?:\.\d+)?/,
  /debug_(?:osd|mon|mgr|mds|ms|paxos) [\d/]+/,
)

export const isModuleCommand = (words: readonly string[]): boolean => MODULE_COMMAND.test(words.join(' '))

export const isHarmlessCommand = (words: readonly string[]): boolean => {
  const [line, [first, second, , ...setting]] = [words.join(' '), words]
  // `config rm` restores a default, which 1 and 0 stand for.
  const values = second === 'set' ? [''] : second === 'rm' ? [' 1', ' 0'] : []
  return (
    READ.test(line) ||
    /^(?:balancer (?:on|off)|crash archive(?:-all| \S+)|orch host label add \S+ _admin|orch apply osd .*--unmanaged(?:=true)?)$/.test(
      line,
    ) ||
    (first === 'config' && values.some((value) => PACE.test(setting.join(' ') + value)))
  )
}

/** The options that the prediction reads, and that have no other effect on requests. */
const USED_OPTION = anyOf(
  /mon_(?:allow_pool_\w+|fake_pool_delete|max_(?:osd|pg_per_osd|pool_pg_num)|crush_min_required_version|warn_on_\w+|stretch_\w+)/,
  /mon_osd_(?:auto_mark_\w+|down_out_\w+|adjust_down_out_interval|destroyed_out_interval|min_(?:in|up)_ratio|min_down_reporters)/,
  /mon_osd_(?:reporter_subtree_level|max_initial_pgs|crush_smoke_test|blocklist_default_expire|warn_\w+)|monclave_pool_trash/,
  /mon_debug_(?:no_require_\w+|unsafe_allow_tier_with_nonempty_snaps)|debug_allow_any_pool_priority/,
  /osd_(?:pool_default_(?!read_lease)\w+|pool_erasure_code_stripe_unit|pool_use_gmt_hitset|tier_default_\w+)/,
  /osd_(?:crush_chooseleaf_type|crush_update_weight_set|max_pg_per_osd_hard_ratio|failsafe_full_ratio)/,
)

/** A doubt for each value of `--set` whose effect is not predicted. */
export const settingFindings = (settings: readonly Setting[]): readonly Finding[] =>
  settings
    .filter(([name, value]) => !USED_OPTION.test(name) && !PACE.test(`${name} ${value}`))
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
