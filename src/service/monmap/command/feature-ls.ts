/** `mon feature ls`. Source: ceph src/mon/MonmapMonitor.cc preprocess_command. */
import { requiredMonFeatures } from '#ceph/map/mon-map/edit.ts'
import { monFeatureBits, monFeatureNames, monFeatureNameWithValue } from '#ceph/map/mon-map/mon-feature.ts'
import { configuredInfoOf } from '#ceph/map/release.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted, streamed } from '#service/command/reply.ts'

export const monFeatureLs = serviceCommand({
  service: 'monmap',
  signature:
    'mon feature ls name=with_value,type=CephChoices,strings=--with-value,req=false,until=16 name=with_value,type=CephBool,req=false,since=17',
  help: 'list available mon map features to be set/unset',
  module: 'mon',
  perms: 'r',
  query: ({ monmap, release, options }, _request, command) => {
    const withValue = command.args.with_value === true
    const { monFeatures } = configuredInfoOf(release, options)
    const all = { supported: monFeatures, persistent: monFeatures }
    const required = requiredMonFeatures(monmap)
    const { persistentFeatures: persistent, optionalFeatures: optional } = monmap
    const names = (features: bigint): readonly string[] =>
      withValue ? monFeatureBits(features).map(monFeatureNameWithValue) : monFeatureNames(features)
    const print = (features: bigint): string => `[${names(features).join(',')}]`
    return streamed(
      formatted(
        command,
        () => ({
          all: { supported: names(all.supported), persistent: names(all.persistent) },
          monmap: {
            persistent: names(persistent),
            optional: names(optional),
            required: names(required),
          },
        }),
        () =>
          'all features\n' +
          `\tsupported: ${print(all.supported)}\n` +
          `\tpersistent: ${print(all.persistent)}\n` +
          `on current monmap (epoch ${monmap.epoch})\n` +
          `\tpersistent: ${print(persistent)}\n` +
          `\trequired: ${print(required)}\n`,
      ),
    )
  },
})
