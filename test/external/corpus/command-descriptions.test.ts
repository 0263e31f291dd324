import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { decodeMessage } from '#ceph/message/message.ts'
import { RECORDED_SHA256 } from '#test/standalone/service/recorded-descriptions.ts'
import { recordedMessages, wireDirectory } from '#tools/harness/recorded-messages.ts'

describe('command descriptions', () => {
  it('equal the recorded replies', function () {
    const directory = wireDirectory()
    if (directory === undefined) this.skip()
    const replies = recordedMessages(directory).flatMap(({ raw }) => {
      const message = decodeMessage(raw)
      if (E.isLeft(message) || message.right._tag !== 'MMonCommandAck') return []
      return message.right.cmd[0]?.includes('get_command_descriptions') ? [message.right.data] : []
    })
    assert.ok(replies.length > 0)
    for (const data of replies) assert.equal(createHash('sha256').update(data).digest('hex'), RECORDED_SHA256)
  })
})
