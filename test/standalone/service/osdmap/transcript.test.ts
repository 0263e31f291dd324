import assert from 'node:assert/strict'
import { playTranscript } from '#tools/harness/service/transcript.ts'

describe('the osdmap service', () => {
  const transcripts = [
    ['fresh', 'questions about a new cluster'],
    ['pool', 'pools, their variables, quotas, applications and snapshots'],
    ['pool-create', 'ways to create and remove pools'],
    ['pool-set', 'limits and spellings of pool variables'],
    ['crush', 'the CRUSH map: buckets, rules, classes and weights, and its bytes after each change'],
    ['crush-map', 'whole CRUSH maps, good and bad, and buckets of the older kinds'],
    [
      'swap-bucket',
      'buckets that change places, impossible weights, and what a cluster without OSDs is asked',
    ],
    ['weight-set', 'weight sets, and changes of the CRUSH map while there are some'],
    ['osd', 'OSDs that are made, marked, weighed and removed, and temporary mappings'],
    ['erasure', 'profiles of all erasure code plugins, their rules and pools'],
    ['setting', 'flags, ratios, releases and the blocklist'],
  ] as const
  for (const [name, what] of transcripts)
    it(`replies to commands like a real monitor, byte for byte: ${what}`, () => {
      assert.deepEqual(playTranscript(name), [])
    })
})
