/** Handlers of contract/config.ts. */
import type { configContract } from '#contract/config'
import { ok } from '#core/base'
import type { Handlers } from '#wire/handlers'
import type { ExportSources } from './export'

export const configHandlers = (sources: () => ExportSources): Handlers<typeof configContract> => ({
  'config.export': async () => ok((await import('./export')).exportConfig(sources())),
})
