import { t } from '#core/base'

export const HOST_ACCESS_LABELS = {
  'not-approved': t`Nothing was saved. Stop and start commands need approval in the desktop app’s system dialog, or in a terminal. You can also save without them.`,
  forbidden: t`Host access cannot be set up while signed in to a server. Run this command on the server instead.`,
}
