import assert from 'node:assert/strict'
import { gatewayProblem } from '#toolkit/launch/gateway/gateway-options.ts'

describe('the names of a gateway', () => {
  it('are refused if a bucket’s host name would mean another bucket', () => {
    for (const [bucket, hostname] of [
      ['ceph'],
      ['data.ceph'],
      ['s3', 's3.example'],
      ['a.b', 'b.localhost'],
    ]) {
      const problem = gatewayProblem({ buckets: ['data', bucket!], hostname })
      assert.equal(
        problem?.startsWith(`the bucket ${bucket!} needs another name`) ?? false,
        hostname !== 's3.example',
        bucket,
      )
    }
    assert.equal(gatewayProblem({ buckets: ['ceph-data', 'myceph', 'ceph.data', 'localhost'] }), undefined)
  })

  it('are refused if the gateway would take its own host name for a bucket’s', () => {
    assert.match(gatewayProblem({ hostname: 's3.localhost' }) ?? '', /take s3\.localhost for the bucket s3/)
    for (const hostname of ['localhost', 'a.localhost', 'host.docker.internal', '10.0.0.1'])
      assert.equal(gatewayProblem({ hostname }), undefined)
  })
})
