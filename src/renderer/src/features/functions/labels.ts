import { t } from '#core/base'

export const FUNCTION_FORM_LABELS = {
  badName: t`Use up to 64 letters, digits, dots, hyphens and underscores.`,
  required: t`This is required.`,
  badVariables: t`Write each line as NAME=VALUE.`,
  timeout: t`Time limit`,
  memory: t`Memory limit`,
  output: t`Output limit`,
  concurrency: t`Concurrent runs`,
  retries: t`Retries`,
}

export const USAGE_PRICE_LABELS = { run: t`Price per run`, cpuSecond: t`Per CPU second`, gibSecond: t`Per GiB second` }

export const FUNCTION_VIEW_LABELS = { runs: t`Runs`, failed: t`Failed`, usage: t`Usage` }

export const FUNCTION_FAILED_LABELS = {
  retry: t`The events could not be queued`,
  dismiss: t`The events could not be dismissed`,
}

export const FUNCTION_ACTION_LABELS = { retry: t`Retry`, dismiss: t.context('functions')`Dismiss` }
