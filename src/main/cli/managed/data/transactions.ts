/** `quorate data transact` and `saga`: runs them and interprets their outcomes. */
import { fail, ok } from '#core/base'
import type { SagaStepSummary } from '#core/observation'
import { SAGA_NEEDS_SHARDS, type Saga, type SagaProgress } from '#managed/core/shards'
import type { Transaction } from '#managed/core/statemachine'
import { runSaga, transact, type SagaEnd } from '#managed/runtime/client'
import { formatColumns } from '../../columns'
import { lockedResponse, escapeControlCharacters, valueFields, valueText } from './response'
import { dataFailure, type DataResult } from './operations'
import type { DataConnection } from './cluster-connection'

const TRANSACTIONS_HINT = '`quorate data transactions` shows what it is waiting for.'
const writtenKeys = ({ write }: Transaction): string[] => write.map(({ key }) => key)
const formatUnmetCondition = ({ why, key }: { readonly why: string; readonly key: string }): string =>
  `${escapeControlCharacters(key)} ${why === 'mismatch' ? 'does not have the expected value' : 'would exceed a limit'}`

export async function executeTransaction(
  { client, timeoutMs, wrote }: DataConnection,
  transaction: Transaction,
): Promise<DataResult> {
  const outcome = await transact(client, transaction, client.nowMs() + timeoutMs)
  switch (outcome.kind) {
    case 'committed': {
      wrote?.(writtenKeys(transaction))
      const { id, groups, values } = outcome
      const read = transaction.read.map((key, at) => ({ key, value: values[at] ?? null }))
      const head =
        groups.length > 1
          ? `The transaction was committed in groups ${groups.toSorted((one, other) => one - other).join(', ')}.`
          : 'The transaction was committed.'
      return ok({
        outcome: 'done',
        text:
          read.length === 0
            ? head
            : `${head}\n${formatColumns(read.map(({ key, value }) => [escapeControlCharacters(key), value === null ? '(nothing)' : escapeControlCharacters(valueText(value))]))}`,
        fields: {
          id,
          ...(client.shards && { groups }),
          read: read.map(({ key, value }) => ({ key, ...(value === null ? { value } : valueFields(value)) })),
        },
      })
    }
    case 'unmet':
      return ok({
        outcome: outcome.why,
        text: `${formatUnmetCondition(outcome)}; nothing was changed.`,
        fields: { key: outcome.key },
      })
    case 'locked':
      return ok(lockedResponse('A key in the transaction', outcome.id))
    case 'failed':
      return dataFailure(outcome.code, `Nothing was changed: ${outcome.message}`)
    case 'unknown':
      return ok({
        outcome: 'unknown',
        text: `It is unknown whether ${outcome.id === null ? 'the transaction' : `transaction ${outcome.id}`} was committed: ${outcome.message}`,
        fields: { id: outcome.id },
        hint: `The transaction is atomic: it takes effect as a whole or not at all. ${outcome.id === null ? 'Read one of its keys before you run the transaction again.' : TRANSACTIONS_HINT}`,
      })
  }
}

type StepState = SagaStepSummary['state']

/** Returns the final state of each step, or the last observed state if the saga has not finished. */
function statesOf({ steps }: Saga, outcome: SagaEnd, seen: readonly StepState[]): readonly (StepState | null)[] {
  return steps.map((_, at) => {
    if (outcome.kind !== 'undone') return outcome.kind === 'done' ? 'done' : (seen[at] ?? null)
    return at < outcome.step ? 'undone' : at === outcome.step ? 'failed' : 'waiting'
  })
}

/** Runs a saga. `writeProgress` receives a line whenever a step finishes. */
export async function executeSaga(
  { client, timeoutMs, wrote }: DataConnection,
  saga: Saga,
  writeProgress: ((text: string) => void) | null,
): Promise<DataResult> {
  if (client.shards === undefined)
    return fail(SAGA_NEEDS_SHARDS.code, SAGA_NEEDS_SHARDS.message, SAGA_NEEDS_SHARDS.hint)
  let seen: readonly StepState[] = []
  const reportedLines = new Set<string>()
  const reportSteps = (states: readonly (StepState | null)[]): void => {
    const numbered = [...saga.steps.entries()].map(([at, step]) => ({
      state: states[at],
      name: `step ${at + 1} of ${saga.steps.length} (${escapeControlCharacters(writtenKeys(step.do).join(', ') || 'no writes').slice(0, 80)})`,
    }))
    const lines = [
      ...numbered.flatMap(({ state, name }) =>
        state === 'done' || state === 'undoing' || state === 'undone'
          ? [`… ${name} is done`]
          : state === 'failed'
            ? [`… ${name} has failed`]
            : [],
      ),
      ...numbered.flatMap(({ state, name }) => (state === 'undone' ? [`… ${name} is undone`] : [])).reverse(),
    ]
    for (const line of lines.filter((each) => !reportedLines.has(each))) {
      reportedLines.add(line)
      writeProgress?.(`${line}\n`)
    }
  }
  const outcome = await runSaga(client.shards, saga, client.nowMs() + timeoutMs, ({ steps }: SagaProgress) => {
    reportSteps((seen = steps.map(({ state }) => state)))
  })
  if (outcome.kind === 'failed') return dataFailure(outcome.code, `Nothing was changed: ${outcome.message}`)
  wrote?.(
    saga.steps.flatMap((step) => [...writtenKeys(step.do), ...(step.undo === null ? [] : writtenKeys(step.undo))]),
  )
  const states = statesOf(saga, outcome, seen)
  reportSteps(states)
  const fields = {
    id: outcome.id,
    steps: saga.steps.map((step, at) => ({ keys: writtenKeys(step.do), state: states[at] })),
  }
  switch (outcome.kind) {
    case 'done':
      return ok({
        outcome: 'done',
        text: `Saga ${outcome.id} is done: ${saga.steps.length === 1 ? '1 step' : `all ${saga.steps.length} steps`}.`,
        fields,
      })
    case 'undone':
      return ok({
        outcome: 'undone',
        text: `Saga ${outcome.id} was rolled back at step ${outcome.step + 1}: ${formatUnmetCondition(outcome)}. ${outcome.step === 0 ? 'Nothing was changed.' : 'The earlier steps were undone.'}`,
        fields: { ...fields, failed: { step: outcome.step + 1, why: outcome.why, key: outcome.key } },
      })
    case 'running':
      return ok({
        outcome: 'unknown',
        text: `Saga ${outcome.id} has not ended yet. The cluster is still running it.`,
        hint: `Do not run the saga again. ${TRANSACTIONS_HINT}`,
        fields,
      })
    case 'unknown':
      return ok({
        outcome: 'unknown',
        text: `It is unknown whether the saga has begun: ${outcome.message}`,
        hint: "Check with `quorate data transactions` and read the saga's keys before you run it again.",
        fields,
      })
  }
}
