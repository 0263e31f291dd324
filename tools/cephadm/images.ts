/** Builds both Dockerfiles of docs/deploy, unchanged, on stand-ins for their base images. No image is pulled. */
import { copyFileSync, cpSync, globSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expectDefined } from '#base/assert.ts'
import { IMAGE_STORE, podman, run, ULIMITS, useStorage } from './podman.ts'

const HERE = join(import.meta.dirname, 'image')
const CEPH_PACKAGES =
  'ceph-mon,ceph-mgr,ceph-osd,ceph-volume,ceph-common,cephadm,ceph-mgr-cephadm,python3-routes,python3-rados,procps,udev'
const HOST_PACKAGES = 'systemd,dbus,podman,crun,catatonit,openssh-server,iproute2'

export const RELEASES = {
  // The hosts are built on the same root.
  18: { suite: 'trixie', packages: `${CEPH_PACKAGES},${HOST_PACKAGES}`, tag: 'v18.2.7' },
  20: { suite: 'forky', packages: CEPH_PACKAGES, tag: 'v20.2.4' },
} as const
export type Release = keyof typeof RELEASES
export type Monitor = 'ceph' | 'monclave'

export const REGISTRY = 'localhost'
export const imageOf = (monitor: Monitor, release: Release): string =>
  `${REGISTRY}/${monitor === 'ceph' ? 'ceph' : 'ceph-monclave'}:${RELEASES[release].tag}`

const exists = async (image: string): Promise<boolean> => (await podman('images', '--quiet', image)) !== ''

/** Podman's default format drops HEALTHCHECK. */
const build = async (
  tag: string,
  file: string,
  context: string,
  ...variables: readonly string[]
): Promise<void> => {
  console.log(`building ${tag}`)
  await podman(
    ...['build', '--quiet', '--layers', '--format=docker', '--pull=never', '--network=host'],
    ...ULIMITS.map((limit) => `--ulimit=${limit}`),
    ...variables.map((variable) => `--build-arg=${variable}`),
    ...['--tag', tag, '--file', file, context],
  )
}

const debianRoot = async (image: string, suite: string, packages: string): Promise<void> => {
  if (await exists(image)) return
  console.log(`building ${image} from Debian's packages, once`)
  await run(join(HERE, 'debian-root'), [image, suite, packages])
}

const buildNode = async (): Promise<void> => {
  const [, image = '', version = ''] = expectDefined(
    /^FROM (node:([\d.]+)\S+)/m.exec(readFileSync('docs/deploy/Dockerfile', 'utf8')) ?? undefined,
    "the Dockerfile's image of Node.js",
  )
  if (await exists(image)) return
  const context = mkdtempSync(join(tmpdir(), 'node-'))
  const npm = realpathSync(String(await run('sh', ['-c', 'command -v npm'])).trim())
  copyFileSync(String(await run('tools/ci/fetch-node', [version])).trim(), join(context, 'node'))
  const [libatomic] = globSync('/usr/lib/*/libatomic.so.1')
  copyFileSync(expectDefined(libatomic, 'libatomic'), join(context, 'libatomic.so.1'))
  cpSync(dirname(dirname(npm)), join(context, 'npm'), { recursive: true })
  copyFileSync(
    process.env['NODE_EXTRA_CA_CERTS'] ?? '/etc/ssl/certs/ca-certificates.crt',
    join(context, 'ca.crt'),
  )
  await build(image, join(HERE, 'node.Containerfile'), context)
  rmSync(context, { recursive: true })
}

const buildMonclave = async (): Promise<void> => {
  await debianRoot('debian:13-slim', 'trixie', 'passwd')
  await buildNode()
  await build('monclave', 'docs/deploy/Dockerfile', '.')
}

const buildCeph = async (releases: readonly Release[]): Promise<void> => {
  for (const release of releases) {
    const { suite, packages } = RELEASES[release]
    await debianRoot(suite, suite, packages)
    await build(imageOf('ceph', release), join(HERE, 'ceph.Containerfile'), HERE, `ROOT=${suite}`)
  }
  await build('host', join(HERE, 'host.Containerfile'), HERE, `CEPH=${imageOf('ceph', 18)}`)
}

export const buildImages = async (releases: readonly Release[]): Promise<void> => {
  useStorage(IMAGE_STORE)
  // Each change of the source leaves an image without a tag.
  await podman('image', 'prune', '--force', '--filter=until=24h')
  await Promise.all([buildMonclave(), buildCeph(releases)])
  for (const release of releases)
    await build(
      imageOf('monclave', release),
      'docs/deploy/Dockerfile.ceph',
      HERE,
      `CEPH=${imageOf('ceph', release)}`,
    )
}
