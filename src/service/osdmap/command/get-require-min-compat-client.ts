/** `osd get-require-min-compat-client`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import { releaseName } from '#ceph/codec/type/release.ts'
import { serviceCommand } from '#service/command/command.ts'
import { output } from '#service/command/reply.ts'

export const osdGetRequireMinCompatClient = serviceCommand({
  service: 'osdmap',
  signature: 'osd get-require-min-compat-client',
  help: 'get the minimum client version we will maintain compatibility with',
  module: 'osd',
  perms: 'r',
  query: ({ services }) => output(`${releaseName(services.osdmap.map.requireMinCompatClient)}\n`),
})
