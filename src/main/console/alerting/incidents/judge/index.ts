/** Judges an incident from its account alone: cause, severity, title and next step. Pure. */
import { mapClaims, type Judgement } from '#contract/judgement'
import { judgementMessage } from '#contract/judgement-messages'
import type { Account } from '../account'
import { leadingCauseOf } from './cause'
import { Claim, proofsOfTitle } from './claims'
import { claimEffects, isFaultPresent } from './effects'
import { nextStepOf } from './next-step'
import { severityOf } from './severity'
import { titleOf } from './title'

export function judge(record: Account): Judgement {
  const chain = record.diagnosis?.chain ?? []
  const causes = chain.filter(({ isCause }) => isCause)
  const { writes, loss, toRepair } = claimEffects(record, chain)
  const effects = { writes: writes.value, lostWrites: loss.value, toRepair: toRepair.value }
  const title = new Claim(titleOf(record, effects), proofsOfTitle(record, chain), judgementMessage('title.unnamed'))
  const { cause, clues } = leadingCauseOf(record, effects, chain)
  const claims = { title, cause, writes, loss, toRepair }
  return {
    severity: severityOf(record, effects),
    title: title.value,
    cause: cause.value,
    ...(clues.length > 0 && { clues }),
    ...effects,
    ...(isFaultPresent(record, chain) && { isFaultPresent: true }),
    proofs: mapClaims((claim) => claims[claim].proofs),
    nextStep: nextStepOf(record, effects, causes, cause.value),
    occurrences: record.times,
    actions: record.actions ?? [],
  }
}
