/** Limits of a run's recording, from which any past time can be shown without running the simulation. */
import type { ClusterMoment } from '#core/observation'
import type { NodeSummary, SimulationCounts, TraceEvent } from '#managed/sim'
import type { ObservedFault, InFlightMessage, NodeLog } from './messages'

export const RECORDING_LIMITS = {
  /** Maximum length of the event list. */
  eventsShownMax: 400,
  /** Number of recent messages scanned for those in flight. */
  messagesScannedMax: 4_000,
  messagesShownMax: 120,
  /** At this limit, every second sample is dropped. */
  samplesMax: 1_000,
} as const

/** How long a lost message is drawn. */
const LOST_SHOWN_MS = 120

export const ROUTINE_EVENT_KINDS: ReadonlySet<TraceEvent['kind']> = new Set<TraceEvent['kind']>([
  'sent',
  'delivered',
  'dropped',
  'committed',
  'applied',
])

type Sent = Extract<TraceEvent, { kind: 'sent' }>
type Dropped = Extract<TraceEvent, { kind: 'dropped' }>
type FaultTrace = Extract<TraceEvent, { kind: 'fault-began' | 'fault-ended' }>

/** Snapshot of the state that only the running simulation can provide. */
export interface Sample {
  readonly nowMs: number
  readonly isDone: boolean
  readonly moment: ClusterMoment
  readonly nodes: readonly NodeSummary[]
  readonly logs: readonly NodeLog[]
  readonly counts: SimulationCounts
}

export class RunRecording {
  readonly #events: TraceEvent[] = []
  readonly #sent: Sent[] = []
  readonly #lost = new Map<number, Dropped>()
  /** Start and end events of faults, each with its position among all events. */
  readonly #faults: { readonly place: number; readonly event: FaultTrace }[] = []
  #samples: Sample[] = []

  get length(): number {
    return this.#events.length
  }

  add(event: TraceEvent): void {
    this.#events.push(event)
    if (event.kind === 'sent') this.#sent.push(event)
    else if (event.kind === 'dropped') this.#lost.set(event.id, event)
    else if (event.kind === 'fault-began' || event.kind === 'fault-ended')
      this.#faults.push({ place: this.#events.length, event })
  }

  /** Appends a sample, which must be later than all earlier ones. */
  addSample(sample: Sample): void {
    if (this.#samples.length >= RECORDING_LIMITS.samplesMax)
      this.#samples = this.#samples.filter((_, at) => at % 2 === 0)
    this.#samples.push(sample)
  }

  /** Returns the last sample at or before `atMs`; null before the first. */
  sampleAt(atMs: number): Sample | null {
    return this.#samples[indexAfter(this.#samples, atMs, ({ nowMs }) => nowMs) - 1] ?? null
  }

  /** Counts the events up to `atMs`. */
  countAt(atMs: number): number {
    return indexAfter(this.#events, atMs, timeOf)
  }

  between(from: number, to: number): readonly TraceEvent[] {
    return this.#events.slice(from, to)
  }

  messagesAt(atMs: number): InFlightMessage[] {
    const found: InFlightMessage[] = []
    let at = indexAfter(this.#sent, atMs, timeOf) - 1
    for (
      let scanned = 0;
      at >= 0 && scanned < RECORDING_LIMITS.messagesScannedMax && found.length < RECORDING_LIMITS.messagesShownMax;
      at--, scanned++
    ) {
      const sent = this.#sent[at] as Sent
      const dropped = this.#lost.get(sent.id)
      const arrivesMs = dropped ? Math.max(dropped.atMs, sent.atMs + LOST_SHOWN_MS) : sent.deliverAtMs
      if (arrivesMs < atMs) continue
      found.push({
        id: sent.id,
        from: sent.from,
        to: sent.to,
        message: sent.message,
        sentMs: sent.atMs,
        arrivesMs,
        lost: dropped !== undefined,
      })
    }
    return found
  }

  /** Returns the latest of the first `count` events, excluding individual messages; newest last. */
  eventsUpTo(count: number): TraceEvent[] {
    const shown: TraceEvent[] = []
    for (let at = count - 1; at >= 0 && shown.length < RECORDING_LIMITS.eventsShownMax; at--) {
      const event = this.#events[at] as TraceEvent
      if (!ROUTINE_EVENT_KINDS.has(event.kind)) shown.push(event)
    }
    return shown.reverse()
  }

  /** Returns all observed faults. `isInForce` reflects the state after the first `count` events. */
  faultsUpTo(count: number): ObservedFault[] {
    const seen = new Map<number, ObservedFault>()
    for (const { place, event } of this.#faults) {
      const isPast = place <= count
      const started = seen.get(event.fault)
      if (event.kind === 'fault-began') {
        const hasDuration = 'untilMs' in event.what
        seen.set(event.fault, {
          at: event.fault,
          what: event.what,
          fromMs: event.atMs,
          untilMs: hasDuration ? null : event.atMs,
          isInForce: hasDuration && isPast,
        })
      } else if (started)
        seen.set(event.fault, { ...started, untilMs: event.atMs, isInForce: started.isInForce && !isPast })
    }
    return [...seen.values()]
  }
}

const timeOf = ({ atMs }: { readonly atMs: number }): number => atMs

/** Returns the index of the first item after `atMs` in a list sorted by time. */
function indexAfter<T>(list: readonly T[], atMs: number, time: (one: T) => number): number {
  let low = 0
  let high = list.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (time(list[middle] as T) <= atMs) low = middle + 1
    else high = middle
  }
  return low
}
