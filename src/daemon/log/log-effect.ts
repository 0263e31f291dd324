/** Writes a line of the core to the monitor's own log. */
import { type MonitorEffect, printLogText } from '#monitor/core/effect.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Logger } from './logger.ts'

export const writeLogEffect = (
  logger: Logger,
  { config, rank, phase }: MonitorState,
  { subsystem, level, text }: Extract<MonitorEffect, { _tag: 'Log' }>,
): void => {
  if (!logger.shouldGather(subsystem, level)) return
  const prefix = subsystem === 'monc' ? '' : `mon.${config.name}@${rank}(${phase}) `
  logger.log(subsystem, level, `${prefix}${printLogText(text)}`)
}
