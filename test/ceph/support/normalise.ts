/** Removes from the replies of two clusters what always differs between them, so that the rest can be compared. */

const REPLACED: readonly (readonly [RegExp, string])[] = [
  // The fsid and keys are random. The UUIDs that the tests give begin with zeros.
  [/\b(?!00000000-)[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/g, 'UUID'],
  [/AQ[A-Za-z0-9+/]{36,38}==?/g, 'KEY'],
  // The clusters get a command at different times.
  [/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?([+-]\d{4}|Z)?/g, 'TIME'],
  // They share a machine, so their ports differ. A client's nonce is random.
  [/127\.0\.0\.1:\d+(\/\d+)?/g, 'ADDR'],
  // Times and ages again, and nonces. The number of elections depends on how fast the monitors start.
  [/"(osd_(?:in|up)_since)":\s*\d{6,}/g, '"$1":0'],
  [/"(election_epoch|quorum_age|nonce)":\s*\d+/g, '"$1":0'],
  [/<(osd_(?:in|up)_since|election_epoch|quorum_age|nonce)>\d+</g, '<$1>0<'],
  [/\((since|age) \d[\w.-]*\)/g, '($1 AGE)'],
  // Global ids depend on the number of logins. A client names itself `client.?` until it has connected for the second time.
  [/((?:client|mon)\.)(?:\d{4,}|\?)/g, '$1ID'],
  // The checksum covers times.
  [/^report \d+$/g, 'report CHECKSUM'],
  // A duration.
  [/^(compacted \w+ in) [\d.e-]+ /g, '$1 SOME '],
  [/(?:; )?this needs a later release than \w+: see '[^']*'/g, ''],
  // The last command of our table does not exist in Ceph.
  [/,"cmd\d+":\{"sig":\["mon","set-min-release",.*\}(?=\}\s*$)/g, ''],
]

/** `directory` is the cluster's, which its replies may name. */
export const normalised = (text: string, directory: string): string =>
  REPLACED.reduce(
    (known, [pattern, name]) => known.replaceAll(pattern, name),
    text.replaceAll(directory, 'FOLDER'),
  )

const shapeOfValue = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.length === 0 ? [] : [shapeOfValue(value[0])]
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, shapeOfValue(field)]))
  return typeof value
}

/** Names and types of fields; of a list, those of its first element. */
export const shapeOf = (json: string): string => JSON.stringify(shapeOfValue(JSON.parse(json)))
