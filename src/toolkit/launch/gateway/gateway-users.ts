/**
 * Creates and updates the users of a gateway with radosgw-admin. Not through the admin API: the user may have turned it off, and release
 * 20 takes a + in a key for a blank.
 *
 * `user create` takes a secret key only as an argument, which every user of the machine can read. So it generates one, which is then
 * replaced through the user's metadata. Source: ceph src/rgw/rgw_metadata.cc RGWMetadataManager::put.
 */
import * as t from 'io-ts'
import { isDeepStrictEqual } from 'node:util'
import { decodeJson, decodeJsonReply } from '#base/decode-json.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { GatewayAccess } from './gateway-client.ts'
import { type GatewayUser, userId } from './gateway-options.ts'
import { askGateway } from './gateway-request.ts'

/** Runs radosgw-admin with `input` on its stdin. Returns its output; undefined if it has failed. */
export type Admin = (args: readonly string[], input?: string) => Promise<string | undefined>

/** The codecs keep the fields that they do not name. */
const UserInfo = t.type({
  keys: t.array(
    t.type({ access_key: t.string, secret_key: t.string, active: t.union([t.boolean, t.undefined]) }),
  ),
})
const Metadata = t.type({ data: UserInfo })

const Zonegroup = t.type({ hostnames: t.array(t.string) })

/** For releases whose `rgw_dns_name` takes only one name. Returns whether the zonegroup has `domains` now. */
export const saveDomains = async (admin: Admin, domains: readonly string[]): Promise<boolean> => {
  const group = decodeJson(Zonegroup, await admin(['zonegroup', 'get']))
  if (group === undefined) return false
  if (domains.every((domain) => group.hostnames.includes(domain))) return true
  const hostnames = [...new Set([...group.hostnames, ...domains])]
  return (await admin(['zonegroup', 'set'], JSON.stringify({ ...group, hostnames }))) !== undefined
}

export interface SavedUser {
  readonly info: t.TypeOf<typeof UserInfo>
  readonly isNew: boolean
}

/** Saves all but the secret key. Returns undefined if that has failed. */
export const saveIdentity = async (
  admin: Admin,
  user: GatewayUser,
  mayExist: boolean,
): Promise<SavedUser | undefined> => {
  const { name, displayName, email, caps = '', accessKey } = user
  const uid = `--uid=${userId(user)}`
  const args = [uid, ...(email === undefined ? [] : [`--email=${email}`])]
  const capsList = caps.split(';').filter((cap) => cap.trim() !== '')
  const capsArgs = capsList.length === 0 ? [] : [`--caps=${capsList.join(';')}`]
  const renamed = displayName === undefined ? [] : [`--display-name=${displayName}`]
  const modified = mayExist ? await admin(['user', 'modify', ...args, ...renamed]) : undefined
  const isNew = modified === undefined
  const newArgs = [`--display-name=${displayName ?? name}`, `--access-key=${accessKey}`, '--gen-secret']
  const next = isNew ? ['user', 'create', ...args, ...newArgs] : ['caps', 'add', uid]
  const info = decodeJson(
    UserInfo,
    isNew || capsArgs.length > 0 ? await admin([...next, ...capsArgs]) : modified,
  )
  return info && { info, isNew }
}

const withKeys = <Info extends SavedUser['info']>(info: Info, user: GatewayUser): Info => {
  const pair = { user: userId(user), access_key: user.accessKey, secret_key: user.secretKey, active: true }
  const isPair = (key: Info['keys'][number]): boolean =>
    key.access_key === pair.access_key && key.secret_key === pair.secret_key && key.active !== false
  const others = info.keys.filter((other) => other.access_key !== pair.access_key)
  return info.keys.some(isPair) ? info : { ...info, keys: [...others, pair] }
}

/** Gives the user its pair of keys, beside those with other access keys. Returns whether that has succeeded. */
export const saveKeys = async (
  admin: Admin,
  user: GatewayUser,
  { info, isNew }: SavedUser,
): Promise<boolean> => {
  if (withKeys(info, user) === info) return true
  const key = `user:${userId(user)}`
  // Only the metadata has the policies of a user that exists.
  const metadata = isNew ? { data: info } : decodeJson(Metadata, await admin(['metadata', 'get', key]))
  if (metadata === undefined) return false
  const input = JSON.stringify({ ...metadata, key, data: withKeys(metadata.data, user) })
  return (await admin(['metadata', 'put', key], input)) !== undefined
}

/** The only policy with which the main user starts. Source: ceph doc/radosgw/STSLite.rst. */
export const STS_POLICY = {
  PolicyName: 'monclave-sts',
  PolicyDocument: JSON.stringify({
    Version: '2012-10-17',
    Statement: [{ Effect: 'Allow', Action: 'sts:GetSessionToken', Resource: '*' }],
  }),
}

const Quota = t.type({ enabled: t.boolean })
const Limits = t.type({
  data: t.intersection([
    UserInfo,
    t.type({
      user_quota: Quota,
      bucket_quota: Quota,
      caps: t.array(t.type({ type: t.string, perm: t.string })),
      attrs: t.array(t.type({ key: t.string, val: t.string })),
    }),
  ]),
})
type Limits = t.TypeOf<typeof Limits>

/** A user's policies and rate limit. Source: ceph src/rgw/rgw_common.h RGW_ATTR_USER_POLICY and its neighbours. */
const LIMITING_ATTRIBUTE = /policy$|ratelimit$/

interface MainUser extends GatewayUser {
  /** The types for which it has all capabilities. */
  readonly capTypes: readonly string[]
  readonly maxBuckets: number
}

/** The main user's metadata, without anything that could make a request fail. */
const withoutLimits = ({ data, ...rest }: Limits, user: MainUser): Limits => {
  const policies = toBytes((w) =>
    w.array([STS_POLICY], (_, policy) => Object.values(policy).forEach((text) => w.string(text))),
  )
  const unlimited = {
    ...{ suspended: 0, max_buckets: user.maxBuckets, op_mask: 'read, write, delete' },
    ...{ default_placement: '', default_storage_class: '' },
    user_quota: { ...data.user_quota, enabled: false },
    bucket_quota: { ...data.bucket_quota, enabled: false },
    caps: [
      ...data.caps.filter(({ type }) => !user.capTypes.includes(type)),
      ...user.capTypes.map((type) => ({ type, perm: '*' })),
    ].toSorted((a, b) => (a.type < b.type ? -1 : 1)),
    attrs: [
      ...data.attrs.filter(({ key }) => !LIMITING_ATTRIBUTE.test(key)),
      { key: 'user.rgw.user-policy', val: policies.toString('base64') },
    ].toSorted((a, b) => (a.key < b.key ? -1 : 1)),
  }
  return { ...rest, data: { ...withKeys(data, user), ...unlimited } }
}

/** Lets the main user work again, even if it was removed. Returns whether that has succeeded. */
export const restoreUser = async (admin: Admin, access: GatewayAccess, user: MainUser): Promise<boolean> => {
  // The gateway replies far sooner than radosgw-admin starts, but only to a user that works.
  const path = `/admin/metadata/user?format=json&key=${encodeURIComponent(access.user)}`
  const served = decodeJsonReply(Limits, await askGateway(access, 'GET', path))
  if (served !== undefined && isDeepStrictEqual(served, withoutLimits(served, user))) return true
  const key = `user:${access.user}`
  const read = async () => decodeJson(Limits, await admin(['metadata', 'get', key]))
  const stored = served ?? (await read()) ?? ((await saveIdentity(admin, user, false)) && (await read()))
  const input = stored && JSON.stringify(withoutLimits(stored, user))
  return input !== undefined && (await admin(['metadata', 'put', key], input)) !== undefined
}
