/**
 * `osd reweightn <weights>`: sets 16.16 fixed-point weights from a JSON object keyed by OSD id. Source: ceph src/mon/OSDMonitor.cc
 * parse_reweights.
 */
import * as t from 'io-ts'
import { ERRNO } from '#ceph/errno.ts'
import { osdExists, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { isStorableWeight } from '../osd-weight.ts'

export const osdReweightn = serviceCommand({
  service: 'osdmap',
  signature: 'osd reweightn name=weights,type=CephString',
  help: 'reweight osds with {<id>: <weight>,...}',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { weights: text } }) => {
    const weights = parseWeights(context.services.osdmap.map, text)
    if (typeof weights === 'string')
      return replied(request, failed(ERRNO[weights], `unable to parse 'weights' value '${text}'`))
    const osdmap = withInc(pendings.osdmap, { newWeight: weights })
    return prepared(request, { osdmap }, done())
  },
})

const Weights = t.UnknownRecord

// Parses the weights, or returns an errno name. Python-style single quotes are accepted in place of double quotes.
const parseWeights = (map: OsdMap, text: string): ReadonlyMap<number, number> | 'EINVAL' | 'ENOENT' => {
  const json = tryParseJson(text.replaceAll("'", '"'))
  if (!Weights.is(json) || Array.isArray(json)) return 'EINVAL'
  const weights = new Map<number, number>()
  for (const [osdText, weightText] of Object.entries(json)) {
    const osd = Number.parseInt(osdText, 10)
    if (Number.isNaN(osd)) return 'EINVAL'
    if (!osdExists(map, osd)) return 'ENOENT'
    const weight = typeof weightText === 'string' ? Number.parseInt(weightText, 10) : undefined
    if (weight === undefined || !isStorableWeight(weight)) return 'EINVAL'
    weights.set(osd, weight)
  }
  return weights
}

const tryParseJson = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
