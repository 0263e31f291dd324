/**
 * The arguments of `injectargs`: options as on a command line, where one string may hold several options.
 *
 * Source: ceph src/common/config.cc md_config_t::injectargs.
 */
import { settingIn, type Setting } from '../../config/argument.ts'

interface Injected extends Setting {
  /** The token that names the option, as it was typed. */
  readonly word: string
}

interface Injection {
  readonly settings: readonly Injected[]
  readonly leftovers: readonly string[]
}

export const parseInjected = (texts: readonly string[]): Injection => {
  const settings: Injected[] = []
  const leftovers: string[] = []
  const words = texts
    .join(' ')
    .split(/\s+/)
    .filter((word) => word !== '')
  for (let at = 0; at < words.length;) {
    const word = words[at] ?? ''
    const found = settingIn(word, words[at + 1])
    if (found === undefined) leftovers.push(word)
    else settings.push({ ...found.setting, word })
    at += found?.taken ?? 1
  }
  return { settings, leftovers }
}
