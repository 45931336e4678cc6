import { t } from '#core/base'

export const LOG_LEVEL_LABELS = {
  debug: t`All levels`,
  info: t`Without debug`,
  warning: t`Warnings and errors`,
  error: t`Errors`,
}

export const LOG_SOURCE_LABELS = { kernel: t`the kernel`, engine: t`the engine itself` }

export const LOG_SEVERITY_LABELS = { debug: t`Debug`, warning: t`Warning`, error: t`Error`, fatal: t`Fatal` }
