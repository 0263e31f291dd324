/**
 * `smart [device]`: the SMART health data of the monitor's disks.
 *
 * Differs (output): this monitor lists no disks in its metadata and reads no health data from them, so `smart` returns an empty
 *          object.
 * Source: ceph src/mon/Monitor.cc Monitor::do_admin_command.
 */
import { output } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const smart = tellCommand({
  signature: 'smart name=devid,type=CephString,req=false',
  help: 'Query health metrics for underlying device',
  audit: 'info',
  run: () => output('{\n}\n'),
})
