/** Delivers stored events at least once: queues them, starts their runs within the limits, and retries. */
import { randomBytes } from 'node:crypto'
import { FUNCTION_LIMITS, type CloudEvent, type EventState } from '#contract/functions'
import { t, type Text } from '#core/base'
import { Backlog, backoffMs, type BacklogItem } from '#core/backlog'
import { isEnabled } from '../platform/resources'
import { sleep } from '../platform/time/wait'
import { limitsOf, type Definition, type Definitions } from './definitions'
import { toCloudEvent, type Occurrence } from './events'
import type { Launcher } from './launcher'
import type { RunResult } from './process'
import type { Delivery, Store } from './store'

/** After a disk error. */
const STORE_RETRY_MS = 5_000
const LANE_POLL_MS = 10

export const LOOP = t`Functions triggered themselves ${FUNCTION_LIMITS.chainMax} times in a row, so the loop was stopped.`
export const BACKLOG_FULL = t`${FUNCTION_LIMITS.backlogMax} events were already queued.`

export type Envelope = Pick<Delivery, 'clusterId' | 'trigger' | 'subject' | 'atMs'> & { readonly event: CloudEvent }

export const toEnvelope = (occurrence: Occurrence): Envelope => ({
  clusterId: occurrence.cluster?.id ?? null,
  trigger: occurrence.trigger,
  subject: occurrence.subject ?? '',
  atMs: occurrence.atMs,
  event: toCloudEvent(occurrence),
})

type Item = Delivery & BacklogItem

export interface ActiveRun {
  readonly id: string
  readonly delivery: Delivery
  secrets: readonly string[]
}

export interface DispatcherPorts {
  readonly store: Store
  readonly definitions: Pick<Definitions, 'get' | 'settings'>
  readonly launch: Launcher
  readonly nowMs: () => number
  /** False holds all events. */
  readonly isActive: () => boolean
  /** False holds an event that may be outdated, for a function that wants only the newest. */
  readonly isCurrent: (delivery: Delivery) => boolean
  readonly onEnd: (delivery: Delivery) => void
  readonly onChange: () => void
  readonly onError: (error: unknown) => void
}

const isLeaderChange = ({ trigger }: Delivery): boolean => trigger === 'leader.changed'
const newRunId = (): string => randomBytes(6).toString('hex')

/** Calls without a cluster are independent of each other. */
const toItem = (delivery: Delivery): Item => ({
  ...delivery,
  lane: delivery.clusterId ?? (delivery.trigger === 'http' ? `#${delivery.seq}` : ''),
})

export class Dispatcher {
  readonly #ports: DispatcherPorts
  readonly #backlog = new Backlog<Item>()
  readonly #active = new Map<ActiveRun, { readonly stop: AbortController; readonly ended: Promise<unknown> }>()
  #timer: NodeJS.Timeout | undefined
  #isWoken = false
  #isClosed = false

  constructor(ports: DispatcherPorts) {
    this.#ports = ports
    for (const delivery of ports.store.recover()) this.#backlog.add(toItem(delivery))
  }

  /**
   * Stores an event for each function, together with what `also` stores. Returns why it will not run, for those where
   * it will not. `isFirst` puts it before the events that wait, and replaces the earlier ones of its kind.
   */
  enqueue(
    envelope: Envelope,
    targets: readonly { readonly definition: Definition; readonly depth: number }[],
    { isFirst = false, also }: { readonly isFirst?: boolean; readonly also?: () => void } = {},
  ): (Text | null)[] {
    const { store } = this.#ports
    const stored = store.durably(() => {
      also?.()
      return targets.map(({ definition: { name, newestOnly }, depth }) => {
        const refusal = depth >= FUNCTION_LIMITS.chainMax ? LOOP : this.isFull(name) ? BACKLOG_FULL : null
        const fields = { ...this.#fieldsOf(name, envelope), depth, attempts: Number(refusal !== null) }
        const delivery = store.insert(fields, refusal === null ? 'queued' : 'failed', envelope.event)
        if (refusal !== null) store.refuse(newRunId(), delivery, refusal)
        // Times of a schedule do not pile up behind a slow run.
        const replaces = newestOnly === true || isFirst || envelope.trigger === 'schedule'
        if (replaces) store.supersede(delivery)
        return { delivery, refusal, replaces }
      })
    })
    for (const { delivery, refusal, replaces } of stored) {
      const isSameKind = (item: Item): boolean =>
        (['trigger', 'clusterId', 'subject'] as const).every((key) => item[key] === delivery[key])
      if (replaces) this.#backlog.remove(delivery.owner, isSameKind)
      if (refusal === null) this.#backlog.add(toItem(delivery), isFirst)
    }
    this.#changed()
    return stored.map(({ refusal }) => refusal)
  }

  /** Runs an event once, before those that wait and regardless of the limits. Returns the id and result of its run. */
  async runNow(
    definition: Definition,
    envelope: Envelope,
    signal: AbortSignal,
  ): Promise<RunResult & { readonly id: string }> {
    const { store } = this.#ports
    const isTest = envelope.event.test === true
    const fields = { ...this.#fieldsOf(definition.name, envelope), isTest: isTest ? 1 : 0 } as const
    const item = toItem(store.insert(fields, 'closed', envelope.event))
    while (!this.#backlog.claim(item)) {
      await sleep(LANE_POLL_MS, signal)
      signal.throwIfAborted()
    }
    // Nothing repeats what comes after an operation, so its failure needs attention.
    const failed = envelope.trigger === 'operation.after' && !isTest ? 'failed' : 'closed'
    return this.#run(definition, item, ({ outcome }) => (outcome === 'ok' ? 'done' : failed), signal)
  }

  /** Queues events that failed for good again, or closes them. Returns their ids. */
  resolveFailed(owner: string, eventId: string | undefined, state: 'queued' | 'closed'): string[] {
    const { store } = this.#ports
    const chosen = store.failed(owner).filter((each) => eventId === undefined || each.eventId === eventId)
    const items = chosen.map((each) => toItem({ ...each, failures: 0, dueMs: 0, depth: 0 }))
    store.durably(() => items.forEach((item) => store.update(item, state)))
    // They are older than what waits.
    if (state === 'queued') for (const item of items.toReversed()) this.#backlog.add(item, true)
    this.#changed()
    return items.map((each) => each.eventId)
  }

  /** Ends the runs of a function that no longer exists, and closes its events. */
  drop(owner: string): void {
    const { store } = this.#ports
    const dropped = [...this.#backlog.remove(owner, () => true), ...store.failed(owner)]
    for (const [{ delivery }, { stop }] of this.#active) if (delivery.owner === owner) stop.abort()
    store.durably(() => dropped.forEach((each) => store.update(each, 'closed')))
  }

  /** A disabled function misses the later changes, so these would send it to a former leader once it is enabled. */
  dropLeaderChanges(owner: string): void {
    const { store } = this.#ports
    const dropped = [...this.#backlog.remove(owner, isLeaderChange), ...store.failed(owner).filter(isLeaderChange)]
    if (dropped.length > 0) store.durably(() => dropped.forEach((each) => store.update(each, 'superseded')))
  }

  /** Kills all runs. Their events wait again. */
  async interrupt(): Promise<void> {
    const active = [...this.#active.values()]
    for (const { stop } of active) stop.abort()
    await Promise.allSettled(active.map(({ ended }) => ended))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    clearTimeout(this.#timer)
    await this.interrupt()
  }

  active(): ActiveRun[] {
    return [...this.#active.keys()]
  }

  waiting(owner: string): number {
    return this.#backlog.waiting(owner)
  }

  isFull(owner: string): boolean {
    return this.waiting(owner) >= FUNCTION_LIMITS.backlogMax
  }

  /** Starts what is due, one process per turn of the event loop, so that polls are not delayed. */
  wake(): void {
    if (this.#isWoken) return
    this.#isWoken = true
    setImmediate(() => {
      this.#isWoken = false
      clearTimeout(this.#timer)
      if (!this.#isClosed && this.#ports.isActive()) this.#startNext()
    })
  }

  #startNext(): void {
    const { definitions, nowMs, isCurrent, onError } = this.#ports
    const atMs = nowMs()
    const item = this.#backlog.take(atMs, {
      overall: definitions.settings().concurrency,
      of: (owner) => {
        const definition = definitions.get(owner)
        return definition === undefined || !isEnabled(definition) ? 0 : limitsOf(definition).concurrency
      },
      isReady: (each) => definitions.get(each.owner)?.newestOnly !== true || isCurrent(each),
    })
    const definition = item && definitions.get(item.owner)
    if (item && definition) {
      this.#deliver(definition, item).catch((error: unknown) => {
        this.#backlog.add(Object.assign(item, { dueMs: nowMs() + STORE_RETRY_MS }), true)
        onError(error)
      })
      return this.wake()
    }
    const waitMs = this.#backlog.nextDueMs(atMs) - atMs
    if (waitMs < Infinity) this.#timer = setTimeout(() => this.wake(), Math.min(waitMs, backoffMs(Infinity))).unref()
  }

  async #deliver(definition: Definition, item: Item): Promise<unknown> {
    const { store } = this.#ports
    try {
      // A crash may have left it before a newer one.
      if (definition.newestOnly !== true || !store.hasNewer(item))
        return this.#run(definition, item, (result) => this.#stateAfter(item, result))
      store.update(item, 'superseded')
    } catch (error) {
      this.#backlog.release(item)
      throw error
    }
    return this.#backlog.release(item)
  }

  #stateAfter(item: Item, { outcome }: RunResult): EventState {
    const { definitions, store, nowMs } = this.#ports
    const definition = definitions.get(item.owner)
    if (outcome === 'ok') return 'done'
    if (definition === undefined) return 'closed'
    if (!isEnabled(definition) && isLeaderChange(item)) return 'superseded'
    if (definition.newestOnly === true && store.hasNewer(item)) return 'superseded'
    if (outcome === 'interrupted') return 'queued'
    item.failures += 1
    item.dueMs = nowMs() + backoffMs(item.failures)
    return item.failures > limitsOf(definition).retries ? 'failed' : 'queued'
  }

  /** The item holds its lane. Rejects on a disk error. */
  #run(
    definition: Definition,
    item: Item,
    stateAfter: (result: RunResult) => EventState,
    signal?: AbortSignal,
  ): Promise<RunResult & { readonly id: string }> {
    const { store, launch, nowMs, onEnd } = this.#ports
    const [stop, startedAtMs] = [new AbortController(), nowMs()]
    const run: ActiveRun = { id: newRunId(), delivery: item, secrets: [] }
    const work = async (): Promise<RunResult & { readonly id: string }> => {
      item.attempts += 1
      store.startRun(run.id, item, startedAtMs)
      this.#ports.onChange()
      const result = await launch(definition, {
        runId: run.id,
        eventId: item.eventId,
        event: store.event(item.seq),
        attempt: item.attempts,
        signal: signal ? AbortSignal.any([signal, stop.signal]) : stop.signal,
        onSecrets: (secrets) => (run.secrets = secrets),
      })
      const state = stateAfter(result)
      store.endRun(run.id, startedAtMs, result, item, state)
      if (state === 'queued') this.#backlog.add(item, true)
      return { ...result, id: run.id }
    }
    const ended = work().finally(() => {
      this.#active.delete(run)
      this.#backlog.release(item)
      onEnd(item)
      this.#changed()
    })
    this.#active.set(run, { stop, ended })
    return ended
  }

  #fieldsOf(owner: string, { event, ...envelope }: Envelope): Omit<Delivery, 'seq'> {
    return { ...envelope, owner, eventId: event.id, depth: 0, isTest: 0, attempts: 0, failures: 0, dueMs: 0 }
  }

  #changed(): void {
    this.#ports.onChange()
    this.wake()
  }
}
