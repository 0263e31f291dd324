import assert from 'node:assert/strict'
import { adviceFor } from '#toolkit/backup/deployment.ts'

const CONTAINER = { CONTAINER_IMAGE: 'ceph', NODE_NAME: 'host' }
const POD = { ...CONTAINER, KUBERNETES_SERVICE_HOST: '192.0.2.1' }

describe('the advice of recover and restore', () => {
  for (const [where, env, hasSystemd, command, page] of [
    ['under systemd', {}, true, /systemctl stop ceph-mon@a$/, 'operating'],
    ['without systemd', {}, false, /^$/, 'operating'],
    ["in cephadm's shell", CONTAINER, false, /cephadm unit --fsid FSID --name mon\.a stop/, 'cephadm'],
    [
      "in Rook's pod",
      { ...POD, ROOK_CEPH_MON_HOST: '192.0.2.2' },
      false,
      /maintenance start rook-ceph-mon-a/,
      'rook',
    ],
    ['in another pod', POD, false, /in another pod/, 'operating'],
  ] as const)
    it(`fits ${where}`, () => {
      const advice = adviceFor('a', env, hasSystemd)
      assert.match(advice.howToStop, command)
      assert.equal(advice.page, `docs/${page}.md`)
    })
})
