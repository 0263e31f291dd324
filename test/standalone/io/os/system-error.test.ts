import assert from 'node:assert/strict'
import { errnoText } from '#io/os/system-error.ts'

describe('a system error', () => {
  it('has the message of Linux only where its errno means the same', () => {
    const error = (errno: number, message: string) => ({ errno, message })
    const again = error(-35, 'EAGAIN: resource temporarily unavailable, read')
    assert.equal(errnoText(again, 'darwin'), again.message)
    assert.equal(errnoText(error(-35, ''), 'linux'), '(35) Resource deadlock avoided')
    assert.equal(errnoText(error(-11, 'EDEADLK'), 'darwin'), 'EDEADLK')
    assert.equal(errnoText(error(-34, ''), 'darwin'), '(34) Numerical result out of range')
  })
})
