/** Parses a saga from user-written JSON. Every error names the line and what was expected. */
import { ByteWriter, type Result } from '#core/base'
import { keysOf, type Transaction } from '../../statemachine'
import { slotOf } from '#core/observation/slots'
import { BadLine, quoted, type Json } from '../transactions/json'
import { checkSize, expected, fieldOf, fieldsOf, readRequest, transactionOf } from '../transactions/parse'
import { SAGA_STEPS_MAX, slotOfStep, writeSaga, type Saga, type SagaStep } from './saga'

const EXAMPLE = 'Write it as {"steps": [{"do": {"write": […]}, "undo": {"write": […]}}, …]}.'
const LAST = 'A step that cannot be undone says "last": true and stands last.'
const TAG = 'Give the keys one {tag}: only the text in braces is hashed, so {trip}.seat and {trip}.bill share a slot.'

function withinOneSlot(json: Json, step: number): Transaction {
  const transaction = transactionOf(json)
  const slot = slotOfStep(transaction)
  const [first = '', ...rest] = keysOf(transaction)
  const other = rest.find((key) => slotOf(key) !== slot)
  if (other === undefined) return transaction
  throw new BadLine(
    json.line,
    `step ${step} has ${quoted(first)} in slot ${slot} and ${quoted(other)} in slot ${slotOf(other)}; expected one slot.`,
    TAG,
  )
}

function stepOf(json: Json, step: number, isLast: boolean): SagaStep {
  const fields = fieldsOf(json, ['do', 'undo', 'last'], EXAMPLE)
  const [undo, last] = [fields.get('undo'), fields.get('last')]
  if (last !== undefined && (last.kind !== 'plain' || typeof last.value !== 'boolean'))
    throw expected('true or false', last, LAST)
  if (last?.value === true && !isLast)
    throw new BadLine(last.line, `step ${step} says "last"; expected no step after it.`, LAST)
  if (undo === undefined && !isLast)
    throw new BadLine(json.line, `step ${step} is not the last; expected "undo" in it.`, LAST)
  return {
    do: withinOneSlot(fieldOf(json, 'do', EXAMPLE), step),
    undo: undo === undefined ? null : withinOneSlot(undo, step),
  }
}

function sagaOf(json: Json): Saga {
  fieldsOf(json, ['steps'], EXAMPLE)
  const steps = fieldOf(json, 'steps', EXAMPLE)
  if (steps.kind !== 'list') throw expected('a list of steps', steps, EXAMPLE)
  const { length } = steps.items
  if (length === 0 || length > SAGA_STEPS_MAX)
    throw new BadLine(steps.line, `the saga has ${length} steps; expected 1 to ${SAGA_STEPS_MAX}.`, EXAMPLE)
  const saga = { steps: steps.items.map((step, at) => stepOf(step, at + 1, at === length - 1)) }
  checkSize(json, 'saga', writeSaga(new ByteWriter(), saga).at)
  return saga
}

export const parseSaga = (text: string): Result<Saga, 'invalid-input'> => readRequest(text, sagaOf)
