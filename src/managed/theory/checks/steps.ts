/** Formats simulator events as the short trace that explains a failed check. */
import { t } from '#core/base'
import { describeFault, type TraceEvent } from '../../sim'
import type { Step } from '../finding'
import { step } from './observed'

/** The number of most recent events shown in addition to the faults. */
const EVENTS_MAX = 4
const FAULTS_MAX = 5

/** One line of the trace; null for an event that is never shown. */
function stepOf(event: TraceEvent): Step | null {
  const { atMs } = event
  if (event.kind === 'fault-began') return step(atMs, t`${describeFault(event.what)}.`)
  if (event.kind === 'restart') return step(atMs, t`${event.node} starts again.`)
  if (event.kind === 'role' && event.role === 'leader')
    return step(atMs, t`${event.node} becomes the leader (${event.epoch}).`)
  if (event.kind === 'misbehaviour') return step(atMs, t`${event.node} has proof that ${event.of} lied.`)
  if (event.kind === 'applied') return step(atMs, t`${event.node} applies “${event.command}” at place ${event.order}.`)
  if (event.kind === 'invoked' && event.f !== 'read')
    return step(atMs, t`${event.client} asks: ${event.f} ${event.key} ${event.value ?? ''}.`)
  return null
}

/** Returns the last faults, and the last events of these kinds, in the order of time. */
export function stepsOf(events: readonly TraceEvent[], kinds: readonly TraceEvent['kind'][]): readonly Step[] {
  const last = (wantedKinds: readonly TraceEvent['kind'][], count: number): readonly TraceEvent[] =>
    events.filter((event) => wantedKinds.includes(event.kind) && stepOf(event) !== null).slice(-count)
  const selected = new Set([...last(['fault-began'], FAULTS_MAX), ...last(kinds, EVENTS_MAX)])
  return events.flatMap((event) => (selected.has(event) ? (stepOf(event) ?? []) : []))
}
