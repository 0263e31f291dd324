/** The output formats of command replies. Source: ceph src/common/Formatter.cc Formatter::create. */
const STRUCTURED_FORMATS = [
  'json',
  'json-pretty',
  'xml',
  'xml-pretty',
  'table',
  'table-kv',
  'html',
  'html-pretty',
] as const

export type Format = 'plain' | (typeof STRUCTURED_FORMATS)[number]

/** The structured format of this name; undefined for `plain` and unknown names. */
export const structuredFormat = (name: string): Format | undefined =>
  STRUCTURED_FORMATS.find((one) => one === name)
