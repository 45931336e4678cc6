/** The receivers that the user has set up, each with its outbox. */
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
import type { Sentence } from '../../../../core/observe'
import type { Handlers } from '../../../../wire/handlers'
import { readList, writeList, type KeptList } from '../kept-list'
import { deliver, notDelivered, type Delivery } from './deliver'
import { letterOf } from './message'
import { entrySchema, Outbox } from './outbox'

const keptSchema = v.object({
  id: v.string(),
  clusterId: v.nullable(v.string()),
  name: v.string(),
  alerts: v.fallback(v.array(entrySchema), []),
  target: v.variant('kind', [
    v.object({ kind: v.literal('webhook'), url: v.string(), isSealed: v.boolean() }),
    v.object({ kind: v.literal('command'), command: commandSchema }),
  ]),
})
type Kept = v.InferOutput<typeof keptSchema>
type Opened = Omit<Kept, 'alerts'> & { readonly outbox: Outbox }

export interface ReceiversPorts {
  readonly kept: KeptList
  readonly secrets: SecretStore
  readonly nowMs: () => number
  /** Null if there is no such cluster. */
  readonly nameOf: (clusterId: string) => string | null
  /** The one sentence of a cluster, if it has been observed. */
  readonly sentenceOf: (clusterId: string) => Sentence | undefined
  /** Asks a person, outside of any page, whether this command may run. */
  readonly mayRun: (line: string) => Promise<boolean>
  /** A receiver has begun to fail, or fails for another reason. Null: it fails no longer. */
  readonly onFailure: (receiver: Pick<Receiver, 'id' | 'name'>, reason: string | null) => void
}

const noSuchReceiver = fail('not-found', 'There is no such receiver.', 'It may have been removed.')
const shown = ({ id, clusterId, name, target, outbox }: Opened): Receiver => ({
  id,
  clusterId,
  kind: target.kind,
  name,
  ...outbox.state(),
})

export class Receivers {
  private readonly ports: ReceiversPorts
  private readonly listeners = new Set<() => void>()
  private all: readonly Opened[]
  /** Null until `follow` is called: no alert is sent before. */
  private alerts: readonly AlertState[] | null = null
  private isAsking = false

  constructor(ports: ReceiversPorts) {
    this.ports = ports
    this.all = readList(ports.kept, keptSchema).map((each) => this.open(each))
  }

  readonly handlers = {
    'receivers.list': () => ok(this.all.map(shown)),
    'receivers.add': async (wanted) => {
      if (wanted.target.kind === 'webhook' || (await this.ask(wanted.target.command))) return this.add(wanted)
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
      const push = (): void => sink.push(this.all.map(shown))
      push()
      this.listeners.add(push)
      return ok(() => void this.listeners.delete(push))
    },
  } satisfies Handlers<typeof receiversContract>

  /** In place of those above, for the command line: who types a command has seen it. */
  readonly terminalHandlers = { 'receivers.add': (wanted: NewReceiver) => this.add(wanted) }

  /** Takes all alerts that are open now. */
  follow(alerts: readonly AlertState[]): void {
    this.alerts = alerts
    for (const { clusterId, outbox } of this.all)
      outbox.follow(alerts.filter((alert) => (clusterId ?? alert.clusterId) === alert.clusterId))
    if (this.all.length > 0) this.changed()
  }

  forget(clusterId: string): void {
    for (const each of this.all) if (each.clusterId === clusterId) this.remove(each.id)
  }

  /** The next console delivers what still waits. */
  close(): void {
    for (const { outbox } of this.all) outbox.close()
    if (this.all.length > 0) this.keep(this.all)
  }

  /** One question at a time: a page cannot bury the screen in dialogs. */
  private async ask(command: readonly string[]): Promise<boolean> {
    if (this.isAsking) return false
    this.isAsking = true
    return this.ports.mayRun(commandLine(command)).finally(() => (this.isAsking = false))
  }

  private async add({ clusterId, target }: NewReceiver): Promise<Result<Receiver, CommonErrorCode>> {
    const named =
      target.kind === 'command' ? ok({ name: commandLine(target.command), target }) : await this.sealed(target.url)
    if (!named.ok) return named
    if (clusterId !== null && this.ports.nameOf(clusterId) === null)
      return fail('not-found', 'There is no such cluster.', 'It may have been removed.')
    if (this.all.length >= RECEIVER_LIMITS.receiversMax)
      return fail('too-large', `There are ${RECEIVER_LIMITS.receiversMax} receivers already.`, 'Remove one first.')
    const added = this.open({ id: randomBytes(4).toString('hex'), clusterId, alerts: [], ...named.value })
    const kept = this.keep([...this.all, added])
    if (this.alerts !== null) this.follow(this.alerts)
    return kept.ok ? ok(shown(added)) : kept
  }

  private async sealed(text: string): Promise<Result<Pick<Kept, 'name' | 'target'>, 'invalid-input'>> {
    const url = URL.canParse(text) ? new URL(text) : null
    if (url === null || !['http:', 'https:'].includes(url.protocol))
      return fail('invalid-input', 'This is no address of a webhook.', 'Begin it with https:// or http://.')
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
    const kept = this.keep(this.all.filter((each) => each !== found))
    if (!kept.ok) return kept
    found.outbox.close()
    this.ports.onFailure(found, null)
    return kept
  }

  private open({ alerts, ...receiver }: Kept): Opened {
    const { nowMs, nameOf, sentenceOf, onFailure } = this.ports
    let told: string | null = null
    const outbox: Outbox = new Outbox(alerts, {
      nowMs,
      letterOf: (alert) => letterOf(alert, nameOf(alert.clusterId) ?? alert.clusterId, sentenceOf(alert.clusterId)),
      send: (message, stop) => this.send(receiver.target, message, stop),
      onRest: () => {
        const reason = outbox.state().failure?.reason ?? null
        if (reason !== told) onFailure(receiver, (told = reason))
        this.keep(this.all)
      },
    })
    return { ...receiver, outbox }
  }

  private async send(target: Kept['target'], message: string, stop: AbortSignal): Promise<Delivery> {
    if (target.kind === 'command' || !target.isSealed) return deliver(target, message, stop)
    const url = await this.ports.secrets.unseal(target.url).catch(() => null)
    return url === null
      ? notDelivered('The secret store does not open the address.')
      : deliver({ kind: 'webhook', url }, message, stop)
  }

  private keep(all: readonly Opened[]): Result<null, 'internal'> {
    const written = writeList(
      this.ports.kept,
      all.map(({ outbox, ...receiver }) => ({ ...receiver, alerts: outbox.kept() })),
    )
    if (written.ok) this.all = all
    this.changed()
    return written
  }

  private changed(): void {
    for (const listener of this.listeners) listener()
  }
}
