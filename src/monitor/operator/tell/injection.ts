/**
 * The arguments of `injectargs`: options as on a command line, where one string may hold several options.
 *
 * Source: ceph src/common/config.cc md_config_t::injectargs.
 */
import { findSetting, type Setting } from '#ceph/config/argument.ts'

interface InjectedSetting extends Setting {
  /** The argument that contains the option's name, as it was typed. */
  readonly word: string
}

interface Injection {
  readonly settings: readonly InjectedSetting[]
  readonly leftovers: readonly string[]
}

export const parseInjected = (texts: readonly string[]): Injection => {
  const settings: InjectedSetting[] = []
  const leftovers: string[] = []
  const words = texts
    .join(' ')
    .split(/\s+/)
    .filter((word) => word !== '')
  for (let at = 0; at < words.length;) {
    const word = words[at] ?? ''
    const found = findSetting(word, words[at + 1])
    if (found === undefined) leftovers.push(word)
    else settings.push({ ...found.setting, word })
    at += found?.argCount ?? 1
  }
  return { settings, leftovers }
}
