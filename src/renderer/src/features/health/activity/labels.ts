import { t } from '#core/base'

export const ACTIVITY_VIEW_LABELS = { charts: t`Charts`, table: t`Table` }
