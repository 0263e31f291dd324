/**
 * Only clients that may change keys may change the options that control authentication. The capability `allow rw` is enough to
 * write the configuration database, but not to change keys.
 *
 * Differs (refuses): changing an option that decides who may log in, such as auth_client_required, needs the capability to change
 * keys (`allow service auth rwx`). In Ceph, write access to the configuration is enough.
 */
import { LOGIN_OPTIONS } from '#ceph/config/guarded-option.ts'
import { ERRNO } from '#ceph/errno.ts'
import { failed } from '../command/reply.ts'
import type { CommandReply, RequiredCap, Session } from '../contract.ts'
import { isSessionCapable } from '../message/access.ts'
import { splitConfigKey } from './config-map.ts'
import { CONFIG_PREFIX } from './load.ts'

/** The capability that `auth caps` and `auth add` require. */
const CHANGE_KEYS: RequiredCap = { service: 'auth', perms: 'rwx' }

/** Returns an EACCES reply if `session` may not change the options `names`; otherwise undefined. */
export const refuseLoginOptions = (session: Session, names: Iterable<string>): CommandReply | undefined => {
  const name = [...names].find((one) => LOGIN_OPTIONS.has(one))
  return name === undefined || isSessionCapable(session, CHANGE_KEYS)
    ? undefined
    : failed(
        ERRNO.EACCES,
        `option '${name}' decides who may log in; changing it needs the capability 'allow service auth rwx', ` +
          'as changing keys does',
      )
}

/** `refuseLoginOptions` for keys of the configuration database, such as `global/NAME`. */
export const refuseConfigKeys = (session: Session, keys: Iterable<string>): CommandReply | undefined =>
  refuseLoginOptions(
    session,
    [...keys].map((key) => splitConfigKey(key)[1]),
  )

/** `refuseLoginOptions` for a key of the config-key store, which holds the database under `config/`. */
export const refuseStoreKey = (session: Session, key: string): CommandReply | undefined =>
  key.startsWith(CONFIG_PREFIX) ? refuseConfigKeys(session, [key.slice(CONFIG_PREFIX.length)]) : undefined
