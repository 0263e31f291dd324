/** The program cephadm of release 16 deploys, removes and upgrades monitors. `make check-cephadm` tests releases 18 and 20. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { until } from '#test/standalone/io/net/loopback.ts'
import { haveNamespaces } from '../namespaces.ts'
import { CephadmMachine, OURS, REAL } from './cephadm-machine.ts'

describe('cephadm', () => {
  let machine: CephadmMachine | undefined

  before(async function () {
    if (spawnSync('cephadm', ['--help']).status !== 0) {
      console.log('      needs cephadm: apt-get install cephadm')
      this.skip()
    }
    if (!haveNamespaces()) this.skip()
    machine = await CephadmMachine.start()
  })
  after(async () => {
    await machine?.stop()
  })

  it('bootstraps a cluster', () => {
    machine!.bootstrap(OURS)
    assert.deepEqual(machine!.members(), ['a'])
  })

  it('deploys two more monitors, which join the quorum', async () => {
    machine!.deploy(OURS, 'b', 2)
    machine!.deploy(OURS, 'c', 3)
    await until(() => machine!.members().length === 3, 'a quorum of three', 20_000)
  })

  it('removes one of them', () => {
    machine!.remove('c')
    assert.deepEqual(machine!.members(), ['a', 'b'])
  })

  for (const image of [REAL, OURS])
    it(`changes the image of the others to ${image}`, async () => {
      for (const [index, name] of ['a', 'b'].entries()) {
        machine!.deploy(image, name, index + 1)
        await until(() => machine!.members().length === 2, `mon.${name} in the quorum`, 60_000)
      }
      // The leader commits the metadata after the election.
      const releases = (): string =>
        Object.keys(
          JSON.parse(machine!.ceph('mon', 'count-metadata', 'monclave_newest_release')) as object,
        ).join()
      await until(() => releases() === (image === OURS ? 'umbrella' : 'unknown'), 'the new metadata', 20_000)
    })
})
