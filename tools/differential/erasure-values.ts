/** Erasure code profiles around the rules of each plugin. */
import type { Dice } from './values.ts'

/** By plugin and parameter; a blank in the list leaves the parameter out. */
const PLUGINS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  jerasure: {
    technique: '|reed_sol_van|reed_sol_r6_op|cauchy_orig|cauchy_good|liberation|blaum_roth|liber8tion|x',
    k: '|1|2|2|3|4|7|8|9|x',
    m: '|1|2|2|2|3',
    w: '||||2|6|7|8|9|16|32',
    packetsize: '||||8|6|2048',
    'jerasure-per-chunk-alignment': '||||true|x',
    mapping: '||||||DD__|_DD',
  },
  isa: {
    technique: '||reed_sol_van|cauchy|x',
    k: '|1|2|2|4|21|22|32|33|x',
    m: '|0|1|2|2|4|5|32|33',
  },
  clay: {
    k: '|1|2|3|4|x',
    m: '|1|2|2|3',
    d: '|||2|3|4|5|6',
    scalar_mds: '|||jerasure|isa|shec|x',
    technique: '||||reed_sol_van|cauchy|cauchy_good|single|x',
  },
  shec: {
    technique: '|||single|multiple|x',
    k: '|0|2|4|4|6|12|13',
    m: '|1|2|2|3|5|9',
    c: '|0|1|1|2|4',
    w: '|||8|9|32',
  },
  lrc: {
    k: '|2|2|3|4|4|x',
    m: '|1|2|2|2|4',
    l: '|0|2|2|3|3|4',
    'crush-locality': '|||datacenter|x',
    mapping: '|||||DD_',
  },
}

export const ruledProfile = ({ pick }: Dice): readonly string[] => {
  const [plugin, parameters] = pick(Object.entries(PLUGINS))
  return [
    `plugin=${plugin}`,
    ...Object.entries(parameters).flatMap(([name, values]) => {
      const value = pick(values.split('|'))
      return value === '' ? [] : `${name}=${value}`
    }),
  ]
}
