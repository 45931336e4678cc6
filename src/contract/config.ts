/** The configuration file of `quorate serve`. */
import * as v from 'valibot'
import { call } from './define'

export interface ExportedConfig {
  /** YAML, without any secret. */
  readonly text: string
  /** The environment variables that stand for secrets whose source is unknown. They must be set before a start. */
  readonly variables: readonly string[]
  /** The files that must be created beside it, for the secrets of receivers. */
  readonly files: readonly string[]
}

export const configContract = {
  /** Describes what the console declares and stores, as one configuration file. */
  'config.export': call<ExportedConfig>('admin', { scope: 'console' })(v.object({}), []),
} as const
