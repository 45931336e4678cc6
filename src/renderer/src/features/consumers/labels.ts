import { t } from '#core/base'

export const GROUP_DETAIL_LABELS = { cause: t`Likely cause`, advice: t.context('groups')`What to do` }

export const CONSUMER_COLUMN_LABELS = {
  name: t`Consumer group`,
  state: t`State`,
  members: t`Members`,
  partitions: t`Partitions`,
  lag: t`Lag (records)`,
  trend: t`Trend`,
  still: t`No commit for`,
  issue: t`Problem`,
}
