import { AUTH_METHOD, CON_MODE } from '#ceph/auth/contract.ts'
import type { LinkOptions } from '#toolkit/client/link-options.ts'

export const LINK: LinkOptions = {
  ...{ methods: [AUTH_METHOD.cephx], modes: [CON_MODE.secure], targetRank: -1, hasHeaderCrc: true },
  ...{
    huntParallel: 3,
    huntIntervalMs: 500,
    keepaliveMs: 1000,
    silenceTimeoutMs: 3000,
    readyTimeoutMs: 5000,
  },
}
