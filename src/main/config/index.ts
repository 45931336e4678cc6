/** The configuration file of `quorate serve`. Import it lazily, except for types: it loads the YAML parser. */
export { loadConfig, parseConfig, resolveConfig } from './load'
export { formatMistake, invalidConfig, type Mistake } from './mistakes'
export type { Config } from './schema'
export type { Unavailable } from './unavailable'
