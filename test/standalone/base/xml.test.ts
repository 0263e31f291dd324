import assert from 'node:assert/strict'
import { jsonFixed, JsonSections } from '#base/json.ts'
import { xmlChunks } from '#base/xml.ts'

const NAMES = {
  root: 'all',
  nameItems: (list: string, parent: string): string => `${parent}-${list}`,
}

const formatXml = (...args: Parameters<typeof xmlChunks>): string => [...xmlChunks(...args)].join('')

describe('XML as Ceph prints it', () => {
  it('has an element for each field and for each item of a list, named by the caller', () => {
    const value = { epoch: 5n, up: true, osds: [1, 2], 'ceph version': jsonFixed(0.5, 1) }
    assert.equal(
      formatXml(value, NAMES),
      '<all><epoch>5</epoch><up>true</up><osds><all-osds>1</all-osds><all-osds>2</all-osds></osds>' +
        '<ceph_version>0.5</ceph_version></all>',
    )
  })

  it('leaves out undefined fields, and has one element of the same name for each section', () => {
    const value = new Map([['a', new JsonSections('b', [{}, { c: undefined }])]])
    assert.equal(formatXml(value, NAMES), '<all><a><b></b><b></b></a></all>')
  })

  it('escapes reserved characters, and control characters except tab and newline', () => {
    assert.equal(formatXml(`<&>'"\x01\t\n`, NAMES), '<all>&lt;&amp;&gt;&apos;&quot;&#x01;\t\n</all>')
  })

  it('is indented by one space and ends in an empty line when it is pretty-printed', () => {
    assert.equal(formatXml({ a: { b: 1 } }, NAMES, true), '<all>\n <a>\n  <b>1</b>\n </a>\n</all>\n\n')
  })
})
