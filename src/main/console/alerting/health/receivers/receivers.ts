/** The receivers that the user has added or declared, each with its outbox. */
import { isDeepStrictEqual } from 'node:util'
import { failAs } from '#contract/failure'
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import { commandLine, KIND_TRAITS, type Receiver, type receiversContract } from '#contract/receivers'
import { fail, isSameName, localize, ok, t, textOf, type Text } from '#core/base'
import type { Handlers } from '#wire/handlers'
import type { MetricFamily } from '#console/platform/metrics/exposition'
import { isEnabled, type Collection, type Resources } from '#console/platform/resources'
import { createController, NO_SUCH_RECEIVER, type ControllerPorts } from './controller'
import { Dispatcher, type DispatcherPorts, type Election } from './dispatcher'
import type { StoredEntry } from './entry'
import { outlineOf, type LastDelivery } from './last-deliveries'
import { receiverFamilies } from './metrics'
import { Outbox } from './outbox'
import { receiverResource } from './resource'
import {
  declaredOutboxes,
  isDeclared,
  show,
  specNameOf,
  withClusters,
  type Settings,
  type StoredOutbox,
} from './settings'
import { lateAccountsOf } from './subjects'

const TICK_MS = 250

type FaultSeverity = 'warning' | 'critical'

interface ActiveReceiver {
  settings: Settings
  readonly outbox: Outbox
  reported: readonly [reason: Text, severity: FaultSeverity] | null
}

export interface ReceiversPorts extends DispatcherPorts, Omit<ControllerPorts, 'cluster' | 'clusters'> {
  readonly collections: Pick<Resources, 'of'>
  /** Called when a receiver starts to fail or fails for a different reason, and with null when it recovers. */
  readonly onFailure: (receiver: Pick<Receiver, 'id' | 'name'>, reason: Text | null, severity?: FaultSeverity) => void
  readonly deliveries?: { get(): readonly LastDelivery[]; set(all: LastDelivery[]): unknown }
}

const queueOf = ({ outbox }: ActiveReceiver): StoredEntry[] => structuredClone(outbox.toStored())

/** Viewers see notices. An unnamed command is called by its command line, whose arguments may be secret. */
const forNotice = ({ id, name, target }: Settings): Pick<Receiver, 'id' | 'name'> => ({
  id,
  name: target.kind === 'command' && name === commandLine(target.command) ? (target.command[0] ?? '') : name,
})

export class Receivers {
  readonly controller: ReturnType<typeof createController>
  private readonly ports: ReceiversPorts
  private readonly dispatcher: Dispatcher
  private readonly collection: Collection<Settings>
  private readonly outboxes: Collection<StoredOutbox>
  private readonly listeners = new Set<() => void>()
  private all: readonly ActiveReceiver[]
  private isConfigured = false
  /** The file lists no receivers, and may be cut off: the queues of its former ones stay. */
  private keepsQueues = false
  /** Undefined until `sync` is called. Nothing is sent before that. */
  private ticker: NodeJS.Timeout | undefined
  private hasStarted = false
  private isClosed = false
  private isStale = false

  constructor(ports: ReceiversPorts) {
    this.ports = ports
    this.dispatcher = new Dispatcher(
      ports,
      () => this.pagers().length === 0 || this.pagers().some(({ outbox }) => !outbox.isDown),
    )
    this.collection = ports.collections.of(receiverResource)
    this.outboxes = ports.collections.of(declaredOutboxes)
    this.controller = createController(this.collection, ports)
    this.all = this.collection.stored().map((each) => this.open(each))
    // Declared receivers wait for `configure`: before it has joined the election, a standby would send too.
    this.collection.watch((origin) => {
      if (origin !== 'file' && this.reconcile()) this.refreshAndSave()
    })
  }

  readonly handlers = {
    'receivers.list': () => ok(this.list()),
    'receivers.add': async ({ clusterId, ...spec }, { caller }) => {
      const saved = await this.controller.save(spec, clusterId === null ? [] : [clusterId], caller)
      if (!saved.ok) return failAs(saved.error.code === 'name-taken' ? 'invalid-input' : saved.error.code, saved.error)
      const added = this.list().find(({ id }) => id === saved.value.id)
      return added ? ok(added) : NO_SUCH_RECEIVER
    },
    'receivers.remove': ({ receiverId }) => {
      const found = this.find(receiverId)
      return found ? this.collection.remove(found.settings) : NO_SUCH_RECEIVER
    },
    'receivers.test': async ({ receiverId }) => {
      const found = this.find(receiverId)
      if (found === undefined) return NO_SUCH_RECEIVER
      if (!isEnabled(found.settings))
        return fail('not-delivered', t`The receiver is disabled.`, t`Enable the receiver first.`)
      const failure = await found.outbox.test(this.dispatcher.testMessage(found.settings))
      if (failure !== null) return fail('not-delivered', textOf(failure, 'reason'), textOf(failure, 'hint'))
      if (this.hasStarted) void found.outbox.drain()
      return ok(null)
    },
    'receivers.watch': (_input, sink) => {
      const push = (): void => sink.push(this.list())
      push()
      this.listeners.add(push)
      return ok(() => void this.listeners.delete(push))
    },
  } satisfies Handlers<typeof receiversContract>

  /** Updates the outboxes from the full list of open alerts. */
  sync(alerts: readonly AlertState[]): void {
    this.dispatcher.alerts = new Map(alerts.map((alert) => [alert.id, alert]))
    this.hasStarted = true
    this.refresh()
  }

  /** Call it with each open incident before the first `sync`, and then with each change. */
  onIncident(incident: Incident): void {
    const isNews = incident.untilMs === null || lateAccountsOf(incident, this.ports.nowMs()).length > 0
    if (isNews && incident.partOf === undefined) this.dispatcher.incidents.set(incident.id, incident)
    else this.dispatcher.incidents.delete(incident.id)
    this.isStale = true
  }

  /** Call it once the collection has the file's entries. One that keeps its name and kind keeps its queue. */
  configure(
    server: { readonly url?: string; readonly name?: string } | undefined,
    election: Election | null,
    keepsQueues = false,
  ): void {
    this.isConfigured = true
    this.keepsQueues = keepsQueues
    Object.assign(this.dispatcher.server, { url: server?.url, name: server?.name })
    if (election !== null) this.dispatcher.join(election, () => this.advance())
    this.reconcile()
    for (const { settings, outbox } of this.all) if (isDeclared(settings)) outbox.forgetAttempts()
    this.refreshAndSave()
  }

  /** Sets the address for links, unless the configuration file has one. */
  setAddress(address: string): void {
    this.dispatcher.server.address = address
  }

  /** Takes a cluster from the receivers that have several. The collection removes those that have no other. */
  forget(clusterId: string): void {
    const without = (settings: Settings): Settings =>
      settings.clusterIds
        ? withClusters(
            settings,
            settings.clusterIds.filter((id) => id !== clusterId),
          )
        : settings
    this.collection.update((stored) => stored.map(without))
  }

  metricFamilies(): MetricFamily[] {
    const named = this.all.map(({ settings, outbox }) => ({
      ...forNotice(settings),
      kind: settings.target.kind,
      outbox,
    }))
    // Two receivers may have one name, and each needs its own series.
    return receiverFamilies(
      named.map((each) => (named.find(({ name }) => name === each.name) === each ? each : { ...each, name: each.id })),
    )
  }

  /** How each enabled receiver last fared, also under an earlier console. */
  lastDeliveries(): LastDelivery[] {
    const stored = this.ports.deliveries?.get() ?? []
    const current = this.all
      .filter(({ settings }) => isEnabled(settings))
      .map(({ settings, outbox }): LastDelivery => {
        const earlier = stored.find(({ id }) => id === settings.id)
        if (earlier && !this.hasStarted && outbox.counts.delivered + outbox.counts.failed === 0) return earlier
        const { deliveredAtMs, failure } = outbox.state({ isForNotice: true })
        return {
          ...forNotice(settings),
          deliveredAtMs: deliveredAtMs ?? earlier?.deliveredAtMs ?? null,
          failure: failure && {
            atMs: failure.atMs,
            ...localize({ reason: textOf(failure, 'reason'), hint: textOf(failure, 'hint') }),
          },
          isDown: outbox.isDown,
        }
      })
    return this.isConfigured ? current : [...current, ...stored.filter(({ id }) => this.outboxes.get(id))]
  }

  /** Saves the pending messages, which are delivered after the next start. */
  close(): void {
    this.isClosed = true
    clearInterval(this.ticker)
    for (const { outbox } of this.all) outbox.close()
    this.save(true)
  }

  /** The receivers through which somebody can be told. */
  private pagers(): ActiveReceiver[] {
    return this.all.filter(({ settings }) => isEnabled(settings) && settings.target.kind !== 'heartbeat')
  }

  private refresh(): void {
    if (!this.hasStarted) return
    // Faster than the shared beat, so it runs only once there is a receiver.
    if (this.all.length > 0 && !this.isClosed) this.ticker ??= setInterval(() => this.advance(), TICK_MS).unref()
    this.isStale = false
    for (const { settings, outbox } of this.all) outbox.sync(this.dispatcher.subjectsFor(settings))
    this.report()
    if (this.all.length > 0) this.publishChange()
  }

  private advance(): void {
    for (const each of this.dispatcher.incidents.values()) if (each.untilMs !== null) this.onIncident(each)
    if (this.isStale) this.refresh()
    else if (this.hasStarted) for (const { outbox } of this.all) outbox.advance()
  }

  private find(idOrName: string): ActiveReceiver | undefined {
    const named = this.all.filter(({ settings }) =>
      [settings.name, specNameOf(settings)].some((name) => isSameName(name, idOrName)),
    )
    return this.all.find(({ settings }) => settings.id === idOrName) ?? (named.length === 1 ? named[0] : undefined)
  }

  /** Tries what has failed again at once. */
  retry(): void {
    for (const { outbox } of this.all) if (outbox.isDown) outbox.restart()
  }

  private list(): Receiver[] {
    return this.all.map(({ settings, outbox }) => ({ ...show(settings, this.dispatcher.nameOf), ...outbox.state() }))
  }

  /** Follows the collection. Returns whether more than a queue has changed. */
  private reconcile(): boolean {
    const before = this.all
    let hasChanged = false
    this.all = this.collection.all().map((settings) => {
      const { id, target, alerts } = settings
      const kept = before.find((each) => each.settings.id === id && each.settings.target.kind === target.kind)
      if (kept && isDeepStrictEqual({ ...kept.settings, alerts }, settings)) return kept
      hasChanged = true
      if (kept === undefined) return this.open(settings)
      kept.settings = settings
      kept.outbox.restart()
      return kept
    })
    const removed = before.filter((each) => !this.all.includes(each))
    for (const { settings, outbox } of removed) {
      outbox.close()
      this.ports.onFailure(settings, null)
    }
    if (hasChanged) this.report()
    return removed.length > 0 || hasChanged
  }

  private open(settings: Settings): ActiveReceiver {
    const onProgress = (isIdle: boolean): void => {
      this.report()
      // People must not get a message again after a crash. Alerts come in storms, and their receivers deduplicate.
      if (isIdle || KIND_TRAITS[settings.target.kind].gets === 'incidents') this.save()
    }
    const declared = this.outboxes.get(settings.id)
    const { alerts } = declared?.kind === settings.target.kind ? declared : settings
    const last = this.ports.deliveries?.get().find(({ id, isDown }) => id === settings.id && isDown)
    const failure = last?.failure && isEnabled(settings) ? { ...last.failure, retryAtMs: null } : null
    const receiver: ActiveReceiver = {
      settings,
      outbox: new Outbox(alerts, { ...this.dispatcher.portsFor(() => receiver.settings), onProgress }, failure),
      reported: null,
    }
    return receiver
  }

  /** A fault that holds messages back is critical if a warning would reach nobody. */
  private report(): void {
    for (const receiver of this.all) {
      const { settings, outbox } = receiver
      const { failure, waiting, givenUp } = outbox.state({ isForNotice: true })
      const isWarningHeard = this.pagers().some(
        (each) => each !== receiver && !each.outbox.isDown && each.settings.severity !== 'critical',
      )
      const severity = isWarningHeard || waiting + givenUp === 0 ? 'warning' : 'critical'
      const fault = failure && isEnabled(settings) ? ([textOf(failure, 'reason'), severity] as const) : null
      if (isDeepStrictEqual(fault, receiver.reported)) continue
      receiver.reported = fault
      this.ports.onFailure(forNotice(settings), fault?.[0] ?? null, severity)
    }
  }

  private refreshAndSave(): void {
    this.refresh()
    this.save()
  }

  private save(isClosing = false): void {
    const { deliveries } = this.ports
    const [before, last] = [deliveries?.get() ?? [], this.lastDeliveries()]
    if (isClosing ? !isDeepStrictEqual(before, last) : outlineOf(before) !== outlineOf(last)) deliveries?.set(last)
    const declared = this.all.filter(({ settings }) => isDeclared(settings))
    // A console without the configuration file leaves the queues of its receivers alone.
    if (this.isConfigured)
      this.outboxes.update((stored) => [
        ...stored.filter(({ kind }) => this.keepsQueues && kind !== 'heartbeat'),
        ...declared.map((each) => ({ id: each.settings.id, kind: each.settings.target.kind, alerts: queueOf(each) })),
      ])
    this.collection.update((stored) =>
      stored.map((settings) => {
        const active = this.all.find((each) => each.settings.id === settings.id)
        return active ? { ...settings, alerts: queueOf(active) } : settings
      }),
    )
    this.publishChange()
  }

  private publishChange(): void {
    for (const listener of this.listeners) listener()
  }
}
