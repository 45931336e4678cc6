import { t } from '#core/base'

export const sagaOutcomeLabels = (id: string | number) => ({
  done: t`All steps are done (${id}).`,
  undone: t`The saga rolled back, and all steps are compensated (${id}).`,
  running: t`The saga continues in the background (${id}).`,
  unknown: t`It is unknown whether the saga has started. ${id}`,
})

export const transactionOutcomeLabels = ({
  groups,
  key,
  id,
  count,
}: {
  groups: string | number
  key: string | number
  id: string | number
  count: number
}) => ({
  done: count === 1 ? t`Committed in group ${groups}.` : t`Committed atomically in groups ${groups}.`,
  mismatch: t`Aborted: ${key} does not have the expected value.`,
  'limit-reached': t`Aborted: ${key} has reached a limit.`,
  locked: t`Aborted: transaction ${id} has locked one of the keys.`,
  unknown: t`The outcome is unknown: the transaction may still commit. ${id}`,
})

export const RUN_KIND_LABELS = { transaction: t`Transaction`, saga: t`Saga` }

export const RUN_EXAMPLES = {
  accounts: t`Open two accounts`,
  transfer: t`Ann pays Ben`,
  trip: t`Book a trip`,
  turnsBack: t`A trip that rolls back`,
}

export const SAGA_STATE_LABELS = {
  running: t.context('transactions')`running`,
  'turning-back': t`compensating`,
  done: t`done`,
  undone: t`compensated`,
}
