import { t } from '#core/base'

export const SETTING_BROWSER_LABELS = {
  default: t`Notifications need your permission, and this tab must stay open.`,
  denied: t`This browser blocks notifications. Allow them in its settings for this site.`,
}
