import { t } from '#core/base'

export const SAGA_FAILED_LABELS = {
  mismatch: t`Failed: a key did not have the expected value.`,
  'limit-reached': t`Failed: a limit was reached.`,
}

export const SAGA_STEP_LABELS = {
  waiting: t`Not started.`,
  doing: t`Running.`,
  done: t`Done.`,
  undoing: t`Compensating.`,
  undone: t`Compensated.`,
}

export const sagaWaitLabels = (what: string) => ({
  doing: t`Running: waiting for ${what}.`,
  undoing: t`Compensating: waiting for ${what}.`,
})

export const SAGA_SEEN_LABELS = {
  waiting: t.context('transactions')`nothing`,
  doing: t`possibly its writes`,
  done: t`its writes`,
  failed: t.context('transactions')`nothing`,
  undoing: t`possibly still its writes`,
  undone: t`its writes, until compensated`,
}

export const RING_LEGEND_LABELS = {
  owns: t`owns the slots`,
  moves: t`migrating`,
  comes: t`will migrate`,
  stopped: t`not accepting writes`,
}
