/** The functions domain: runs the user's code on events. Without a function, it opens no file and does no work. */
import { existsSync } from 'node:fs'
import type { FunctionInfo, FunctionSettings, FunctionsState, FunctionUsage } from '#contract/functions'
import type { Log } from '#contract/ports'
import { createTopic } from '#wire/topic'
import type { Happening } from '../alerting/happenings'
import type { MetricFamily } from '../platform/metrics/exposition'
import type { Ha } from '../platform/ha'
import { isEnabled } from '../platform/resources'
import type { Participant } from '../operations'
import { Definitions, limitsOf, triggersOf, type Definition, type DefinitionsPorts } from './definitions'
import { Dispatcher, toEnvelope } from './dispatcher'
import type { Cluster, Occurrence, View } from './events'
import { createLauncher, type LauncherPorts } from './launcher'
import { Leaders, type LeaderPorts } from './leaders'
import { Loops } from './loops'
import { functionFamilies } from './metrics'
import { Occurrences, type Found } from './occurrences'
import { createParticipant } from './participant'
import { clusterNamesOf } from './resource'
import { scheduleMistake, startSchedule } from './schedule'
import { Store } from './store'
import { Vetoes, type VetoesPorts } from './vetoes'

const PUBLISH_INTERVAL_MS = 200
const [FAILED, UNAVAILABLE] = ['function-failed', 'functions-unavailable']

export interface FunctionsPorts
  extends LauncherPorts, VetoesPorts, Pick<LeaderPorts, 'primaryOf'>, Omit<DefinitionsPorts, 'cluster'> {
  /** The database; null if nothing may be stored. */
  readonly file: string | null
  readonly nativeBinding: string | null
  /** A console that was opened for one command stores events, and leaves them to the next. */
  readonly runsForCommand: boolean
  readonly nowMs: () => number
  readonly log: Log
  readonly pollIntervalMs: () => number
  readonly clusters: () => readonly Cluster[]
  readonly cluster: (clusterId: string) => Cluster | null
  readonly detached: (clusterId: string) => Pick<Cluster, 'name'> | undefined
  readonly viewOf: (clusterId: string) => View | null
  readonly ha: VetoesPorts['ha'] & Pick<Ha, 'role' | 'term' | 'onChange'>
  readonly onSetAside: (file: string) => void
}

interface Parts {
  readonly store: Store
  readonly dispatcher: Dispatcher
  readonly leaders: Leaders
}

export class Functions {
  readonly definitions: Definitions
  readonly vetoes: Vetoes
  readonly occurrences: Occurrences
  readonly participant: Participant
  readonly changes = createTopic<void>()
  readonly #ports: FunctionsPorts
  readonly #loops: Loops
  /** The functions at the last refresh. */
  #known: readonly Definition[]
  #parts: Parts | null = null
  #phase: 'new' | 'started' | 'closed' = 'new'
  #term: number | null = null
  #stopSchedules: (() => void)[] = []
  #publishTimer: NodeJS.Timeout | undefined
  /** The number of failed events in the alert of each function. */
  #alerted = new Map<string, number>()
  /** The last disk error, until an event is stored again. */
  #error: string | null = null

  constructor(ports: FunctionsPorts) {
    this.#ports = ports
    this.definitions = new Definitions(ports)
    this.#known = this.definitions.all()
    this.vetoes = new Vetoes(ports, this.definitions)
    this.occurrences = new Occurrences(ports)
    this.#loops = new Loops({
      ...ports,
      running: () => this.#parts?.dispatcher.active().map((run) => run.delivery) ?? [],
    })
    this.participant = createParticipant({
      definitions: this.definitions,
      vetoes: this.vetoes,
      nowMs: ports.nowMs,
      run: (definition, occurrence, signal) =>
        this.open().dispatcher.runNow(definition, toEnvelope(occurrence), signal),
    })
    ports.ha.onChange(() => {
      this.#guarded(() => this.#followLease())
      this.reconcileVetoes()
    })
    ports.collection.watch(() => this.refresh())
    // Not in the middle of the list's own update.
    ports.sharedVetoes.watch((origin) => origin === 'peer' && queueMicrotask(() => this.reconcileVetoes()))
  }

  /** Call it once the configuration is in force. */
  start(): void {
    this.#phase = 'started'
    this.refresh()
  }

  /** Follows a change of the definitions or settings. */
  refresh(): void {
    if (this.#phase === 'closed') return
    const before = this.#known
    this.#known = this.definitions.all()
    this.reconcileVetoes()
    this.#guarded(() => {
      for (const { name } of before) if (!this.definitions.get(name)) this.open().dispatcher.drop(name)
      for (const each of this.#known) if (!isEnabled(each)) this.open().dispatcher.dropLeaderChanges(each.name)
      if (this.#phase !== 'started' || (this.definitions.all().length === 0 && this.#parts === null)) return
      this.open().dispatcher.wake()
      this.#followLease()
      this.#schedule()
    })
    this.#changed()
  }

  reconcileVetoes(): void {
    if (this.#phase !== 'started') return
    const shared = this.vetoes.reconcile()
    if (shared?.ok === false) this.#ports.log.error(`The vetoes cannot be shared: ${shared.error.message}`)
    this.#changed()
  }

  /** Receives everything that the recorder publishes. Never throws. */
  readonly onHappening = (happening: Happening): void => {
    if (this.#phase === 'closed') return
    this.#guarded(() => {
      if ('update' in happening) return this.#observe(happening.update.moment.clusterId, happening.update)
      if ('run' in happening) this.#loops.onOperation(happening.run)
      for (const found of this.occurrences.of(happening)) this.#dispatch(found)
    })
  }

  forget(clusterId: string, keepsHistory: boolean): void {
    if (keepsHistory) return this.#parts?.leaders.unconfirm(clusterId)
    this.definitions.forget(clusterId)
    this.#guarded(() => this.#parts?.leaders.forget(clusterId))
  }

  holdsLease(): boolean {
    return this.#ports.ha.role() === null || this.#ports.ha.term() !== null
  }

  clustersOf(definition: Definition): Cluster[] {
    return this.#ports.clusters().filter(({ id }) => this.definitions.covers(definition, id))
  }

  /** Opens the database. Throws on a disk error. */
  open(): Parts {
    if (this.#parts !== null) return this.#parts
    const { file, nativeBinding, onSetAside, nowMs, primaryOf } = this.#ports
    const store = new Store(file ?? ':memory:', nativeBinding, onSetAside)
    const leaders = new Leaders({
      store,
      primaryOf,
      emit: (occurrence, options) => {
        const { trigger, cluster, subject } = occurrence
        const found = {
          trigger,
          clusterId: cluster?.id ?? null,
          what: `${trigger} ${subject}`,
          describe: () => occurrence,
        }
        if (!this.#dispatch(found, options)) options.also()
      },
    })
    const dispatcher = new Dispatcher({
      store,
      definitions: this.definitions,
      launch: createLauncher(this.#ports),
      nowMs,
      isActive: () => this.#isActive(),
      isCurrent: ({ trigger, clusterId, subject }) =>
        trigger !== 'leader.changed' || leaders.isConfirmed(clusterId ?? '', subject),
      onEnd: (delivery) => this.#loops.onEnd(delivery),
      onChange: () => this.#changed(),
      onError: (error) => this.#fail(error),
    })
    return (this.#parts = { store, dispatcher, leaders })
  }

  /** Null if no function has ever been added. */
  openIfUsed(): Parts | null {
    return this.#parts !== null || existsSync(this.#ports.file ?? '') ? this.open() : null
  }

  state(): FunctionsState {
    const all = this.definitions.all()
    const parts = (all.length > 0 && this.#guarded(() => this.open())) || null
    const [failures, active] = [this.#guarded(() => parts?.store.failures()), parts?.dispatcher.active() ?? []]
    const functions = all.map((each): FunctionInfo => {
      const { name, schedule = null, operations = null, command, host = null } = each
      const [last] = this.#guarded(() => parts?.store.runs({ name, limit: 1 })) ?? []
      return {
        name,
        enabled: isEnabled(each),
        clusters:
          clusterNamesOf(each, (id) => (this.#ports.cluster(id) ?? this.#ports.detached(id))?.name ?? id) ?? null,
        on: triggersOf(each),
        schedule,
        operations,
        onFailure: each.onFailure ?? 'stop',
        newestOnly: each.newestOnly === true,
        ...(each.skipSandbox && { skipSandbox: true as const }),
        command,
        host,
        variables: Object.keys(each.env ?? {}),
        ...limitsOf(each),
        isDeclared: this.definitions.isDeclared(each),
        running: active.filter(({ delivery }) => delivery.owner === name).length,
        waiting: parts?.dispatcher.waiting(name) ?? 0,
        failed: failures?.get(name) ?? 0,
        lastRun: last ? { id: last.id, startedAtMs: last.startedAtMs, outcome: last.outcome } : null,
      }
    })
    return {
      functions,
      settings: this.definitions.settings(),
      isActive: this.#isActive(),
      missingVetoes: this.vetoes.missing(),
    }
  }

  /** By day from `fromDay` on; with null, the totals. Throws on a disk error. */
  usage(fromDay: string | null): FunctionUsage[] {
    const { prices } = this.definitions.settings()
    return (this.openIfUsed()?.store.usage(fromDay) ?? []).map((each) => ({
      ...each,
      cost: prices && costOf(each, prices),
    }))
  }

  metricFamilies(): MetricFamily[] {
    const { functions } = this.state()
    return (functions.length > 0 && this.#guarded(() => functionFamilies(functions, this.usage(null)))) || []
  }

  /** Kills the runs in progress. The next console repeats them. */
  async close(): Promise<void> {
    this.#phase = 'closed'
    clearTimeout(this.#publishTimer)
    for (const stop of this.#stopSchedules) stop()
    await this.#parts?.dispatcher.close()
    this.#guarded(() => this.#parts?.store.close())
  }

  #isActive(): boolean {
    return this.#phase === 'started' && !this.#ports.runsForCommand && this.holdsLease()
  }

  /** Returns false if no function gets it. */
  #dispatch(
    { trigger, clusterId, verb, what, describe }: Found,
    options?: Parameters<Dispatcher['enqueue']>[2],
  ): boolean {
    const wanting = this.definitions.wanting(trigger, clusterId, verb)
    if (wanting.length === 0 || !this.holdsLease()) return false
    const occurrence = { ...describe(), trigger, cluster: this.#ports.cluster(clusterId ?? '') }
    const targets = wanting.map((definition) => ({
      definition,
      depth: this.#loops.depthOf(definition.name, clusterId, what),
    }))
    this.open().dispatcher.enqueue(toEnvelope(occurrence), targets, options)
    this.#error = null
    return true
  }

  #observe(clusterId: string, view: View | null): void {
    const [parts, cluster] = [this.#parts, this.#ports.cluster(clusterId)]
    if (parts === null || cluster === null || view === null || this.#phase !== 'started') return
    const wanting = this.definitions.wanting('leader.changed', clusterId)
    if (wanting.length === 0) return parts.leaders.forget(clusterId)
    parts.leaders.observe(cluster, view)
    if (wanting.some(({ name, newestOnly }) => newestOnly && parts.dispatcher.waiting(name) > 0))
      parts.dispatcher.wake()
  }

  /** The server that held the lease before may have missed a failover, or left its event undelivered. */
  #followLease(): void {
    const [parts, term, clusterIds] = [this.#parts, this.#ports.ha.term(), this.#ports.clusters().map(({ id }) => id)]
    if (parts === null || this.#phase !== 'started') return
    if (term !== this.#term)
      parts.leaders.announce(
        term === null ? [] : clusterIds.filter((id) => this.definitions.wanting('leader.changed', id).length > 0),
      )
    if (this.#term !== null && !this.holdsLease()) void parts.dispatcher.interrupt()
    this.#term = term
    for (const id of clusterIds) this.#observe(id, this.#ports.viewOf(id))
    parts.dispatcher.wake()
    this.#changed()
  }

  #schedule(): void {
    for (const stop of this.#stopSchedules) stop()
    this.#stopSchedules = (this.#ports.runsForCommand ? [] : this.definitions.enabled()).flatMap((definition) =>
      definition.schedule === undefined || scheduleMistake(definition.schedule) !== null
        ? []
        : [startSchedule(definition.schedule, () => this.#guarded(() => this.#onSchedule(definition)))],
    )
  }

  #onSchedule(definition: Definition): void {
    if (!this.holdsLease()) return
    for (const cluster of this.definitions.covers(definition, null) ? [null] : this.clustersOf(definition)) {
      const data = { schedule: definition.schedule, leader: this.occurrences.leader(cluster?.id ?? null) }
      const occurrence: Occurrence = { trigger: 'schedule', cluster, atMs: this.#ports.nowMs(), data }
      this.open().dispatcher.enqueue(toEnvelope(occurrence), [{ definition, depth: 0 }])
    }
  }

  /** A disk error must not reach the poll loop. */
  #guarded<Value>(work: () => Value): Value | undefined {
    try {
      return work()
    } catch (error) {
      return void this.#fail(error)
    }
  }

  #fail(error: unknown): void {
    const reason = error instanceof Error ? error.message : String(error)
    if (reason === this.#error) return
    this.#ports.log.error(`The events of functions cannot be stored: ${reason}`)
    this.#error = reason
    this.#changed()
  }

  /** Alerts are set later, because a change may come from within the alerts' own evaluation. */
  #changed(): void {
    if (this.#phase === 'closed') return
    this.#publishTimer ??= setTimeout(() => {
      this.#publishTimer = undefined
      if (this.#phase === 'started' && !this.#ports.runsForCommand) this.#guarded(() => this.#setAlerts())
      this.changes.publish()
    }, PUBLISH_INTERVAL_MS).unref()
  }

  #setAlerts(): void {
    const [{ notices }, reason] = [this.#ports, this.#error]
    if (reason === null) notices.withdraw(UNAVAILABLE)
    else notices.raise(UNAVAILABLE, 'critical', 'notice.functions-unavailable', { reason }, false)
    const enabled = new Set(this.definitions.enabled().map(({ name }) => name))
    const failures = new Map([...(this.#parts?.store.failures() ?? [])].filter(([name]) => enabled.has(name)))
    for (const name of new Set([...this.#alerted.keys(), ...failures.keys()])) {
      const count = failures.get(name)
      if (count === this.#alerted.get(name)) continue
      const [last] = this.#parts?.store.runs({ name, only: 'failed', limit: 1 }) ?? []
      // Its output may be secret, and viewers and receivers get alerts.
      const key = last && this.#parts?.store.isStoppedLoop(last.id) ? 'notice.function-loop' : 'notice.function-failed'
      if (count === undefined) notices.withdraw(`${FAILED}:${name}`)
      else notices.raise(`${FAILED}:${name}`, 'warning', key, { name, count }, 'hides')
    }
    this.#alerted = failures
  }
}

const costOf = (usage: Omit<FunctionUsage, 'cost'>, prices: NonNullable<FunctionSettings['prices']>): number =>
  usage.runs * prices.run + usage.cpuSeconds * prices.cpuSecond + usage.gibSeconds * prices.gibSecond
