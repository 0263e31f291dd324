/**
 * Creates the npm package in .cache/. Its package.json says where the project is, if the address of this checkout's remote
 * `origin` is one that others can use.
 */
import { execFileSync } from 'node:child_process'
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { isIP } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { URL } from 'node:url'

const CACHE = resolve('.cache')
/** Top-level names that mean another machine in each network, and names without a dot. */
const PRIVATE_HOST = /(^|\.)(localhost|localdomain|local|internal|intranet|lan|home|corp|home\.arpa)$|^[^.]+$/

/**
 * The fields of package.json for the project at a git address; undefined when others cannot use the address. Names and
 * passwords in it are left out.
 */
export const addressFields = (address) => {
  const short = /^[\w.-]+@([\w.-]+):(?!\/)(.+)$/.exec(address)
  const text = short === null ? address : `ssh://${short[1]}/${short[2]}`
  if (!URL.canParse(text)) return undefined
  const { protocol, hostname, host, pathname } = new URL(text)
  const isPublic = !PRIVATE_HOST.test(hostname) && isIP(hostname.replace(/^\[|\]$/g, '')) === 0
  if (!/^(https|ssh):$/.test(protocol) || !isPublic || pathname.length < 2) return undefined
  // The port of ssh is not that of the web pages.
  const page = `https://${protocol === 'ssh:' ? hostname : host}${pathname.replace(/\/$/, '').replace(/\.git$/, '')}`
  return {
    repository: { type: 'git', url: `git+${page}.git` },
    homepage: `${page}#readme`,
    bugs: { url: `${page}/issues` },
  }
}

/**
 * The page at `path`, without links to files that `isPacked` denies: they lead to `repository` if there is one, and otherwise become text.
 */
export const withLivingLinks = (text, path, isPacked, repository) =>
  text.replace(
    /(!?)\[([^\]]*)\]\((?![a-z]+:|#)([^)#\s]+)(#[^)\s]*)?\)/g,
    (link, image, label, target, anchor = '') => {
      const file = join(dirname(path), target)
      if (isPacked(file)) return link
      if (repository === undefined) return image === '' ? label : ''
      return `${image}[${label}](${repository}/${image === '' ? 'blob' : 'raw'}/HEAD/${file}${anchor})`
    },
  )

const git = (...args) => {
  try {
    return execFileSync('git', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim()
  } catch {
    return ''
  }
}

/** Empty when there is none; a directory inside another project's checkout does not have the address of that project. */
const origin = () => {
  const top = git('rev-parse', '--show-toplevel')
  return top !== '' && realpathSync(top) === realpathSync('.') ? git('remote', 'get-url', 'origin') : ''
}

const npmPack = (directory, ...args) => {
  const all = ['pack', '--json', '--ignore-scripts', ...args]
  const [packed] = JSON.parse(
    execFileSync('npm', all, { cwd: directory, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }),
  )
  return packed
}

/** Copies the files of the package into `directory`, which may be the current one, without dead links in its pages. */
export const copyPackedFiles = (directory) => {
  const paths = npmPack('.', '--dry-run').files.map(({ path }) => path)
  const isPacked = (file) => paths.some((path) => `${path}/`.startsWith(file.replace(/\/?$/, '/')))
  const repository = addressFields(origin())?.homepage.replace(/#.*/, '')
  for (const path of paths) {
    const target = resolve(directory, path)
    mkdirSync(dirname(target), { recursive: true })
    if (path.endsWith('.md'))
      writeFileSync(target, withLivingLinks(readFileSync(path, 'utf8'), path, isPacked, repository))
    else if (target !== resolve(path)) copyFileSync(path, target)
  }
}

const pack = () => {
  execFileSync(process.execPath, ['tools/build/prepare.mjs'], { stdio: 'inherit' })
  const fields = addressFields(origin())
  // A copy, so that this checkout's package.json stays as it is.
  const copy = mkdtempSync(join(tmpdir(), 'monclave-package-'))
  try {
    copyPackedFiles(copy)
    const source = JSON.parse(readFileSync('package.json', 'utf8'))
    // What serves to build the package has no use in it, and npm warns of scripts.
    const {
      name,
      version,
      description,
      imports: _sources,
      scripts: _scripts,
      devDependencies: _compilers,
      prettier: _style,
      ...rest
    } = source
    const text = JSON.stringify({ name, version, description, ...fields, ...rest }, undefined, 2)
    writeFileSync(join(copy, 'package.json'), `${text}\n`)
    mkdirSync(CACHE, { recursive: true })
    const { filename } = npmPack(copy, '--pack-destination', CACHE)
    const unknown = 'without repository, homepage and bugs: the git remote `origin` has no public address\n'
    process.stdout.write(
      `${fields === undefined ? unknown : ''}To use it in another project: npm install ${join(CACHE, filename)}\n`,
    )
  } finally {
    rmSync(copy, { recursive: true, force: true })
  }
}

if (process.argv[1] === import.meta.filename) pack()
