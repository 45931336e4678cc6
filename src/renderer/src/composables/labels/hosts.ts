import { t } from '#core/base'

export const HOST_STATE_LABELS = {
  waiting: t`Waiting`,
  connecting: t`Connecting`,
  asking: t`Waiting for your input`,
  entering: t`Logged in; starting the agent`,
  ready: t`Ready`,
  failed: t`Failed`,
}
