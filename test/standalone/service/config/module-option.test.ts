import assert from 'node:assert/strict'
import type { ModuleOption } from '#ceph/map/mgr-map/module-info.ts'
import { optionJson } from '#service/config/command/help.ts'
import { findOption } from '#service/config/known-option.ts'
import type { Context } from '#service/contract.ts'
import { moduleOption } from '#tools/light/manager-message.ts'

const INT = 1

const described = (changes: Partial<ModuleOption>): Readonly<Record<string, unknown>> => {
  const option = moduleOption('pause', { type: INT, desc: 'how long', ...changes })
  const module = { name: 'm', canRun: true, errorString: '', options: new Map([['pause', option]]) }
  const context = { services: { mgr: { map: { availableModules: [module] } } } } as unknown as Context
  const found = findOption(context, 'mgr/m/pause')
  assert.ok(found)
  return optionJson(found)
}

describe('an option of a manager’s module', () => {
  it('has the description, default and limits that the module gives', () => {
    const { desc, default: value, min, max } = described({ defaultValue: '5', min: '1K', max: '2K' })
    assert.deepEqual([desc, value, min, max], ['how long', 5n, 1000n, 2000n])
  })

  it('has default 0 and no limits when the module gives values of the wrong type', () => {
    const { default: value, min, max } = described({ defaultValue: 'soon', min: 'a', max: '7' })
    assert.deepEqual([value, min, max], [0n, '', ''])
  })
})
