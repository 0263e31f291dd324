/** The S3 users on the command line of `monclave run`. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { type GatewayArguments, gatewayOf } from '#toolkit/cli/cluster/gateway-arguments.ts'

const parse = (args: GatewayArguments) => gatewayOf(args, '/nonexistent')

describe('the S3 users of `monclave run`', () => {
  it('have a tenant, a display name and capabilities, and may be called test if the main user is not', () => {
    const result = parse({
      rgwMainUser: 'admin',
      rgwUser: ['test:A:s:1', 'acme$test:B:s'],
      rgwDisplayName: ['admin:Admin: the first'],
      rgwCaps: ['acme$test:users=read, write', 'acme$test:usage=*'],
    })
    assert.ok(E.isRight(result))
    assert.deepEqual(JSON.parse(JSON.stringify(result.right)), {
      mainUser: { name: 'admin', displayName: 'Admin: the first', caps: '' },
      users: [
        { name: 'test', caps: '', accessKey: 'A', secretKey: 's:1' },
        { tenant: 'acme', name: 'test', caps: 'users=read, write;usage=*', accessKey: 'B', secretKey: 's' },
      ],
    })
  })

  const REFUSED: readonly (readonly [GatewayArguments, RegExp])[] = [
    [{ rgwUser: ['test:A:s'] }, /used twice; .* --rgw-main-user/],
    [{ rgwCaps: ['bob:users=*'] }, /NAME is test; --rgw-user adds a user/],
    [{ rgwCaps: ['test:users'] }, /capability 'users' .* TYPE=read/],
    [{ rgwMainUser: 'a-b$c' }, /tenant 'a-b'/],
    [{ rgwDisplayName: ['test:'] }, /display name .* is empty/],
  ]
  for (const [args, message] of REFUSED)
    it(`are refused with ${JSON.stringify(args)}`, () => {
      const result = parse(args)
      assert.ok(E.isLeft(result))
      assert.match(result.left, message)
    })
})
