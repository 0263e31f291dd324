/** Steps that only `--wide` has: commands to a single monitor, options and erasure code profiles at their own limits, and restarts. */
import { type Option, optionsForRelease } from '#ceph/config/option.ts'
import { OPTION_RULES } from '#ceph/config/option-rule.ts'
import { ruledProfile } from './erasure-values.ts'
import type { Step } from './step.ts'
import type { Dice } from './values.ts'

/** Options of other programs, which a monitor may hold without any effect. */
const OF_OTHERS =
  /^(rgw|rbd|bluestore|bluefs|filestore|journal|client|mds_(bal|cache|log)|osd_(recovery|scrub|op))_/

const BY_TYPE: Readonly<Record<Option['type'], string>> = {
  bool: 'true|false|0|1|2|-1|yes|no|on|TRUE|',
  int: '0|1|-1|+3|010|0x10|1.5|4K|4Ki|2M|9223372036854775807|9223372036854775808| 5|x|',
  uint: '0|1|-1|+3|010|0x10|1.5|4K|4Ki|2M|9223372036854775808|18446744073709551616| 5|x|',
  float: '0|1|-1|0.5|.5|5.|1e3|1e-9|1e30|0.1234567891|4K|inf|nan|0x10|x|',
  size: '0|1|-1|4K|4Ki|4KB|4k|1.5G|3B|7E|16E|1_K|x|',
  secs: '0|1|-1|90|1.5|5m|2h|1d|1w|1mo|1y|1h30m|5 min|3x|',
  millisecs: '0|1|-1|1500|1.5|5s|x|',
  str: 'a|a b| a |a,b|a"b|<a>|$cluster|é|',
  addr: '192.0.2.1|192.0.2.1:7|v2:192.0.2.1:7/3|[2001:db8::1]:7|-|x|',
  addrvec: '192.0.2.1|[v2:192.0.2.1:7,v1:192.0.2.1:8]|x|',
  uuid: '00000000-0000-4000-8000-00000000000a|00000000-0000-4000-8000-00000000000A|x|',
}

/** For the options of OPTION_RULES. */
const RULED =
  '|1|61|256|4096|5000|8K|-1|a|a/b|a@b|layering|layering, fast-diff|layering,x|operations|read,write_same'

const around = (limit: string | undefined): readonly string[] => {
  if (limit === undefined) return []
  return /^-?\d+$/.test(limit)
    ? [-1n, 0n, 1n].map((by) => String(BigInt(limit) + by))
    : [limit, String(Number(limit) * 1.01)]
}

const valueFor = ({ pick, chance }: Dice, option: Option): string => {
  if (OPTION_RULES.has(option.name)) return pick(RULED.split('|'))
  const own = [...(option.enumValues ?? []), ...around(option.min), ...around(option.max)]
  return own.length > 0 && chance(70)
    ? pick(own)
    : pick([option.default ?? '', ...BY_TYPE[option.type].split('|')])
}

/** Sometimes an option with a rule of its own; otherwise each type is as likely as any other. */
const optionOf = ({ pick, chance }: Dice, options: readonly Option[]): Option => {
  if (chance(8)) return pick(options.filter(({ name }) => OPTION_RULES.has(name)))
  const type = pick([...new Set(options.map((option) => option.type))])
  return pick(options.filter((option) => option.type === type))
}

/** Commands without arguments, whose output does not describe the process; the last two are invalid. */
const TOLD = ['log flush', 'log reopen', 'connection scores reset', 'nothing', 'config get']

/** Each call gives a few steps that belong together. */
export const wideSteps = (release: number, dice: Dice): (() => readonly Step[]) => {
  const all = [...optionsForRelease(release).values()].filter(
    ({ name }) => !/^(monclave|mon_backup)_/.test(name),
  )
  const ofOthers = all.filter(({ name }) => OF_OTHERS.test(name))
  const stored = (): readonly Step[] => {
    const option = optionOf(dice, all)
    const [who, key] = [dice.pick(['osd.1', 'client.u0']), option.name]
    // Such an option is removed again at different times; see service/config/service.ts.
    const force = dice.chance(50) && option.flags?.includes('no_mon_update') !== true
    return [
      { prefix: 'config set', who, name: key, value: valueFor(dice, option), force },
      { prefix: 'config get', who, key },
      ...(dice.chance(70) ? [{ prefix: 'config rm', who, name: key }] : []),
    ]
  }
  const told = (): readonly Step[] => {
    const via = dice.pick(['tell', 'daemon'])
    const option = optionOf(dice, ofOthers)
    const [name, value] = [option.name, valueFor(dice, option)]
    // See injectargs.ts for other booleans.
    const word = option.type === 'bool' ? dice.pick(['true', 'false', '1', '0']) : value
    const flag = `--${dice.pick([name, name.replaceAll('_', '-')])}`
    return [
      dice.pick<Step>([
        { prefix: `${via} config set`, var: name, val: [value] },
        { prefix: `${via} config set`, var: name, val: [value] },
        {
          prefix: `${via} injectargs`,
          injected_args: dice.pick([[`${flag}=${word}`], [flag, word], [flag]]),
        },
        { prefix: `${via} config unset`, var: name },
        { prefix: `${via} ${dice.pick(TOLD)}` },
        { prefix: `${via} perf reset`, var: dice.pick(['all', 'mon', 'x']) },
      ]),
      { prefix: `${via} ${dice.pick(['config get', 'config diff get'])}`, var: dice.chance(90) ? name : 'x' },
    ]
  }
  const profile = (): readonly Step[] => [
    { prefix: 'osd erasure-code-profile set', name: 'w', profile: ruledProfile(dice) },
    { prefix: 'osd erasure-code-profile get', name: 'w' },
    { prefix: 'osd erasure-code-profile rm', name: 'w' },
  ]
  const restart = (): readonly Step[] => {
    const tool = dice.pick(['', '', 'compact', 'store-copy', 'rewrite-crush', 'rebuild'])
    return [{ prefix: 'mon restart', ...(tool === '' ? {} : { tool }) }]
  }
  return () => (dice.chance(1) ? restart : dice.pick([stored, stored, told, told, profile]))()
}
