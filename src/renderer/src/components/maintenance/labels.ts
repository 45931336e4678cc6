import { t } from '#core/base'

export const hostMaintenanceLabels = (host: string) => ({
  start: t`Start maintenance of ${host}`,
  end: t`End maintenance of ${host}`,
})

export const MAINTENANCE_NEXT_LABELS = { start: t`Start maintenance`, end: t`End maintenance` }

export const MAINTENANCE_STATE_LABELS = {
  starting: t`Not safe to reboot yet`,
  ready: t`No longer safe to reboot`,
  ending: t`Returning to service`,
  failed: t`Stopped half way; the host stays reserved`,
  released: t`Released`,
}
