/** Records each move of a name as an event. The events of a service are also its history. */
import { MOVE_EVENT } from '#contract/discovery'
import type { EventFilter, RecordedEvent } from '#contract/history'
import type { Answer } from '#core/observe'

/** Replicas near the lag limit can change with every poll. Their moves are recorded at most this often. */
const REPLICA_INTERVAL_MS = 10_000
const ADDRESSES_NAMED_MAX = 5

export interface MovePorts {
  readonly nowMs: () => number
  readonly record: (event: Omit<RecordedEvent, 'id'>) => void
  /** Newest first. */
  readonly events: (filter: EventFilter, limit: number) => readonly RecordedEvent[]
}

export interface MovingName {
  /** In full, as in DNS. */
  readonly name: string
  readonly clusterId: string | null
  readonly service?: string
  readonly isDamped?: boolean
}

interface Position {
  readonly clusterId: string | null
  /** Identifies the answer: its addresses, each with its tags after slashes. */
  readonly addresses: string
  readonly text: string
  readonly atMs: number
}

export interface RecordedInstance {
  readonly address: string
  readonly tags: readonly string[]
}

const serviceFilter = (nodeIds: string[], toMs: number | null): EventFilter => ({
  clusterId: null,
  nodeIds,
  kinds: [MOVE_EVENT],
  severities: [],
  text: '',
  fromMs: null,
  toMs,
})

function describe({ endpoints }: Pick<Answer, 'endpoints'>): string {
  const named = endpoints.map(({ name, address }) => (name === address ? address : `${name} (${address})`))
  const more = named.length - ADDRESSES_NAMED_MAX
  return named.slice(0, ADDRESSES_NAMED_MAX).join(', ') + (more > 0 ? ` +${more}` : '')
}

export class Moves {
  readonly #ports: MovePorts
  readonly #positions = new Map<string, Position>()

  constructor(ports: MovePorts) {
    this.#ports = ports
  }

  /** The first answer for a cluster is no move. That for a service is one if it differs from the last recorded. */
  note({ name, clusterId, service, isDamped }: MovingName, answer: Pick<Answer, 'endpoints' | 'isStale'>): void {
    if (answer.isStale && answer.endpoints.length === 0) return
    const atMs = this.#ports.nowMs()
    const addresses = answer.endpoints
      .map(({ address, tags }) => [address, ...tags].join('/'))
      .sort()
      .join(' ')
    const before = this.#positions.get(name) ?? (service === undefined ? undefined : this.#recorded(service, null))
    const isHeld = isDamped === true && before !== undefined && Math.abs(atMs - before.atMs) < REPLICA_INTERVAL_MS
    if (before !== undefined && (before.addresses === addresses || isHeld))
      return void this.#positions.set(name, before)
    const isFirst = before === undefined && (service === undefined || addresses === '')
    const to = describe(answer)
    this.#positions.set(name, { clusterId, addresses, text: to, atMs: isFirst ? 0 : atMs })
    if (isFirst) return
    this.#ports.record({
      atMs,
      clusterId,
      // The only field besides the cluster by which events can be selected exactly.
      nodeId: service ?? null,
      kind: MOVE_EVENT,
      severity: to === '' && isDamped !== true ? 'warning' : 'info',
      sentence: {
        key: to === '' ? 'event.name-emptied' : 'event.name-moved',
        parameters: { name, from: before?.text ?? '', to, addresses },
      },
    })
  }

  /** Returns the healthy instances of a service at a time, or last; null if nothing was recorded by then. */
  instancesAt(service: string, atMs: number | null): RecordedInstance[] | null {
    const entries = this.#recorded(service, atMs)?.addresses.split(' ').filter(Boolean)
    return entries?.map((each) => each.split('/')).map(([address = '', ...tags]) => ({ address, tags })) ?? null
  }

  /** Returns the services that moved most recently before a time. */
  servicesAt(atMs: number): string[] {
    return [...new Set(this.#ports.events(serviceFilter([], atMs), 1_000).flatMap(({ nodeId }) => nodeId ?? []))]
  }

  forget(clusterId: string): void {
    for (const [name, position] of this.#positions) if (position.clusterId === clusterId) this.#positions.delete(name)
  }

  #recorded(service: string, atMs: number | null): Position | undefined {
    const [event] = this.#ports.events(serviceFilter([service], atMs), 1)
    const { addresses = '', to = '' } = event?.sentence.parameters ?? {}
    return event && { clusterId: null, addresses: String(addresses), text: String(to), atMs: event.atMs }
  }
}
