import { t } from '#core/base'

export const COMPOSE_PICKER_KIND_LABELS = { project: t`Compose project`, container: t`Container` }

export const FOUND_POD_STATE_LABELS = { answers: t`responding`, secure: t`uses TLS`, silent: t`no port is responding` }

export const foundStateLabels = (endpoint: string) => ({
  answers: t`responding at ${endpoint}`,
  secure: t`uses TLS at ${endpoint}`,
  silent: t`running, but no port is responding`,
  configured: t`configured, but not seen running`,
})
