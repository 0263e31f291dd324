/**
 * Creates and updates the users of a gateway with radosgw-admin. Not through the admin API: the user may have turned it off, and release
 * 20 takes a + in a key for a blank.
 *
 * `user create` takes a secret key only as an argument, which every user of the machine can read. So it generates one, which is then
 * replaced through the user's metadata. Source: ceph src/rgw/rgw_metadata.cc RGWMetadataManager::put.
 */
import * as t from 'io-ts'
import { decodeJson } from '#base/decode-json.ts'
import { type GatewayUser, userId } from './gateway-options.ts'

/** Runs radosgw-admin with `input` on its stdin. Returns its output; undefined if it has failed. */
export type Admin = (args: readonly string[], input?: string) => Promise<string | undefined>

/** The codecs keep the fields that they do not name. */
const UserInfo = t.type({ keys: t.array(t.type({ access_key: t.string, secret_key: t.string })) })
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

/** Gives the user its pair of keys, beside those with other access keys. Returns whether that has succeeded. */
export const saveKeys = async (
  admin: Admin,
  user: GatewayUser,
  { info, isNew }: SavedUser,
): Promise<boolean> => {
  const pair = { user: userId(user), access_key: user.accessKey, secret_key: user.secretKey, active: true }
  if (info.keys.some((key) => key.access_key === pair.access_key && key.secret_key === pair.secret_key))
    return true
  const key = `user:${pair.user}`
  // Only the metadata has the policies of a user that exists.
  const metadata = isNew ? { data: info } : decodeJson(Metadata, await admin(['metadata', 'get', key]))
  if (metadata === undefined) return false
  const keys = [...metadata.data.keys.filter((other) => other.access_key !== pair.access_key), pair]
  const input = JSON.stringify({ ...metadata, key, data: { ...metadata.data, keys } })
  return (await admin(['metadata', 'put', key], input)) !== undefined
}
