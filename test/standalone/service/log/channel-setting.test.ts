import assert from 'node:assert/strict'
import { Options } from '#ceph/config/options.ts'
import { channelSetting, isLevelWritten } from '#service/log/channel-setting.ts'

const DEFAULTS = Options.of({ cluster: 'ceph', type: 'mon', id: 'a', host: 'h', pid: 1 })
const OPTION = 'mon_cluster_log_file'
const settingOf = (text: string, channel: string): string =>
  channelSetting(DEFAULTS.withAll('file', [[OPTION, text]]).options, OPTION, channel)

describe('channelSetting', () => {
  it('applies a single bare value to every channel', () => {
    assert.equal(settingOf('/var/log/$channel.log', 'audit'), '/var/log/audit.log')
  })

  it('prefers the channel’s own value to the default value, in any order', () => {
    const setting = 'default=/d/$channel cluster=/c, audit='
    assert.deepEqual(
      ['cluster', 'audit', 'cephadm'].map((channel) => settingOf(setting, channel)),
      ['/c', '', '/d/cephadm'],
    )
  })

  it('is empty when no value is set for the channel', () => {
    assert.equal(settingOf('', 'cluster'), '')
    assert.equal(settingOf('audit=/a', 'cluster'), '')
  })
})

describe('isLevelWritten', () => {
  it('accepts levels at least as severe as the setting, with security as the most severe', () => {
    const levels = ['debug', 'info', 'warn', 'error', 'sec'] as const
    const written = (least: string): readonly string[] =>
      levels.filter((level) => isLevelWritten(level, least))
    assert.deepEqual(written('debug'), [...levels])
    assert.deepEqual(written('Warning'), ['warn', 'error', 'sec'])
    assert.deepEqual(written('crit'), ['sec'])
    assert.deepEqual(written('anything'), [...levels])
  })
})
