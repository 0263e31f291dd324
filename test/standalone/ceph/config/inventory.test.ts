/**
 * Each option that Ceph's monitor reads has an effect here, or is in the list of those without one. The first list was made from
 * the source of 16.2.7, 18.2.7 and 20.2.4: src/mon, src/ceph/auth, src/msg, src/log, src/global, and what they use of src/common and
 * src/kv.
 */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { OPTIONS } from '#ceph/config/option.ts'
import ignored from '#ceph/config/without-effect.json' with { type: 'json' }
import read from '#test/fixture/config/read-by-ceph-mon.json' with { type: 'json' }

// These have tables of options and do not read their values, or names of functions that begin like options, or are for clients or OSDs only.
const TABLES =
  /^(?:ceph\/config|io\/rocksdb\/rocksdb-library|toolkit\/(?:report|library|backup\/vault|client\/(?:mon-target|link-options)|launch\/(?:setting\/setting-conflict|daemon\/osd-faults)))\b/
/** So many letters of a name must be in a text with variables: `ms_bind_${version}`. */
const LETTERS_MIN = 7

const sources = readdirSync('src', { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ts') && !TABLES.test(path))
  .map((path) => readFileSync(join('src', path), 'utf8'))
  .join('\n')

const named = new Set([...sources.matchAll(/'([a-z][a-z0-9_]+)'/g)].map(([, name]) => name))
const patterns = [...sources.matchAll(/`((?:[a-z0-9_]|\$\{\w+\})+)`/g)]
  .map(([, text = '']) => text)
  .filter((text) => text.includes('$') && text.replaceAll(/\$\{\w+\}/g, '').length >= LETTERS_MIN)
  .map((text) => new RegExp(`^${text.replaceAll(/\$\{\w+\}/g, '[a-z0-9_]+')}$`))

/** A value may name another option: `$run_dir/$cluster-$name.asok`. */
const values = [...OPTIONS.values()].map((option) => option.daemonDefault ?? option.default ?? '').join('\n')

const hasEffect = (name: string): boolean =>
  named.has(name) ||
  values.includes(`$${name}/`) ||
  name.startsWith('debug_') ||
  patterns.some((pattern) => pattern.test(name))

describe('the options that Ceph’s monitor reads', () => {
  it('have an effect, or are listed in src/ceph/config/without-effect.json', () => {
    assert.deepEqual(
      ignored,
      read.filter((name) => !hasEffect(name)),
    )
  })

  it('are described as ignored in their help if they have no effect', () => {
    for (const name of ignored) assert.match(OPTIONS.get(name)?.desc ?? '', /^Monclave's monitors ignore/)
  })
})
