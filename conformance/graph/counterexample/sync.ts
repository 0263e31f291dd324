/** Replays the counterexamples of spec/MonSync.tla on the production provider and requester. */
import { specStateText } from '../plain.ts'
import { syncCode } from '../sync/text.ts'
import { constantsOf } from './file.ts'
import { type Adapter, replayStates } from './replay.ts'

export const SYNC: Adapter = {
  specText: specStateText,
  replay: (counterexample, model) => {
    const constants = constantsOf(model)
    const [number, flag] = [
      (name: string) => Number(constants[name]),
      (name: string) => constants[name] === 'TRUE',
    ]
    const { initial, successors, textOf } = syncCode({
      KeyCount: number('KeyCount'),
      MaxVersion: number('MaxVersion'),
      Erases: flag('Erases'),
      ChunkSize: number('ChunkSize'),
      InSteps: flag('InSteps'),
      Faults: constants['Faults']?.match(/\w+/g) ?? [],
      MaxFaults: number('MaxFaults'),
    })
    replayStates({ initial, moves: successors, text: textOf }, counterexample)
  },
}
