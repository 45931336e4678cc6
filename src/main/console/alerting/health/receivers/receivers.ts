/** The receivers that the user has added or declared, each with its outbox. */
import { randomBytes } from 'node:crypto'
import * as v from 'valibot'
import { declaredError } from '../../../../../contract/declared'
import type { CommonErrorCode } from '../../../../../contract/define'
import type { AlertState } from '../../../../../contract/health'
import type { Incident } from '../../../../../contract/incidents'
import {
  commandLine,
  KIND_TRAITS,
  RECEIVER_LIMITS,
  type NewReceiver,
  type Receiver,
  type receiversContract,
} from '../../../../../contract/receivers'
import { fail, isSameName, ok, type Result } from '../../../../../core/base'
import type { Caller, Handlers } from '../../../../../wire/handlers'
import { writeList, type OpenStoredList, type StoredList } from '../stored-list'
import { Dispatcher, type DispatcherPorts, type Election } from './dispatcher'
import { hasReferences } from './endpoint'
import type { StoredEntry } from './entry'
import { Outbox } from './outbox'
import {
  declaredSettings,
  isDeclared,
  show,
  storedOutboxSchema,
  storedReceiverSchema,
  toStoredTarget,
  type DeclaredReceiver,
  type Settings,
  type StoredOutbox,
  type StoredReceiver,
} from './settings'

const TICK_MS = 250

interface ActiveReceiver {
  settings: Settings
  readonly outbox: Outbox
}

export interface ReceiversPorts extends DispatcherPorts {
  readonly openStoredList: OpenStoredList
  /** Prompts the user, outside any renderer page, whether this command may run. */
  readonly mayRun: (line: string) => Promise<boolean>
  /** Called when a receiver starts to fail or fails for a different reason, and with null when it recovers. */
  readonly onFailure: (receiver: Pick<Receiver, 'id' | 'name'>, reason: string | null) => void
}

/** The parts of the configuration file that concern receivers. */
export interface ReceiversConfig {
  readonly file: string
  readonly server?: { readonly url?: string; readonly name?: string }
  readonly receivers?: readonly DeclaredReceiver[]
  readonly heartbeat?: DeclaredReceiver
}

const noSuchReceiver = fail('not-found', 'There is no such receiver.', 'It may have been removed.')
const toReceiver = ({ settings, outbox }: ActiveReceiver): Receiver => ({ ...show(settings), ...outbox.state() })

/** Viewers see notices. An unnamed command is called by its command line, whose arguments may be secret. */
const forNotice = ({ id, name, target }: Settings): Pick<Receiver, 'id' | 'name'> => ({
  id,
  name: target.kind === 'command' && name === commandLine(target.command) ? (target.command[0] ?? '') : name,
})

export class Receivers {
  private readonly ports: ReceiversPorts
  private readonly dispatcher: Dispatcher
  private readonly stored: StoredList<StoredReceiver>
  private readonly outboxes: StoredList<StoredOutbox>
  private readonly listeners = new Set<() => void>()
  private all: readonly ActiveReceiver[]
  private configFile = ''
  /** Undefined until `sync` is called. Nothing is sent before that. */
  private ticker: NodeJS.Timeout | undefined
  /** The content of each list as it was last written. */
  private readonly written = new WeakMap<object, string>()
  private isStale = false
  private isPrompting = false

  constructor(ports: ReceiversPorts) {
    this.ports = ports
    this.dispatcher = new Dispatcher(ports)
    this.stored = ports.openStoredList('receivers', v.array(storedReceiverSchema))
    this.outboxes = ports.openStoredList('outboxes', v.array(storedOutboxSchema))
    for (const list of [this.stored, this.outboxes]) this.written.set(list, JSON.stringify(list.get()))
    this.all = this.stored.get().map(({ alerts, ...settings }) => this.open(settings, alerts))
  }

  readonly handlers = {
    'receivers.list': () => ok(this.all.map(toReceiver)),
    'receivers.add': async (requested, { caller }) => (await this.refusalOf(requested, caller)) ?? this.add(requested),
    'receivers.remove': ({ receiverId }) => this.remove(receiverId),
    'receivers.test': async ({ receiverId }) => {
      const found = this.find(receiverId)
      if (found === undefined) return noSuchReceiver
      const failure = await found.outbox.test(this.dispatcher.testMessage(found.settings))
      if (failure !== null) return fail('not-delivered', failure.reason, failure.hint)
      if (this.ticker !== undefined) void found.outbox.drain()
      return ok(null)
    },
    'receivers.watch': (_input, sink) => {
      const push = (): void => sink.push(this.all.map(toReceiver))
      push()
      this.listeners.add(push)
      return ok(() => void this.listeners.delete(push))
    },
  } satisfies Handlers<typeof receiversContract>

  /** Updates the outboxes from the full list of open alerts. */
  sync(alerts: readonly AlertState[]): void {
    this.dispatcher.alerts = new Map(alerts.map((alert) => [alert.id, alert]))
    this.ticker ??= setInterval(() => this.advance(), TICK_MS).unref()
    this.refresh()
  }

  /** Call it with each open incident before the first `sync`, and then with each change. */
  onIncident(incident: Incident): void {
    if (incident.untilMs === null && incident.partOf === undefined) this.dispatcher.incidents.set(incident.id, incident)
    else this.dispatcher.incidents.delete(incident.id)
    this.isStale = true
  }

  /** Replaces the declared receivers. One that keeps its name and kind keeps its queue. */
  declare({ file, server, receivers = [], heartbeat }: ReceiversConfig, election: Election | null): void {
    this.configFile = file
    Object.assign(this.dispatcher.server, { url: server?.url, name: server?.name })
    if (election !== null) this.dispatcher.join(election, () => this.advance())
    const [before, added] = [true, false].map((wanted) =>
      this.all.filter((each) => isDeclared(each.settings) === wanted),
    )
    const declared = [...receivers, ...(heartbeat ? [heartbeat] : [])].map(declaredSettings).map((settings) => {
      const { id, target } = settings
      const kept = before?.find((each) => each.settings.id === id && each.settings.target.kind === target.kind)
      kept?.outbox.forgetAttempts()
      if (kept) return Object.assign(kept, { settings })
      const stored = this.outboxes.get().find((each) => each.id === id && each.kind === target.kind)
      return this.open(settings, stored?.alerts ?? [])
    })
    for (const each of before ?? []) if (!declared.includes(each)) this.retire(each)
    this.all = [...declared, ...(added ?? [])]
    this.refresh()
    this.save(this.all)
  }

  /** Sets the address for links, unless the configuration file has one. */
  setAddress(address: string): void {
    this.dispatcher.server.address = address
  }

  forget(clusterId: string): void {
    for (const { settings } of this.all) if (settings.clusterId === clusterId) this.remove(settings.id)
  }

  /** Saves the pending messages, which are delivered after the next start. */
  close(): void {
    clearInterval(this.ticker)
    for (const { outbox } of this.all) outbox.close()
    this.save(this.all)
  }

  private refresh(): void {
    if (this.ticker === undefined) return
    this.isStale = false
    for (const { settings, outbox } of this.all) outbox.sync(this.dispatcher.subjectsFor(settings))
    if (this.all.length > 0) this.publishChange()
  }

  private advance(): void {
    if (this.isStale) this.refresh()
    else if (this.ticker !== undefined) for (const { outbox } of this.all) outbox.advance()
  }

  private find(idOrName: string): ActiveReceiver | undefined {
    const named = this.all.filter(({ settings }) => isSameName(settings.name, idOrName))
    return this.all.find(({ settings }) => settings.id === idOrName) ?? (named.length === 1 ? named[0] : undefined)
  }

  /** Only someone at this machine may make the console run a program, or read a file or its environment. */
  private async refusalOf({ target }: NewReceiver, caller: Caller): Promise<Result<never, 'needs-consent'> | null> {
    if (caller.channel === 'terminal' || (target.kind !== 'command' && !hasReferences(target))) return null
    if (target.kind === 'command' && caller.channel === 'window' && (await this.promptForConsent(target.command)))
      return null
    return fail(
      'needs-consent',
      target.kind === 'command'
        ? 'The command was not allowed.'
        : 'Only the local command line can name a file or a variable.',
      'Add it in a terminal, with `quorate alerts receivers add`.',
    )
  }

  /** Allows one prompt at a time, so that a page cannot flood the screen with dialogs. */
  private async promptForConsent(command: readonly string[]): Promise<boolean> {
    if (this.isPrompting) return false
    this.isPrompting = true
    return this.ports.mayRun(commandLine(command)).finally(() => (this.isPrompting = false))
  }

  private async add({ name, target, ...route }: NewReceiver): Promise<Result<Receiver, CommonErrorCode>> {
    if (route.language === 'zh-CN' && (target.kind === 'webhook' || target.kind === 'command'))
      return fail('invalid-input', 'Webhooks and commands get English.', 'Leave out the language.')
    if (KIND_TRAITS[target.kind].gets === 'beats' && (route.clusterId ?? route.severity ?? null) !== null)
      return fail('invalid-input', 'A heartbeat has no cluster and no severity.', 'Leave them out.')
    const checked = await toStoredTarget(target, this.ports.secrets)
    if (!checked.ok) return checked
    if (route.clusterId !== null && this.ports.cluster(route.clusterId) === null)
      return fail('not-found', 'There is no such cluster.', 'It may have been removed.')
    if (name !== undefined && this.all.some(({ settings }) => isSameName(settings.name, name)))
      return fail('invalid-input', `A receiver named ${name} exists.`, 'Choose another name, or remove that one.')
    if (this.all.filter(({ settings }) => !isDeclared(settings)).length >= RECEIVER_LIMITS.receiversMax)
      return fail('too-large', `There are already ${RECEIVER_LIMITS.receiversMax} receivers.`, 'Remove one first.')
    const { destination } = checked.value
    const id = randomBytes(4).toString('hex')
    const named = name === undefined ? { name: destination } : { name, destination }
    const added = this.open({ id, ...route, ...named, target: checked.value.target }, [])
    const saved = this.save([...this.all, added])
    this.refresh()
    return saved.ok ? ok(toReceiver(added)) : saved
  }

  private remove(receiverId: string): Result<null, CommonErrorCode> {
    const found = this.find(receiverId)
    if (found === undefined) return noSuchReceiver
    if (isDeclared(found.settings)) return declaredError(`The receiver ${found.settings.name}`, this.configFile)
    const saved = this.save(this.all.filter((each) => each !== found))
    if (saved.ok) this.retire(found)
    return saved
  }

  private retire({ settings, outbox }: ActiveReceiver): void {
    outbox.close()
    this.ports.onFailure(settings, null)
  }

  private open(settings: Settings, entries: readonly StoredEntry[]): ActiveReceiver {
    let reportedReason: string | null = null
    const onProgress = (isIdle: boolean): void => {
      const { failure } = receiver.outbox.state()
      const reason = failure?.reason ?? null
      if (reason !== reportedReason) this.ports.onFailure(forNotice(receiver.settings), (reportedReason = reason))
      // People must not get a message again after a crash. Alerts come in storms, and their receivers deduplicate.
      if (isIdle || KIND_TRAITS[settings.target.kind].gets === 'incidents') this.save(this.all)
    }
    const receiver: ActiveReceiver = {
      settings,
      outbox: new Outbox(entries, { ...this.dispatcher.portsFor(() => receiver.settings), onProgress }),
    }
    return receiver
  }

  private save(all: readonly ActiveReceiver[]): Result<null, 'internal'> {
    const added = all.flatMap(({ settings, outbox }) =>
      isDeclared(settings) ? [] : [{ ...settings, alerts: outbox.toStored() }],
    )
    const queues = all.flatMap(({ settings, outbox }) =>
      isDeclared(settings) ? [{ id: settings.id, kind: settings.target.kind, alerts: outbox.toStored() }] : [],
    )
    // A console without the configuration file leaves the queues of its receivers alone.
    if (this.configFile !== '') this.write(this.outboxes, queues)
    const written = this.write(this.stored, added)
    if (written.ok) this.all = all
    this.publishChange()
    return written
  }

  private write<Entry>(list: StoredList<Entry>, entries: readonly Entry[]): Result<null, 'internal'> {
    const text = JSON.stringify(entries)
    const written = text === this.written.get(list) ? ok(null) : writeList(list, entries)
    if (written.ok) this.written.set(list, text)
    return written
  }

  private publishChange(): void {
    for (const listener of this.listeners) listener()
  }
}
