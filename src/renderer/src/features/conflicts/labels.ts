import { t } from '#core/base'

export const CONFLICT_COLUMN_LABELS = {
  version: t`Version`,
  value: t`Value`,
  written: t`Written`,
  member: t.context('conflicts')`Member`,
  client: t`Client`,
  stamp: t`Timestamp`,
}

export const CONFLICT_SECTION_LABELS = { open: t`Unresolved`, settled: t.context('conflicts')`Resolved` }
