/**
 * Expands `$variables` in option values: the daemon's metavariables (`$cluster`, `$type`, `$id`, …), and other options by name.
 * Source: ceph src/common/config.cc md_config_t::_expand_meta.
 */

/** The daemon's identity, for variables that are not options. */
export interface Identity {
  /** The cluster name: `ceph`, unless the command line or the name of the configuration file specifies another. */
  readonly cluster: string
  /** The entity type, such as `mon`. */
  readonly type: string
  /** The entity id, such as `a` in `mon.a`. */
  readonly id: string
  /** Short host name. */
  readonly host: string
  readonly pid: number
  readonly home?: string
}

/** Maximum nesting depth of options that refer to other options. */
const DEPTH_MAX = 32

const VARIABLE = /\$(?:\{([a-z_]+)\}|([a-z_]+))/g

/**
 * Replaces the variables in `text`. `lookup` gives another option's unexpanded text, undefined when there is no
 * such option: the variable then stays as it is, as does a circular reference to an option that is being expanded.
 */
export const expand = (
  text: string,
  identity: Identity,
  lookup: (option: string) => string | undefined,
  optionStack: readonly string[] = [],
): string => {
  let out = ''
  let last = 0
  for (const match of text.matchAll(VARIABLE)) {
    out += text.slice(last, match.index)
    last = match.index + match[0].length
    const name = match[1] ?? match[2] ?? ''
    // As in Ceph's _expand_meta, $home replaces the output so far instead of being appended: any text before $home is lost.
    if (name === 'home') out = identity.home ?? ''
    else out += metavariableOf(name, identity) ?? expandOption(name, match[0], identity, lookup, optionStack)
  }
  return out + text.slice(last)
}

const metavariableOf = (name: string, identity: Identity): string | undefined => {
  switch (name) {
    case 'cluster':
    case 'type':
    case 'host':
    case 'id':
      return identity[name]
    case 'num':
      return identity.id
    case 'name':
      return `${identity.type}.${identity.id}`
    case 'pid':
      return String(identity.pid)
    default:
      return undefined
  }
}

const expandOption = (
  name: string,
  variableText: string,
  identity: Identity,
  lookup: (option: string) => string | undefined,
  optionStack: readonly string[],
): string => {
  const option = name === 'data_dir' ? `${identity.type}_data` : name
  const text = lookup(option)
  if (text === undefined) return variableText
  if (optionStack.includes(option) || optionStack.length >= DEPTH_MAX) return `$${option}`
  return expand(text, identity, lookup, [...optionStack, option])
}
