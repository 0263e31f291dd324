/**
 * `config-key dump [prefix]`.
 *
 * Limit: ANSWER_BYTES_MAX of keys and values, including binary values, which are not shown.
 * Source: ceph src/mon/KVMonitor.cc KVMonitor::preprocess_command.
 */
import { textOf } from '../../../base/text.ts'
import { serviceCommand } from '../../command.ts'
import { ERRNO } from '../../errno.ts'
import { failed } from '../../reply.ts'
import { answerFrom, listOutput } from '../keys.ts'

// Printable ASCII, tab and line end; everything else is not shown.
const isText = (value: Buffer): boolean => /^[\t\n\x20-\x7e]*$/.test(value.toString('latin1'))

const shown = (value: Buffer): string =>
  isText(value) ? textOf(value) : `<<< binary blob of length ${value.length} >>>`

export const configKeyDump = serviceCommand({
  service: 'kv',
  signature: 'config-key dump name=key,type=CephString,req=false',
  help: 'dump keys and values (with optional prefix)',
  module: 'config-key',
  perms: 'r',
  query: ({ store }, _request, command) => {
    const { key: prefix = '' } = command.args
    let bytes = 0
    const answer = answerFrom(store, prefix, (value) => {
      bytes += value.length
      return shown(value)
    })
    return answer === undefined
      ? failed(
          ERRNO.E2BIG,
          `keys that start with '${prefix}' and their values are too many for one answer; name a longer prefix, or list the keys with 'config-key ls'`,
        )
      : listOutput(command, answer, answer.size, bytes)
  },
})
