/** The requests of a workload as messages, and replies as text without times, epochs and random keys. */
import type { Message } from '#ceph/message/message.ts'
import { FSID } from '../service/context.ts'
import { type Fields, isRead, POOL_OP_PREFIX } from './workload.ts'

export const messageOf = (fields: Fields): Message => {
  const common = { version: 0n, fsid: FSID }
  if (fields.prefix !== POOL_OP_PREFIX)
    return { _tag: 'MMonCommand', ...common, cmd: [JSON.stringify(fields)], data: Buffer.alloc(0) }
  const { op, pool = 0, snapId = 0, name } = fields
  return {
    _tag: 'MPoolOp',
    ...common,
    op: Number(op),
    pool: Number(pool),
    snapId: BigInt(Number(snapId)),
    name: typeof name === 'string' ? name : '',
    crushRule: -1,
  }
}

/** These count commits, of which a quorum needs fewer than the oracle, or describe the monitors themselves. */
const NOT_COMPARED =
  /epoch|^last_|^(fsid|crush_version|new_removed_snaps|new_purged_snaps|active_change|status|checks)$/

const comparable = ({ prefix }: Fields, json: string): string => {
  const value: unknown = JSON.parse(json, (key, part: unknown) => (NOT_COMPARED.test(key) ? undefined : part))
  if (prefix !== 'mon dump') return JSON.stringify(value)
  return /"name":"a".*?("weight":\d+)/.exec(json)?.[1] ?? json
}

export const outcomeOf = (fields: Fields, code: number, text: string, data: string): string =>
  `${code} ${isRead(fields) && code === 0 && data.includes('{') ? comparable(fields, data) : `${text} ${data}`}`
    .replace(/\d{4}-\d\d-\d\dT[\d:.+-]+/g, 'TIME')
    .replace(/A[Qg][\w+/]{36,}=*/g, 'KEY')
    .trim()

/** Undefined for a message that is no reply. */
export const outcomeIn = (fields: Fields, m: Message): string | undefined => {
  if (m._tag === 'MPoolOpReply') return outcomeOf(fields, m.code, '', m.response?.toString('hex') ?? '')
  return m._tag === 'MMonCommandAck' ? outcomeOf(fields, m.result, m.text, m.data.toString()) : undefined
}
