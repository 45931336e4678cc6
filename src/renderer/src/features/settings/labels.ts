import { t } from '#core/base'

export const SETTING_TRANSPORT_LABELS = { desktop: t`Desktop`, loopback: t`Browser` }

export const SETTING_SECRET_STORE_LABELS = { system: t`System secret store`, 'memory-only': t`In memory only` }

export const PASSWORD_STATE_LABELS = { locked: t`Passphrase-protected, locked`, unlocked: t`Passphrase-protected` }

export const HA_MEANING_LABELS = {
  active: t`This server sends the notifications and runs the operations.`,
  standby: t`This server is only monitoring. Another server sends the notifications and runs the operations.`,
  electing: t`This server does not know yet which server is active.`,
  isolated: t`This server cannot take part in the election. It sends notifications, but operations require a waiver.`,
}
