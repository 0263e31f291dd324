/**
 * Converts a command's arguments to the form that capabilities are matched against: text, with lists joined by spaces. The list `caps`,
 * which alternates service and text, becomes one argument `caps_<service>` for each service.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::_generate_command_map.
 */
import type { ParsedCommand } from '../contract.ts'

export const capabilityArgs = ({ fields }: ParsedCommand): ReadonlyMap<string, string> => {
  const args = new Map<string, string>()
  for (const [name, value] of fields) for (const [key, text] of argTexts(name, value)) args.set(key, text)
  return args
}

const argTexts = (name: string, value: unknown): readonly (readonly [string, string])[] => {
  if (!Array.isArray(value)) return [[name, String(value)]]
  const items = value.map(String)
  // A `caps` list of odd length is refused by the command itself.
  if (name !== 'caps' || items.length % 2 !== 0) return [[name, items.join(' ')]]
  return items.flatMap((service, i) =>
    i % 2 === 0 ? [[`caps_${service}`, items[i + 1] ?? ''] as const] : [],
  )
}
