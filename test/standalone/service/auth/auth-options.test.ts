import assert from 'node:assert/strict'
import { AUTH_METHOD } from '#ceph/auth/contract.ts'
import { authOptions } from '#service/auth/auth-options.ts'
import { testOptions } from '#tools/harness/service/context.ts'

describe('the methods of authentication', () => {
  const methods = (settings: Record<string, string>): readonly (readonly number[])[] => {
    const { clusterMethods, serviceMethods, clientMethods } = authOptions(testOptions(settings), undefined)
    return [clusterMethods, serviceMethods, clientMethods]
  }

  it('are those of each kind of peer, unless auth_supported names them for all', () => {
    const [none, cephx] = [[AUTH_METHOD.none], [AUTH_METHOD.cephx]]
    assert.deepEqual(methods({ auth_cluster_required: 'none', auth_service_required: 'cephx' }).slice(0, 2), [
      none,
      cephx,
    ])
    assert.deepEqual(methods({ auth_supported: 'none', auth_service_required: 'cephx' }), [none, none, none])
  })
})
