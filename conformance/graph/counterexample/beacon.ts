/** Replays the counterexamples of spec/MonBeacon.tla, all of which are about an MDS. */
import { beaconSpecText } from '../beacon/graph.ts'
import { beaconCode } from '../beacon/world.ts'
import { constantsOf } from './file.ts'
import { type Adapter, replayStates } from './replay.ts'

export const BEACON: Adapter = {
  specText: beaconSpecText,
  replay: (counterexample, model) => {
    const { initial, successors, textOf } = beaconCode({
      kind: 'mds',
      downGrace: Number(constantsOf(model)['DownGrace']),
    })
    replayStates({ initial, moves: successors, text: textOf }, counterexample)
  },
}
