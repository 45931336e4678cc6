/** The receivers that the user has configured, each with its outbox. */
import { randomBytes } from 'node:crypto'
import * as v from 'valibot'
import type { CommonErrorCode } from '../../../../contract/define'
import type { AlertState } from '../../../../contract/health'
import type { SecretStore } from '../../../../contract/ports'
import {
  commandLine,
  commandSchema,
  RECEIVER_LIMITS,
  type NewReceiver,
  type Receiver,
  type receiversContract,
} from '../../../../contract/receivers'
import { fail, ok, type Result } from '../../../../core/base'
import type { LocalizedMessage } from '../../../../core/observe'
import type { Handlers } from '../../../../wire/handlers'
import { writeList, type OpenStoredList, type StoredList } from '../stored-list'
import { deliver, notDelivered, type Delivery } from './deliver'
import { toAlertPayload } from './message'
import { entrySchema, Outbox } from './outbox'

const storedReceiverSchema = v.object({
  id: v.string(),
  clusterId: v.nullable(v.string()),
  name: v.string(),
  alerts: v.fallback(v.array(entrySchema), []),
  target: v.variant('kind', [
    v.object({ kind: v.literal('webhook'), url: v.string(), isSealed: v.boolean() }),
    v.object({ kind: v.literal('command'), command: commandSchema }),
  ]),
})
type StoredReceiver = v.InferOutput<typeof storedReceiverSchema>
type ActiveReceiver = Omit<StoredReceiver, 'alerts'> & { readonly outbox: Outbox }

export interface ReceiversPorts {
  readonly openStoredList: OpenStoredList
  readonly secrets: SecretStore
  readonly nowMs: () => number
  /** Null if there is no such cluster. */
  readonly nameOf: (clusterId: string) => string | null
  /** Returns the summary of a cluster, if it has been observed. */
  readonly summaryOf: (clusterId: string) => LocalizedMessage | undefined
  /** Prompts the user, outside any renderer page, whether this command may run. */
  readonly mayRun: (line: string) => Promise<boolean>
  /** Called when a receiver starts to fail or fails for a different reason, and with null when it recovers. */
  readonly onFailure: (receiver: Pick<Receiver, 'id' | 'name'>, reason: string | null) => void
}

const noSuchReceiver = fail('not-found', 'There is no such receiver.', 'It may have been removed.')
const toReceiver = ({ id, clusterId, name, target, outbox }: ActiveReceiver): Receiver => ({
  id,
  clusterId,
  kind: target.kind,
  name,
  ...outbox.state(),
})

export class Receivers {
  private readonly ports: ReceiversPorts
  private readonly stored: StoredList<StoredReceiver>
  private readonly listeners = new Set<() => void>()
  private all: readonly ActiveReceiver[]
  /** Null until `sync` is called. No alert is sent before that. */
  private alerts: readonly AlertState[] | null = null
  private isPrompting = false

  constructor(ports: ReceiversPorts) {
    this.ports = ports
    this.stored = ports.openStoredList('receivers', v.array(storedReceiverSchema))
    this.all = this.stored.get().map((each) => this.open(each))
  }

  readonly handlers = {
    'receivers.list': () => ok(this.all.map(toReceiver)),
    'receivers.add': async (requested, { caller }) => {
      const { target } = requested
      // A user who types a command needs no consent prompt.
      if (target.kind === 'webhook' || caller.channel === 'terminal' || (await this.promptForConsent(target.command)))
        return this.add(requested)
      return fail(
        'needs-consent',
        'The command was not allowed.',
        'Add it in a terminal, with `quorate alerts receivers add`.',
      )
    },
    'receivers.remove': ({ receiverId }) => this.remove(receiverId),
    'receivers.test': async ({ receiverId }) => {
      const outbox = this.all.find(({ id }) => id === receiverId)?.outbox
      if (outbox === undefined) return noSuchReceiver
      const delivery = await outbox.test()
      if (delivery.ok && this.alerts !== null) void outbox.drain()
      return delivery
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
    this.alerts = alerts
    for (const { clusterId, outbox } of this.all)
      outbox.sync(alerts.filter((alert) => (clusterId ?? alert.clusterId) === alert.clusterId))
    if (this.all.length > 0) this.publishChange()
  }

  forget(clusterId: string): void {
    for (const each of this.all) if (each.clusterId === clusterId) this.remove(each.id)
  }

  /** Saves the pending messages, which are delivered after the next start. */
  close(): void {
    for (const { outbox } of this.all) outbox.close()
    if (this.all.length > 0) this.save(this.all)
  }

  /** Allows one prompt at a time, so that a page cannot flood the screen with dialogs. */
  private async promptForConsent(command: readonly string[]): Promise<boolean> {
    if (this.isPrompting) return false
    this.isPrompting = true
    return this.ports.mayRun(commandLine(command)).finally(() => (this.isPrompting = false))
  }

  private async add({ clusterId, target }: NewReceiver): Promise<Result<Receiver, CommonErrorCode>> {
    const named =
      target.kind === 'command'
        ? ok({ name: commandLine(target.command), target })
        : await this.sealWebhookUrl(target.url)
    if (!named.ok) return named
    if (clusterId !== null && this.ports.nameOf(clusterId) === null)
      return fail('not-found', 'There is no such cluster.', 'It may have been removed.')
    if (this.all.length >= RECEIVER_LIMITS.receiversMax)
      return fail('too-large', `There are already ${RECEIVER_LIMITS.receiversMax} receivers.`, 'Remove one first.')
    const added = this.open({ id: randomBytes(4).toString('hex'), clusterId, alerts: [], ...named.value })
    const saved = this.save([...this.all, added])
    if (this.alerts !== null) this.sync(this.alerts)
    return saved.ok ? ok(toReceiver(added)) : saved
  }

  private async sealWebhookUrl(
    text: string,
  ): Promise<Result<Pick<StoredReceiver, 'name' | 'target'>, 'invalid-input'>> {
    const url = URL.canParse(text) ? new URL(text) : null
    if (url === null || !['http:', 'https:'].includes(url.protocol))
      return fail('invalid-input', 'This is not a webhook URL.', 'Begin it with https:// or http://.')
    if (/^[^?]*[,;]https?:\/\/|\shttps?:\/\//i.test(text.trim()))
      return fail('invalid-input', 'A webhook has one URL.', 'Add a receiver for each.')
    const sealed = await this.ports.secrets.seal(url.href)
    if (sealed === null && url.username + url.password + url.search !== '') {
      return fail(
        'invalid-input',
        'This address may hold a secret, and there is no secret store.',
        'Leave out user, password and query, or use a command.',
      )
    }
    return ok({ name: url.origin, target: { kind: 'webhook', url: sealed ?? url.href, isSealed: sealed !== null } })
  }

  private remove(receiverId: string): Result<null, CommonErrorCode> {
    const found = this.all.find(({ id }) => id === receiverId)
    if (found === undefined) return noSuchReceiver
    const saved = this.save(this.all.filter((each) => each !== found))
    if (!saved.ok) return saved
    found.outbox.close()
    this.ports.onFailure(found, null)
    return saved
  }

  private open({ alerts, ...receiver }: StoredReceiver): ActiveReceiver {
    const { nowMs, nameOf, summaryOf, onFailure } = this.ports
    let reportedReason: string | null = null
    const outbox: Outbox = new Outbox(alerts, {
      nowMs,
      payloadOf: (alert) =>
        toAlertPayload(alert, nameOf(alert.clusterId) ?? alert.clusterId, summaryOf(alert.clusterId)),
      send: (message, stop) => this.send(receiver.target, message, stop),
      onIdle: () => {
        const reason = outbox.state().failure?.reason ?? null
        if (reason !== reportedReason) onFailure(receiver, (reportedReason = reason))
        this.save(this.all)
      },
    })
    return { ...receiver, outbox }
  }

  private async send(target: StoredReceiver['target'], message: string, stop: AbortSignal): Promise<Delivery> {
    if (target.kind === 'command' || !target.isSealed) return deliver(target, message, stop)
    const url = await this.ports.secrets.unseal(target.url).catch(() => null)
    return url === null
      ? notDelivered('The secret store cannot decrypt the address.')
      : deliver({ kind: 'webhook', url }, message, stop)
  }

  private save(all: readonly ActiveReceiver[]): Result<null, 'internal'> {
    const written = writeList(
      this.stored,
      all.map(({ outbox, ...receiver }) => ({ ...receiver, alerts: outbox.toStored() })),
    )
    if (written.ok) this.all = all
    this.publishChange()
    return written
  }

  private publishChange(): void {
    for (const listener of this.listeners) listener()
  }
}
