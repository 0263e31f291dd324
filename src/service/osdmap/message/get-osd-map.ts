import type { MMonGetOSDMap } from '#ceph/message/mon-get-osd-map.ts'
import type { MessageHandler } from '#service/message/message-handler.ts'
import { mapsOfRanges } from '../subscribe.ts'

/** An OSD requests ranges of maps. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_get_osdmap. */
export const getOsdMap: MessageHandler<MMonGetOSDMap> = {
  query: (context, request, m) => {
    const message = mapsOfRanges(context, request.session, [m.fullFirst, m.fullLast], [m.incFirst, m.incLast])
    return { _tag: 'Replied', effects: [{ _tag: 'Reply', request, message }] }
  },
}
