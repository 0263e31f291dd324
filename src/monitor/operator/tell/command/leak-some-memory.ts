/** `leak_some_memory`: a test for leak detectors. Unused memory is garbage-collected here, so nothing leaks. */
import { done } from '#service/command/reply.ts'
import { tellCommand } from '../tell-command.ts'

export const leakSomeMemory = tellCommand({
  signature: 'leak_some_memory',
  help: '',
  run: () => done(),
})
