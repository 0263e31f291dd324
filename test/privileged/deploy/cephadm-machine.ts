/**
 * A machine on which cephadm deploys monitors, in namespaces of its own, with stand-ins for podman and systemctl. All monitors
 * run on it, each at an address of its own: 10.9.0.1, 10.9.0.2, ….
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const MACHINE = join(import.meta.dirname, 'machine.sh')
const STAND_INS = '/mnt/test/privileged/deploy/cephadm'
const NAMESPACES = ['--mount', '--net', '--pid', '--mount-proc', '--fork', '--kill-child']
/** Names of images, which the stand-in for podman knows. */
export const OURS = 'monclave'
export const REAL = 'ceph'

const BOOTSTRAP = [
  ...['bootstrap', '--mon-id', 'a', '--mon-ip', '10.9.0.1', '--skip-mon-network', '--orphan-initial-daemons'],
  ...['--skip-firewalld', '--skip-pull', '--skip-ssh', '--skip-admin-label', '--skip-dashboard'],
  ...['--skip-monitoring-stack', '--allow-mismatched-release'],
]

/**
 * The manager needs an orchestrator with the name of cephadm's: Ceph has one for tests. It starts faster without others. The
 * shell remains as the first process, which takes care of ended ones.
 */
const PREPARE = `
  mkdir /run/mgr
  cp -r /usr/share/ceph/mgr/{mgr_*.py,orchestrator,test_orchestrator} /run/mgr
  ln -s test_orchestrator /run/mgr/cephadm
  mount --bind /run/mgr /usr/share/ceph/mgr
  echo ready
  cat
  exit`

interface Quorum {
  readonly quorum_names: readonly string[]
}

export class CephadmMachine {
  private readonly process: ChildProcess
  private init = ''
  private fsid = ''
  private conf = ''

  private constructor() {
    this.process = spawn('unshare', [...NAMESPACES, MACHINE, 'bash', '-ec', PREPARE], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
  }

  static async start(): Promise<CephadmMachine> {
    const machine = new CephadmMachine()
    const { pid, stdout } = machine.process
    await once(stdout!, 'data')
    machine.init = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim()
    return machine
  }

  async stop(): Promise<void> {
    this.process.stdin!.end()
    await once(this.process, 'exit')
  }

  ceph(...args: readonly string[]): string {
    return this.run(['ceph', ...args])
  }

  members(): readonly string[] {
    return (JSON.parse(this.ceph('quorum_status')) as Quorum).quorum_names
  }

  bootstrap(image: string): void {
    this.run(['cephadm', '--image', image, ...BOOTSTRAP])
    this.fsid = this.ceph('fsid').trim()
    this.conf = this.ceph('config', 'generate-minimal-conf')
  }

  /** As the manager's module of release 16 deploys a monitor anew, or again with another image. */
  deploy(image: string, name: string, host: number): void {
    const what = ['--fsid', this.fsid, '--name', `mon.${name}`, '--config-json', '-', '--skip-firewalld']
    const files = JSON.stringify(this.files(name, host))
    this.run(['cephadm', '--image', image, 'deploy', ...what], files)
  }

  remove(name: string): void {
    this.ceph('mon', 'rm', name)
    this.run(['cephadm', 'rm-daemon', '--fsid', this.fsid, '--name', `mon.${name}`, '--force'])
  }

  private files(name: string, host: number): { readonly config: string; readonly keyring: string } {
    const config = `${this.conf}\n[mon.${name}]\npublic network = 10.9.0.${host}/32\n`
    return { config, keyring: this.ceph('auth', 'get', 'mon.') }
  }

  private run(command: readonly string[], input = ''): string {
    return execFileSync('nsenter', ['--target', this.init, '--mount', '--net', '--pid', ...command], {
      encoding: 'utf8',
      env: { PATH: `${STAND_INS}:${process.env['PATH']}`, HOME: '/root' },
      input,
      stdio: ['pipe', 'pipe', 'pipe'],
    })
  }
}
