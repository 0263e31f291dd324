/** Newer releases of cephadm deploy monitors. The cephadm programs are those that tools/ci/ceph-root has fetched. */
import assert from 'node:assert/strict'
import { existsSync, realpathSync } from 'node:fs'
import { resolve } from 'node:path'
import { CephadmMachine, OURS } from '../interop/cephadm-machine.ts'
import { until } from '../unit/net/loopback.ts'

for (const suite of ['trixie', 'forky'])
  describe(`cephadm of Debian ${suite}`, () => {
    const program = resolve(`.cache/ceph-root/${suite}/usr/sbin/cephadm`)

    // Its first line names the Python of its suite. The machine has this checkout at /mnt.
    const path = existsSync(program) ? realpathSync(program) : program
    const cephadm = ['/usr/bin/python3', path.replace(resolve('.'), '/mnt')]

    it('bootstraps a cluster, adds a monitor and removes it', async function () {
      if (!existsSync(program)) {
        console.log(`      needs ${program}: remove the directory of this suite, and run tools/ci/ceph-root again`)
        this.skip()
      }
      const machine = await CephadmMachine.start(cephadm)
      try {
        machine.bootstrap(OURS)
        machine.orchDeploy(OURS, 'b', 2)
        await until(() => machine.members().length === 2, 'a quorum of two', 20_000)
        machine.remove('b')
        assert.deepEqual(machine.members(), ['a'])
      } finally {
        await machine.stop()
      }
    })

    if (suite !== 'forky') return
    // As its upgrade to release 20 does it. Source: ceph src/pybind/mgr/cephadm/upgrade.py _rotate_mgr_mon_auth_keys.
    it('gives the monitors a new key and redeploys them without losing the quorum', async function () {
      if (!existsSync(program)) this.skip()
      const machine = await CephadmMachine.start(cephadm)
      const names = ['a', 'b', 'c']
      try {
        machine.bootstrap(OURS)
        for (const [index, name] of names.entries()) if (index > 0) machine.orchDeploy(OURS, name, index + 1)
        await until(() => machine.members().length === 3, 'a quorum of three', 20_000)
        machine.ceph('mon', 'set-min-release', 'tentacle', '--yes-i-really-mean-it')
        machine.ceph('mon', 'set', 'auth_allowed_ciphers', 'aes,aes256k')
        const old = machine.ceph('auth', 'get', 'mon.')
        machine.ceph('auth', 'rotate', 'mon.', '--key-type=aes256k')
        assert.notEqual(machine.ceph('auth', 'get', 'mon.'), old)
        for (const [index, name] of names.entries()) {
          assert.deepEqual(machine.members(), names)
          machine.orchDeploy(OURS, name, index + 1)
          await until(() => machine.members().length === 3, `mon.${name} is back`, 20_000)
        }
      } finally {
        await machine.stop()
      }
    })
  })
