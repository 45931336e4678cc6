/** The canaries that the user has enabled, and the handlers that start and stop them. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { canaryContract, CanaryStatus } from '#contract/canary'
import type { ClusterView } from '#contract/clusters'
import { clusterId as clusterIdSchema } from '#contract/fields'
import type { NewLogin } from '#contract/operation-settings'
import type { SecretStore } from '#contract/ports'
import { asSentence, bySurface, fail, joined, mapText, ok, t, TextError, textOf, type Result } from '#core/base'
import type { CanaryResult, NodeObservation } from '#core/observation'
import { derive } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import type { AttachedCluster } from '..'
import { defineCollection, type Collection } from '../../platform/resources'
import { isLocked, readSecret, sealedFields, whyMissing, withSealed } from '../../platform/stored-secret/held'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { serverKeyIn } from '../connection/entry-probe'
import type { CanaryConnection, ConnectionConfig } from '../engine'
import { connect, writeOnce } from './connection'
import { writableLeader } from './leader'
import { CANARY_LIMITS, CanaryWriter } from './writer'

const entrySchema = v.object({ clusterId: clusterIdSchema, user: v.nullable(v.string()), ...sealedFields })
export type StoredCanary = v.InferOutput<typeof entrySchema>

export const canaryCollection = defineCollection<StoredCanary>({
  kind: 'canary',
  stored: { file: 'canaries', entry: entrySchema },
  key: ({ clusterId }) => clusterId,
  countMax: Infinity,
  sharing: 'this-server',
  onDetach: 'remove',
})

type View = Pick<ClusterView, 'moment' | 'derivation'>

interface Running {
  readonly entry: StoredCanary
  readonly writer: CanaryWriter
}

export interface CanaryPorts {
  readonly secrets: SecretStore
  readonly nowMs: () => number
  readonly stored: Collection<StoredCanary>
  /** Null if the cluster is not attached. */
  readonly attached: (clusterId: string) => AttachedCluster | null
  readonly viewOf: (clusterId: string) => ClusterView
}

const NO_CANARY = fail(
  'no-canary',
  t`This kind of cluster does not support canary writes.`,
  bySurface('`quorate cluster canary --help` lists the engines that have one.', ''),
)

export class Canaries {
  readonly #ports: CanaryPorts
  readonly #running = new Map<string, Running>()
  #isClosed = false

  constructor(ports: CanaryPorts) {
    this.#ports = ports
    ports.stored.watch((origin) => {
      // A reload recreates all entries. A canary that is started again gets a new writer, even with an equal entry.
      const isSame = origin === 'file' ? isDeepStrictEqual : Object.is
      for (const [clusterId, { entry, writer }] of this.#running) {
        const current = ports.stored.get(clusterId)
        if (current && isSame(entry, current)) this.#running.set(clusterId, { entry: current, writer })
        else this.disconnect(clusterId)
      }
    })
  }

  readonly handlers = {
    'canary.status': ({ clusterId }) => this.#status(clusterId),
    'canary.start': async ({ clusterId, auth, passwordFile }, { caller }) => {
      const login = auth && { ...auth, ...(caller.channel === 'terminal' && passwordFile && { passwordFile }) }
      const tested = await this.test(clusterId, login)
      if (!tested.ok) return tested
      const saved = this.#ports.attached(clusterId) === null ? NO_CANARY : this.#ports.stored.set(tested.value.entry)
      if (saved.ok) this.#running.set(clusterId, tested.value)
      else tested.value.writer.close()
      return saved.ok ? this.#status(clusterId) : saved
    },
    'canary.stop': ({ clusterId }) => {
      const saved = this.#ports.stored.assign(clusterId, null)
      return saved.ok ? this.#status(clusterId) : saved
    },
  } satisfies Handlers<typeof canaryContract>

  /**
   * Writes once, if there is a leader, and stores nothing. `trial` is a connection that is not in use yet. The caller
   * closes the writer.
   */
  async test(
    clusterId: string,
    login: NewLogin | null,
    trial?: AttachedCluster,
  ): Promise<Result<Running, 'no-canary' | 'canary-failed'>> {
    const { secrets, attached, viewOf } = this.#ports
    const cluster = trial ?? attached(clusterId)
    if (cluster?.engine.canaryTarget === undefined) return NO_CANARY
    const fields = { clusterId, user: login?.user ?? null }
    const entry = await withSealed(secrets, fields, login?.password ?? '', login?.passwordFile)
    const [writer, moment] = [this.#createWriter(entry, trial), trial?.observed.moment()]
    const view = moment ? { moment, derivation: derive(moment, moment.atMs) } : viewOf(clusterId)
    await withTimeoutOr(
      writer.step(writableLeader(view, cluster.observed.canaryGroupId)),
      CANARY_LIMITS.connectMs + CANARY_LIMITS.blockedAfterMs,
      undefined,
    )
    const { result } = writer
    if (result?.outcome !== 'failed') return ok({ entry, writer })
    writer.close()
    return fail(
      'canary-failed',
      t`The canary cannot write: ${mapText(textOf(result, 'error'), asSentence)}`,
      joined(
        t`Check the canary’s login, and that it has permission to write to ${cluster.engine.canaryTarget}.`,
        bySurface(
          `docs/reference/engines/${cluster.engine.id}.md has the commands that set both up.`,
          t`For the commands that set up the login and its permission, see the links on the guide’s privileges page.`,
        ),
      ),
    )
  }

  /** Advances the cluster's canary, if it has one. Call it with each new view. */
  observe(view: View): void {
    const { clusterId } = view.moment
    const entry = this.#ports.stored.get(clusterId)
    if (entry === undefined || this.#isClosed) return
    const running = this.#running.get(clusterId) ?? { entry, writer: this.#createWriter(entry) }
    this.#running.set(clusterId, running)
    // A locked password says nothing about the cluster, so the canary waits without a result.
    if (isLocked(this.#ports.secrets, entry)) return
    void running.writer.step(writableLeader(view, this.#ports.attached(clusterId)?.observed.canaryGroupId))
  }

  /** Keeps the canaries writing between views. */
  tick(lastViewOf: (clusterId: string) => View | null): void {
    for (const clusterId of this.#running.keys()) {
      const view = lastViewOf(clusterId)
      if (view !== null) this.observe(view)
    }
  }

  annotate(observation: NodeObservation): NodeObservation {
    return this.#running.get(observation.clusterId)?.writer.annotate(observation) ?? observation
  }

  /**
   * Writes once through an entry point, on a new connection that must reach this member. Null unless the member
   * confirms the canary's own writes: any other result would not be the entry point's.
   */
  async writeThrough(
    clusterId: string,
    memberId: string,
    address: string,
    accessOf: () => Promise<ConnectionConfig>,
  ): Promise<CanaryResult['outcome'] | null> {
    const [running, cluster] = [this.#running.get(clusterId), this.#ports.attached(clusterId)]
    if (!cluster || !running?.writer.isConfirmedBy(memberId)) return null
    const leader = writableLeader(this.#ports.viewOf(clusterId), cluster.observed.canaryGroupId)
    const serverKey = leader?.nodeId === memberId ? serverKeyIn(leader) : undefined
    const { openCanary } = await cluster.engine.driver()
    if (serverKey === undefined || openCanary === undefined) return null
    const open = async (): Promise<CanaryConnection> => {
      const [auth, access] = [await this.#loginOf(running.entry), await accessOf()]
      const only = { serverKey, auth: access.auth }
      return connect(openCanary, { endpoint: address, clientAddress: address, only }, { ...access, auth })
    }
    const outcome = await writeOnce(open())
    if (outcome === 'confirmed' || outcome === 'refused') running.writer.count(memberId, outcome)
    return running.writer.isConfirmedBy(memberId) ? outcome : null
  }

  writerOf(clusterId: string): CanaryWriter | undefined {
    return this.#running.get(clusterId)?.writer
  }

  /** The next write reconnects. */
  disconnect(clusterId: string): void {
    this.#running.get(clusterId)?.writer.close()
    this.#running.delete(clusterId)
  }

  close(): void {
    this.#isClosed = true
    for (const { writer } of this.#running.values()) writer.close()
  }

  #createWriter(entry: StoredCanary, trial?: AttachedCluster): CanaryWriter {
    return new CanaryWriter(async ({ source: { endpoint }, clientAddress }) => {
      const attached = trial ?? this.#ports.attached(entry.clusterId)
      const auth = await this.#loginOf(entry)
      const openCanary = (await attached?.engine.driver())?.openCanary
      const access = openCanary && attached?.observed.connectionConfigFor(endpoint, auth)
      if (!openCanary || !access)
        throw new TextError(
          t`Quorate will not send the password to ${endpoint} until you add that address to the cluster’s addresses.`,
        )
      return connect(openCanary, { endpoint, clientAddress }, access)
    }, this.#ports.nowMs)
  }

  async #loginOf(entry: StoredCanary): Promise<ConnectionConfig['auth']> {
    const password = await readSecret(this.#ports.secrets, entry)
    if (password !== null) return entry.user === null ? null : { user: entry.user, password }
    const why = whyMissing(this.#ports.secrets, entry)
    throw new TextError(why ? textOf(why, 'message') : t`The canary’s password was not saved on this machine.`)
  }

  #status(clusterId: string): Result<CanaryStatus, 'no-canary'> {
    const [target, stored] = [this.#ports.attached(clusterId)?.engine.canaryTarget, this.#ports.stored.get(clusterId)]
    if (target === undefined) return NO_CANARY
    return ok({
      isOn: stored !== undefined,
      target,
      user: stored?.user ?? null,
      isInMemory: stored?.sealed === null && stored.file === undefined,
      result: this.#running.get(clusterId)?.writer.result ?? null,
    })
  }
}
