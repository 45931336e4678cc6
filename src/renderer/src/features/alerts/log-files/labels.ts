import { t } from '#core/base'

export const logInputZoneLabels = (zone: string) => ({
  stated: t`${zone}, as its lines state`,
  given: t`${zone}`,
  inferred: t`${zone}, from other lines`,
  matched: t`${zone}, from shared events`,
  assumed: t`${zone}, assumed`,
})

export const LOG_TIMELINE_LABELS = {
  time: t`Time`,
  first: t.context('log-timeline')`First`,
  member: t.context('log-timeline')`Member`,
  event: t`Event`,
  line: t`Line`,
  count: t`Count`,
  meaning: t`Meaning and step`,
}
