import { t } from '#core/base'

export const SETUP_STATE_LABELS = {
  done: t`In place`,
  partial: t`Partly in place`,
  missing: t`Missing`,
  off: t.context('setup')`Off`,
}
