/** Replays the counterexamples of spec/MonNvmeof.tla on the handlers of NVMe-oF gateways. */
import { NVMEOF_MODELS } from '../nvmeof/graph.ts'
import { nvmeofSpecText } from '../nvmeof/text.ts'
import { hasOneWriter, initialNvmeofWorld, nvmeofSuccessors, nvmeofText } from '../nvmeof/world.ts'
import { constantsOf } from './file.ts'
import { type Adapter, replayStates } from './replay.ts'

export const NVMEOF: Adapter = {
  specText: nvmeofSpecText,
  replay: (counterexample, model) => {
    const size = Number(constantsOf(model)['Size'])
    const initial = initialNvmeofWorld({ ...NVMEOF_MODELS.PAIR, size, maxFaults: Infinity })
    replayStates({ initial, moves: nvmeofSuccessors, text: nvmeofText, holds: hasOneWriter }, counterexample)
  },
}
