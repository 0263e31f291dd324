import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { ERRNO } from '#ceph/errno.ts'
import { readOsdParams } from '#service/osdmap/osd/osd-params.ts'

const KEY = 'AQBDgAxkAAAAABAAu2XZlqkBhmtSRAlRzOTAgQ=='
const JSON_TEXT = `{"cephx_secret": "${KEY}", "crush_device_class": "ssd"}`
const PARAMS = { cephx_secret: KEY, crush_device_class: 'ssd' }

const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le')

const problemOf = (input: Buffer | string): string => {
  const params = readOsdParams(Buffer.from(input))
  assert.ok(E.isLeft(params), `accepted ${JSON.stringify(params)}`)
  assert.equal(params.left.code, -ERRNO.EINVAL)
  return params.left.text.replace('unrecognized or malformed JSON input', '')
}

describe('the input of osd new', () => {
  it('is JSON, also as editors and Windows save it', () => {
    const texts = [
      JSON_TEXT,
      `${JSON_TEXT.replace('}', ',}')}\n`,
      `\ufeff${JSON_TEXT}`,
      JSON_TEXT.replaceAll(' ', '\r\n'),
    ]
    const files = [
      ...texts.map((text) => Buffer.from(text)),
      utf16(JSON_TEXT),
      Buffer.from(utf16(JSON_TEXT)).swap16(),
    ]
    for (const file of files) assert.deepEqual(readOsdParams(file), E.right(PARAMS), file.toString())
  })

  it('may be key=value pairs', () => {
    const words = `cephx_secret=${KEY}\r\ncrush_device_class=ssd\r\n`
    assert.deepEqual(readOsdParams(Buffer.from(words)), E.right(PARAMS))
  })

  it('may be missing, or name no key on purpose', () => {
    assert.deepEqual(readOsdParams(Buffer.alloc(0)), E.right({}))
    assert.deepEqual(readOsdParams(Buffer.from('{}')), E.right({}))
    const deviceClass = '{"crush_device_class":"hdd"}'
    assert.deepEqual(readOsdParams(Buffer.from(deviceClass)), E.right({ crush_device_class: 'hdd' }))
  })

  it('is refused with the position of the JSON syntax error', () => {
    assert.equal(problemOf(JSON_TEXT.slice(0, -1)), ": ',' or '}' is expected in line 1 at position 89")
    assert.equal(problemOf(`{\n"cephx_secret": ${KEY}}`), ': a value is expected in line 2 at position 17')
  })

  it('is refused when it would create an OSD without a key by mistake', () => {
    const known = 'is not one of cephx_secret, cephx_lockbox_secret, dmcrypt_key, crush_device_class'
    assert.equal(problemOf(JSON_TEXT.replace('secret', 'secrets')), `: 'cephx_secrets' ${known}`)
    assert.equal(problemOf(`[osd.0]\n\tkey = ${KEY}\n`), ': a value is expected in line 1 at position 2')
    assert.equal(problemOf(`key = ${KEY}\n`), `: 'key' ${known}`)
    assert.equal(problemOf(KEY), `: a parameter name ${known}`)
    assert.equal(problemOf(Buffer.from([1, 0, 255, 0])), `: a parameter name ${known}`)
    assert.equal(problemOf('\n'), ': it is blank')
    assert.equal(problemOf(`["${KEY}"]`), '')
    assert.equal(problemOf('{"cephx_secret": 5}'), '')
  })
})
