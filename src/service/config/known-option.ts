/**
 * Looks up an option in the table of Ceph's own options, or among the module options that the manager reported.
 *
 * Source: ceph src/common/options.h Option; src/mon/MgrMonitor.cc MgrMonitor::find_module_option, update_from_paxos.
 */
import * as E from 'fp-ts/lib/Either.js'
import { recordedResult } from '#ceph/auth/entropy.ts'
import { laterOption, optionsForRelease, type Option, type OptionValue } from '#ceph/config/option.ts'
import { parseOptionValue } from '#ceph/config/option-value.ts'
import {
  MODULE_OPTION_LEVELS,
  MODULE_OPTION_TYPES,
  type ModuleInfo,
  type ModuleOption,
} from '#ceph/map/mgr-map/module-info.ts'
import type { Context } from '../contract.ts'

const FLAGS: readonly (readonly [bit: number, name: string])[] = [
  [0x1, 'runtime'],
  [0x2, 'no_mon_update'],
  [0x4, 'startup'],
  [0x8, 'cluster_create'],
  [0x10, 'create'],
]
const RUNTIME_FLAG = 0x1
const NON_RUNTIME_FLAGS = 0x4 | 0x8 | 0x10

/** The option called `name`, undefined when neither Ceph nor a module has one. */
export const findOption = (context: Context, name: string): Option | undefined =>
  laterOption(context.release, name) ??
  optionsForRelease(context.release).get(name) ??
  findModuleOption(context.services.mgr.map.availableModules, name)

/** Parses a value for the database. A recording hides the text of a module's option, so it keeps the result, unless any text is valid. */
export const parseStoredValue = (
  context: Context,
  option: Option,
  text: string,
): E.Either<string, OptionValue> =>
  option.name.startsWith('mgr/') && (option.type !== 'str' || option.enumValues !== undefined)
    ? recordedResult(context.entropy, 'module option', () => parseOptionValue(option, text))
    : parseOptionValue(option, text)

/** Returns the names of all manager module options, sorted. */
export const moduleOptionNames = (context: Context): readonly string[] =>
  context.services.mgr.map.availableModules
    .flatMap((module) => [...module.options.values()].map((option) => `mgr/${module.name}/${option.name}`))
    .sort()

// `mgr/MODULE/OPTION`, or `mgr/MODULE/INSTANCE/OPTION` for one manager's own value.
const MODULE_OPTION = /^mgr\/([^/]+)\/(?:[^/]*\/)?(.+)$/

const findModuleOption = (modules: readonly ModuleInfo[], name: string): Option | undefined => {
  const [, module = '', option = ''] = MODULE_OPTION.exec(name) ?? []
  const moduleOption = modules.find((info) => info.name === module)?.options.get(option)
  return moduleOption === undefined ? undefined : optionOfModule(`mgr/${module}/${option}`, moduleOption)
}

const optionOfModule = (name: string, option: ModuleOption): Option => {
  const baseOption: Option = {
    name,
    type: MODULE_OPTION_TYPES[option.type] ?? 'str',
    level: MODULE_OPTION_LEVELS[option.level] ?? 'unknown',
  }
  // Parses a value that the module reported; text that is invalid for the option's type is ignored.
  const parseValue = (text: string): OptionValue | undefined => {
    const parsed = text === '' ? undefined : parseOptionValue(baseOption, text)
    return parsed !== undefined && E.isRight(parsed) ? parsed.right : undefined
  }
  const limits = [parseValue(option.min), parseValue(option.max)].filter(isNumeric)
  const [min, max] = limits.map(String)
  return {
    ...baseOption,
    flags: FLAGS.filter(([bit]) => (option.flags & bit) !== 0).map(([, flag]) => flag),
    runtime: (option.flags & RUNTIME_FLAG) !== 0 && (option.flags & NON_RUNTIME_FLAGS) === 0,
    desc: option.desc,
    longDesc: option.longDesc,
    seeAlso: [...option.seeAlso],
    tags: [...option.tags],
    ...(parseValue(option.defaultValue) === undefined ? {} : { default: option.defaultValue }),
    ...(min === undefined || max === undefined ? {} : { min, max }),
    ...(option.enumAllowed.size === 0 ? {} : { enumValues: [...option.enumAllowed] }),
  }
}

const isNumeric = (value: OptionValue | undefined): value is bigint | number =>
  typeof value === 'bigint' || typeof value === 'number'

/** Returns a placeholder definition for an unknown option. */
export const unknownOption = (name: string): Option => ({ name, type: 'str', level: 'unknown' })

export const hasFlag = (option: Option, flag: string): boolean => option.flags?.includes(flag) === true

/** Whether the option can be changed while a daemon runs. */
export const isRuntime = (option: Option): boolean => option.runtime === true
