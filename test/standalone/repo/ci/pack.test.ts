/** The address of the project in the package's package.json. */
import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

interface Fields {
  readonly repository: { readonly type: string; readonly url: string }
  readonly homepage: string
  readonly bugs: { readonly url: string }
}

describe('the package’s address', () => {
  let addressFields: (address: string) => Fields | undefined
  before(async () => {
    // A script has no types.
    const script = (await import(pathToFileURL(resolve('tools/package/pack.mjs')).href)) as {
      readonly addressFields: typeof addressFields
    }
    addressFields = script.addressFields
  })

  it('is that of the git remote, without names and passwords', () => {
    for (const address of [
      'https://git.example/ceph/monclave.git',
      'https://git.example/ceph/monclave/',
      'https://builder:secret@git.example/ceph/monclave',
      'git@git.example:ceph/monclave.git',
      'ssh://git@git.example:2222/ceph/monclave.git',
    ])
      assert.deepEqual(addressFields(address), {
        repository: { type: 'git', url: 'git+https://git.example/ceph/monclave.git' },
        homepage: 'https://git.example/ceph/monclave#readme',
        bugs: { url: 'https://git.example/ceph/monclave/issues' },
      })
    assert.equal(addressFields('https://git.example:8443/a')?.homepage, 'https://git.example:8443/a#readme')
  })

  it('is left out when others cannot use it', () => {
    const addresses = [
      '',
      '/srv/git/monclave',
      '../monclave.git',
      'file:///srv/git/monclave.git',
      'https://localhost/ceph/monclave.git',
      'https://git.localhost/ceph/monclave.git',
      'https://127.0.0.1:3000/ceph/monclave.git',
      'https://[::1]/ceph/monclave.git',
      'https://192.0.2.7/ceph/monclave.git',
      'https://gitserver/ceph/monclave.git',
      'git@gitserver:ceph/monclave.git',
      'git@git.local:monclave.git',
      'https://git.example/',
    ]
    assert.deepEqual(
      addresses.filter((address) => addressFields(address) !== undefined),
      [],
    )
  })
})

describe('a page in the package', () => {
  it('links to the repository, or not at all, where a file is not packed', async () => {
    // A script has no types.
    const { withLivingLinks } = (await import(pathToFileURL(resolve('tools/package/pack.mjs')).href)) as {
      readonly withLivingLinks: (
        text: string,
        path: string,
        isPacked: (file: string) => boolean,
        repository?: string,
      ) => string
    }
    const page = '[a](a.md#x) [b](../src/b.ts) ![c](c.png) [d](#d) [e](https://e.org/)'
    const packed = (repository?: string): string =>
      withLivingLinks(page, 'manual/page.md', (file) => file === 'manual/a.md', repository)
    assert.equal(packed(), '[a](a.md#x) b  [d](#d) [e](https://e.org/)')
    assert.equal(
      packed('https://r.org/m'),
      '[a](a.md#x) [b](https://r.org/m/blob/HEAD/src/b.ts) ![c](https://r.org/m/raw/HEAD/manual/c.png) [d](#d) [e](https://e.org/)',
    )
  })
})
