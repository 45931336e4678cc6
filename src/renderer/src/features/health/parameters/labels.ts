import { t } from '#core/base'

export const READINESS_PARAMETER_LABELS = {
  differs: t`Different or unsafe`,
  expected: t`Different by design`,
  same: t`Equal`,
}
