import { t } from '#core/base'

export const FUNCTION_OUTCOME_LABELS = {
  running: t`Running`,
  ok: t`Succeeded`,
  failed: t`Failed`,
  timeout: t.context('functions')`Time limit`,
  memory: t.context('functions')`Memory limit`,
  output: t.context('functions')`Output limit`,
  interrupted: t`Interrupted`,
  'not-run': t`Not run`,
}
