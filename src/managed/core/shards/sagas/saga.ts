/** A saga (Garcia-Molina and Salem 1987): steps that commit one by one, and are undone in reverse if one fails. */
import type { ByteReader, ByteWriter, Failure } from '#core/base'
import { keysOf, readTransaction, writeTransaction, type Transaction } from '../../statemachine'
import { slotOf } from '#core/observation/slots'

export interface SagaStep {
  readonly do: Transaction
  /** Null only in the last step, which is never undone. */
  readonly undo: Transaction | null
}

export interface Saga {
  readonly steps: readonly SagaStep[]
}

export const SAGA_STEPS_MAX = 64

export const SAGA_NEEDS_SHARDS: Failure<'needs-shards'> = {
  code: 'needs-shards',
  message: 'A saga needs a cluster that was created with --shards.',
  hint: 'Use one transaction here, or create a cluster with `--shards 1`.',
}

export const slotsOf = (transaction: Transaction): number[] => [...new Set(keysOf(transaction).map(slotOf))]

/** Returns the slot of the `do` or `undo` of a step. */
export const slotOfStep = (transaction: Transaction): number => slotOf(keysOf(transaction)[0] ?? '')

export const writeSaga = (writer: ByteWriter, { steps }: Saga): ByteWriter =>
  writer.list(steps, (step) => {
    writeTransaction(writer, step.do).byte(step.undo === null ? 0 : 1)
    if (step.undo !== null) writeTransaction(writer, step.undo)
  })

/** Fails the reader on a saga that breaks a rule. Values are views of the input. */
export function readSaga(reader: ByteReader): Saga {
  const steps = reader.list(() => ({
    do: readTransaction(reader),
    undo: reader.flag() ? readTransaction(reader) : null,
  }))
  const isValid = (step: SagaStep, at: number): boolean =>
    slotsOf(step.do).length === 1 && (step.undo === null ? at === steps.length - 1 : slotsOf(step.undo).length === 1)
  if (steps.length === 0 || steps.length > SAGA_STEPS_MAX || !steps.every(isValid)) reader.fail()
  return { steps }
}
