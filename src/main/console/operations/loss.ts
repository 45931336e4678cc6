/** How a plan states a loss of acknowledged writes, and how the user accepts it. Pure. */
import { bySurface, joined, remedy, t } from '#core/base'
import { ofKind } from './effects'
import { OperationError, type Condition, type Procedure, type Reason, type Verb, type VerbRequest } from './verb'

export const LOSS_ACCEPTED = 'loss-accepted'

/** A verb without the input, such as a maintenance, takes a waiver instead. */
export const acceptsLoss = ({ inputs }: Verb<unknown>, { acceptLoss, waive }: VerbRequest): boolean =>
  inputs.acceptLoss === undefined ? waive.includes(LOSS_ACCEPTED) : acceptLoss === true

export const lossCondition = ({ inputs }: Verb<unknown>, { acceptLoss }: VerbRequest): Condition<unknown> => ({
  code: LOSS_ACCEPTED,
  text: t`Possible data loss has been accepted`,
  ...(inputs.acceptLoss === undefined && { canWaive: true }),
  check() {
    const message = t`This operation can lose acknowledged writes.`
    if (inputs.acceptLoss === undefined)
      throw new OperationError({ message, advice: t`To continue: ${remedy.waive(LOSS_ACCEPTED)}` })
    const advice = bySurface(
      t`To accept the loss, plan the operation with --accept-loss.`,
      t`To accept the loss, select ${remedy.flag('--accept-loss')}.`,
    )
    return acceptLoss === true ? null : { message, advice }
  },
})

/** Adds the losses that the gate has found to the procedure's own. */
export function statedLoss(
  { loss, steps }: Procedure<unknown>,
  ofStarts: readonly Reason[],
  ofPromotion: readonly Reason[],
): Partial<Pick<Procedure<unknown>, 'risk' | 'loss' | 'undo'>> {
  const found = [...ofStarts, ...ofPromotion].map(({ message }) => message)
  const isDiscarded = ofStarts.length > 0 && !steps.some(({ effects = [] }) => ofKind(effects, 'retires').length > 0)
  return {
    ...(found.length > 0 && { risk: 'can-lose-data', loss: joined(loss, ...found) }),
    ...(isDiscarded && { undo: t`Writes that are discarded when a member starts cannot be restored.` }),
  }
}
