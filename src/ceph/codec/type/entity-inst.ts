/** entity_inst_t: an entity's name and address. Grammar: entity_name_t, entity_addr_t. Source: ceph src/msg/msg_types.h. */
import type { Reader } from '../reader.ts'
import type { Writer } from '../writer.ts'
import { BLANK_ADDR, decodeEntityAddr, encodeEntityAddr, type EntityAddr } from './entity-addr.ts'
import { decodeEntityNumber, encodeEntityNumber, type EntityNumber } from './entity-name.ts'

interface EntityInst {
  readonly name: EntityNumber
  readonly addr: EntityAddr
}

/** A placeholder for fields that exist only for old decoders. */
export const BLANK_INST: EntityInst = { name: { type: 0, num: 0n }, addr: BLANK_ADDR }

export const decodeEntityInst = (r: Reader): EntityInst => ({
  name: decodeEntityNumber(r),
  addr: decodeEntityAddr(r),
})

export const encodeEntityInst = (w: Writer, inst: EntityInst): void => {
  encodeEntityNumber(w, inst.name)
  encodeEntityAddr(w, inst.addr)
}
