import { t } from '#core/base'

export const METRIC_SCOPE_LABELS = { members: t.context('health')`Members`, whole: t`Whole cluster` }
