/** Older recordings have the map of NVMe-oF gateways with the undecoded bytes of its `gateways`, which the recorded monitor did not use. */
import { EMPTY_NVMEOF_GW_MAP } from '#ceph/map/nvmeof-gw-map/gw-map.ts'

/** Converts an older map to the current fields, and returns any other object unchanged. */
export const withGatewayGroups = (value: object): object => {
  if (!('gateways' in value && 'features' in value && Buffer.isBuffer(value.gateways))) return value
  const { gateways: _, ...rest } = value
  return { ...EMPTY_NVMEOF_GW_MAP, ...rest, everEnabledFeatures: value.features }
}
