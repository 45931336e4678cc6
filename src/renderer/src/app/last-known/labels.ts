// The entry loads this, so it takes no more of core/base than the tag.
import { t } from '#core/base/i18n/template'

export const PAST_CONDITIONS = {
  down: t`Was down`,
  'partly-down': t`Was partly down`,
  'at-risk': t`Was at risk`,
  degraded: t`Was degraded`,
  unknown: t`Was unknown`,
  healthy: t`Was healthy`,
  stopped: t`Was stopped`,
}
