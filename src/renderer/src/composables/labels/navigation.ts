import { t } from '#core/base'

export const SECTION_TITLES = { settings: t`Settings`, incidents: t`Incidents`, functions: t`Functions` }

export const PAGE_VIEW_LABELS = {
  metrics: t`All metrics`,
  sessions: t.context('shell')`Sessions`,
  logs: t`Logs`,
  parameters: t`Parameters`,
}
