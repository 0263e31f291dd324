/**
 * `config generate-minimal-conf`: prints a ceph.conf that lets a client find the monitors.
 *
 * Source: ceph src/mon/ConfigMonitor.cc preprocess_command; src/mon/ConfigMap.cc Section::get_minimal_conf.
 */
import { byBytes, sortedEntries } from '#base/ordered.ts'
import {
  ADDR_TYPE,
  portOf,
  printAddrNoType,
  printAddrvec,
  type EntityAddrvec,
} from '#ceph/codec/type/entity-addr.ts'
import { MON_PORT } from '#ceph/map/mon-map/mon-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { output } from '#service/command/reply.ts'
import { type Section, printMask } from '../config-map.ts'

// Options that clients need before they can request options from a monitor.
const MINIMAL_OPTIONS: ReadonlySet<string> = new Set(['auth_client_required'])

export const configGenerateMinimalConf = serviceCommand({
  service: 'config',
  signature: 'config generate-minimal-conf',
  help: 'Generate a minimal ceph.conf file',
  module: 'config',
  perms: 'r',
  query: ({ fsid, monmap, services }) => {
    const hosts = sortedEntries(monmap.mons, byBytes).map(([, mon]) => printHost(mon.publicAddrs))
    const { global, byType, byId } = services.config.map
    const sections = [...sortedEntries(byType, byBytes), ...sortedEntries(byId, byBytes)]
      .map(([name, section]) => [name, printMinimalOptions(section)] as const)
      .filter(([, text]) => text !== '')
      .map(([name, text]) => `\n[${name}]\n${text}`)
    return output(
      `# minimal ceph.conf for ${fsid}\n[global]\n\tfsid = ${fsid}\n\tmon_host = ${hosts.join(' ')}\n` +
        printMinimalOptions(global) +
        sections.join(''),
    )
  },
})

// A single v1 address on the legacy port is written in the form that old clients understand.
const printHost = (addrs: EntityAddrvec): string => {
  const [first] = addrs
  return addrs.length === 1 && first?.type === ADDR_TYPE.legacy && portOf(first) === MON_PORT.legacy
    ? printAddrNoType(first)
    : printAddrvec(addrs)
}

const printMinimalOptions = (section: Section): string =>
  section
    .filter(({ name }) => MINIMAL_OPTIONS.has(name))
    .map(({ name, value, mask }) =>
      printMask(mask) === '' ? `\t${name} = ${value}\n` : `\t# masked option excluded: ${name} = ${value}\n`,
    )
    .join('')
