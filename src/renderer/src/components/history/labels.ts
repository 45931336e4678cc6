import { t } from '#core/base'

export const PROBE_OUTCOME_LABELS = { fail: t`failed`, unknown: t`outcome unknown` }
