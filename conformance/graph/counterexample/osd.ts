/** Replays the counterexamples of spec/MonOsd.tla on the leader's handlers. */
import { osdCode } from '../osd/world.ts'
import { specStateText } from '../plain.ts'
import { constantsOf } from './file.ts'
import { type Adapter, replayStates } from './replay.ts'

const namesIn = (set = ''): readonly string[] => set.match(/\w+/g) ?? []

export const OSD: Adapter = {
  specText: specStateText,
  replay: (counterexample, model) => {
    const { Asks, Faults, MaxFaults } = constantsOf(model)
    const code = osdCode({ Asks: namesIn(Asks), Faults: namesIn(Faults), MaxFaults: Number(MaxFaults) })
    replayStates({ ...code, moves: code.successors, text: code.textOf }, counterexample)
  },
}
