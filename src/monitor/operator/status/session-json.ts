/** Formats a session for the `sessions` command. Source: ceph src/mon/Session.h MonSession::dump. */
import type { JsonRecord } from '#base/json.ts'
import { addrJson, addrvecJson } from '#ceph/codec/type/entity-addr-json.ts'
import { entityTypeName, printEntityName, printEntityNumber } from '#ceph/codec/type/entity-name.ts'
import { releaseOfFeatures } from '#ceph/codec/type/feature.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import type { SessionState } from '#monitor/client/session/state.ts'
import { claimToShow } from '#service/message/sender.ts'

export const sessionJson = (session: SessionState, clusterRelease: number): JsonRecord => ({
  name: printEntityNumber(claimToShow(session.claimed)),
  // Ceph sets this field only for peers that log in under their own name; monitors are admitted by their shared key.
  entity_name: session.sender.kind === 'mon' ? '' : printEntityName(session.identity.entityName),
  addrs: addrvecJson(session.addrs),
  socket_addr: addrJson(session.socketAddr),
  con_type: entityTypeName(claimToShow(session.claimed).type),
  con_features: session.features,
  con_features_hex: session.features.toString(16),
  con_features_release: releaseName(releaseOfFeatures(session.features, clusterRelease)),
  open: true,
  caps: { text: session.identity.caps.text },
  authenticated: true,
  global_id: session.identity.globalId,
  global_id_status: session.identity.globalIdStatus.toLowerCase(),
  osd_epoch: session.osdmapSent,
  remote_host: session.hostname,
})
