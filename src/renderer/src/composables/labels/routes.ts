import { t } from '#core/base'

export const ROUTE_ROLE_LABELS = { primary: t`The primary`, replica: t`The replicas`, any: t`Any member` }

export const ROUTE_STATE_LABELS = {
  serving: t`Serving`,
  holding: t`Holding connections`,
  empty: t`No target`,
  failed: t`Failed`,
  stopped: t`Not running`,
  unknown: t`Unknown`,
}
