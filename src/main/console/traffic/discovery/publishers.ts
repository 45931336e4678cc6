/** Starts and stops DNS, the HTTP checks and the publication to Consul, as they are stored or declared. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { declaredError } from '#contract/declared'
import {
  PUBLISHERS,
  publishingSchema,
  type discoveryContract,
  type DiscoveryStatus,
  type Publisher,
  type Publishing,
} from '#contract/discovery'
import type { Log, SecretStore } from '#contract/ports'
import { english, errorText, fail, ok, t, TextError, textOf, type Result, type Text } from '#core/base'
import type { Handlers } from '#wire/handlers'
import { sealSecret, storedSecretSchema, unsealSecret, whyUnreadable } from '../../platform/stored-secret'
import type { Notices } from '../../platform/system'
import type { ConsulTarget } from './consul'
import type { Directory, RunningPublisher } from './directory'

export const storedPublishingSchema = v.object({
  ...publishingSchema.entries,
  consulToken: storedSecretSchema,
  consulNames: v.array(v.string()),
})
export type StoredPublishing = v.InferOutput<typeof storedPublishingSchema>
export const NOTHING_PUBLISHED: StoredPublishing = {
  dns: null,
  checks: null,
  consul: null,
  consulToken: { kind: 'none' },
  consulNames: [],
}

interface Targets extends Omit<Publishing, 'consul'> {
  readonly consul: ConsulTarget | null
}
export type DeclaredPublishing = { readonly [Each in Publisher]?: NonNullable<Targets[Each]> }

export interface PublisherPorts {
  readonly stored: { get(): StoredPublishing; set(content: StoredPublishing): Result<null> }
  readonly secrets: SecretStore
  readonly log: Log
  readonly directory: Directory
  readonly isActive: () => boolean
  /** The listeners that flags of `quorate serve` set. They override the file. */
  readonly flags: DeclaredPublishing
  readonly notices: Pick<Notices, 'raise' | 'withdraw'>
}

/** A port that is in use may be released soon, as by a predecessor that is stopping. */
const RETRY_MS = 5_000

export class Publishers {
  readonly #ports: PublisherPorts
  readonly #running = new Map<Publisher, { readonly target: unknown; readonly publisher: RunningPublisher }>()
  readonly #errors: Partial<Record<Publisher, string>> = {}
  #declared: { readonly file: string; readonly targets: DeclaredPublishing } = { file: '', targets: {} }
  /** Undefined until it is unsealed or set. */
  #token: string | null | undefined
  #isStarted = false
  #retry: NodeJS.Timeout | undefined
  #queue: Promise<unknown> = Promise.resolve()

  constructor(ports: PublisherPorts) {
    this.#ports = ports
  }

  readonly handlers = {
    'discovery.status': () => this.#inTurn(() => ok(this.status())),
    'discovery.configure': ({ consul, ...listeners }) =>
      this.#inTurn(async () => {
        const changes: Partial<Targets> = {
          ...listeners,
          ...(consul !== undefined && { consul: consul && { token: null, ...consul } }),
        }
        const changed = PUBLISHERS.filter((each) => each in changes)
        if (changed.some((each) => each in this.#ports.flags))
          return fail(
            'declared',
            t`This setting is controlled by a \`quorate serve\` flag.`,
            t`Start the server without that flag.`,
          )
        if (changed.some((each) => each in this.#declared.targets))
          return declaredError(t`This setting`, this.#declared.file)
        const result = await this.#change(changed, { ...(await this.#targets()), ...changes })
        await this.#apply()
        return result.ok ? ok(this.status()) : result
      }),
  } satisfies Handlers<Pick<typeof discoveryContract, 'discovery.status' | 'discovery.configure'>>

  get isOn(): boolean {
    return this.#running.size > 0
  }

  status(): DiscoveryStatus {
    const declared = { ...this.#declared.targets, ...this.#ports.flags }
    const { dns, checks, consul } = { ...this.#ports.stored.get(), ...declared }
    return {
      dns,
      checks,
      consul: consul && { url: consul.url.replace(/\?.*/, '?…'), node: consul.node },
      errors: { ...this.#errors },
      declared: PUBLISHERS.filter((each) => each in declared),
    }
  }

  /** Resolves once the ports are open. It does not wait for Consul. */
  start(): Promise<void> {
    this.#isStarted = true
    return this.#inTurn(() => this.#apply())
  }

  declare(file: string, targets: DeclaredPublishing): void {
    this.#declared = { file, targets }
    void this.#inTurn(() => this.#apply())
  }

  refresh(): void {
    for (const { publisher } of this.#running.values()) publisher.refresh?.()
  }

  async close(): Promise<void> {
    this.#isStarted = false
    clearTimeout(this.#retry)
    await Promise.all([...this.#running.values()].map(async ({ publisher }) => publisher.close(false)))
    this.#running.clear()
  }

  #inTurn<Value>(work: () => Value | Promise<Value>): Promise<Value> {
    const done = this.#queue.then(work)
    this.#queue = done.catch(() => undefined)
    return done
  }

  async #targets(): Promise<Targets> {
    const { dns, checks, consul, consulToken } = this.#ports.stored.get()
    this.#token ??= await unsealSecret(this.#ports.secrets, consulToken)
    return {
      dns,
      checks,
      consul: consul && { ...consul, token: this.#token },
      ...this.#declared.targets,
      ...this.#ports.flags,
    }
  }

  /** Saves the changes only if all of them work. */
  async #change(
    changed: readonly Publisher[],
    targets: Targets,
  ): Promise<Result<null, 'publisher-failed' | 'internal'>> {
    const { stored, secrets } = this.#ports
    for (const each of this.#isStarted ? changed : []) {
      const error = await this.#switch(each, targets, true)
      if (error !== null) return fail('publisher-failed', error, t`The setting was not changed.`)
    }
    const { token = null, url = '', node = '' } = targets.consul ?? {}
    const consul = changed.includes('consul') && {
      consul: targets.consul && { url, node },
      consulToken: await sealSecret(secrets, token),
    }
    const listeners = Object.fromEntries(
      changed.filter((each) => each !== 'consul').map((each) => [each, targets[each]]),
    )
    const saved = stored.set({ ...stored.get(), ...listeners, ...consul })
    if (!saved.ok) return fail('internal', textOf(saved.error, 'message'), textOf(saved.error, 'hint'))
    if (consul) this.#token = token
    return ok(null)
  }

  async #apply(): Promise<void> {
    if (!this.#isStarted) return
    clearTimeout(this.#retry)
    const targets = await this.#targets()
    let hasFailed = false
    for (const each of PUBLISHERS) {
      const error = await this.#switch(each, targets, false)
      if (error !== null) this.#report(each, error)
      else if (each !== 'consul' || targets.consul === null) this.#report(each, null)
      hasFailed ||= error !== null
    }
    if (hasFailed) this.#retry = setTimeout(() => void this.#inTurn(() => this.#apply()), RETRY_MS).unref()
  }

  /** Returns why the publisher could not start; null if it runs as wanted. */
  async #switch(name: Publisher, targets: Targets, mustWork: boolean): Promise<Text | null> {
    const [old, target] = [this.#running.get(name), targets[name]]
    if (isDeepStrictEqual(old?.target ?? null, target)) return null
    this.#running.delete(name)
    // A new token or authority leaves the entries where they are.
    const placeOf = (each: unknown): unknown => ({ ...(each as object), token: null, ca: null })
    const moves = !isDeepStrictEqual(placeOf(old?.target), placeOf(target))
    await Promise.resolve(old?.publisher.close(moves)).catch((error: Error) =>
      this.#ports.log.warn(`The entries in Consul could not be removed. ${error.message}`),
    )
    try {
      const publisher = await this.#open(name, targets, mustWork)
      if (publisher && this.#isStarted) this.#running.set(name, { target, publisher })
      else await publisher?.close(false)
      return null
    } catch (error) {
      return errorText(error)
    }
  }

  async #open(name: Publisher, { dns, checks, consul }: Targets, mustWork: boolean): Promise<RunningPublisher | null> {
    const { directory, isActive, stored } = this.#ports
    if (name === 'dns') return dns && (await import('./dns-server')).startDns(dns, directory)
    if (name === 'checks') return checks && (await import('./check-server')).startChecks(checks, directory)
    // Consul would only say that the token is wrong.
    const isUnread = consul?.token === null && !mustWork && !('consul' in this.#declared.targets)
    const why = isUnread ? whyUnreadable(this.#ports.secrets, stored.get().consulToken) : undefined
    if (why) throw new TextError(textOf(why, 'message'))
    const published = {
      get: () => stored.get().consulNames,
      set: (consulNames: string[]) => {
        if (!isDeepStrictEqual(consulNames.toSorted(), stored.get().consulNames))
          stored.set({ ...stored.get(), consulNames: consulNames.toSorted() })
      },
    }
    const onError = (error: Text | null): void => this.#report(name, error)
    return (
      consul && (await import('./consul')).startConsul(consul, { directory, isActive, published, onError }, mustWork)
    )
  }

  #report(name: Publisher, reason: Text | null): void {
    const { notices } = this.#ports
    if ((this.#errors[name] ?? null) === (reason && english(reason))) return
    if (reason === null) {
      Reflect.deleteProperty(this.#errors, name)
      return notices.withdraw(`discovery-${name}`)
    }
    this.#errors[name] = english(reason)
    notices.raise(`discovery-${name}`, 'warning', `notice.discovery-${name}`, { reason }, false)
  }
}
