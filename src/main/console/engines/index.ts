/** The engines domain: externally run clusters, which are attached by their members' addresses and then observed. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { attachingContract } from '#contract/attaching'
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import type { CommonErrorCode } from '#contract/define'
import type { enginesContract, ConnectionErrorCode, PasswordFiles, Target } from '#contract/engines'
import { bySurface, fail, nameKey, ok, t, type Failure, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { CallContext, Handlers } from '#wire/handlers'
import type { OperableCluster } from '../operations/ports'
import { runStaggered } from '../platform/time/staggered'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { Attachment } from './attach/attachment'
import { planDeclarations, withKnownEngines, type DeclaredList, type DeclaredTarget } from './attach/declared'
import { attachingHandlers } from './attach/handlers'
import { identityOf, isSameCluster, type DetachedList } from './attach/cluster-identity'
import { PendingSecrets } from './attach/pending-secrets'
import { MEMBERS_MAX } from './limits'
import { operableCluster } from './operable'
import { chooseDue } from './polling/due'
import { tunnelsTo, type EnginesPorts } from './ports'
import { withAllMembers } from './attach/connection-test'
import { Connector, type ChangeOptions, type Prepared } from './attach/connector'
import { passwordFilesOf, recordSchema, secretsOf, type EngineRecord } from './attach/stored-record'
import { changesRecipients } from './attach/target-change'
import { engineOf, KNOWN_ENGINES } from './driver-table'
import { failAs } from './connection/errors'

export { draftFromAddress, exampleAddress, describeAddressFormats, parseAddress, type Address } from './attach/address'
export { withActualEngine } from './attach/actual-engine'
export { detectEngineAtHost, findEnginesOnHost } from './attach/handlers'
export type { CanaryConnection, Engine } from './engine'
export { declaredManager } from './managers/known'
export { canFire } from './applicable-rules'
export { ObservedCluster } from './polling/observed-cluster'
export { loadTls } from './connection/tls'
export { tunnelsTo, type EnginesPorts, type PodReference, type Tunnels } from './ports'
export { runConnectionTest } from './attach/connection-test'
export { engineOf, ENGINES, KNOWN_ENGINES } from './driver-table'

/** Of the attached clusters, those that are stored: each change to one rewrites the whole list. */
const STORED_CLUSTERS_MAX = 200
/** The first polls are spread by this much per cluster, since each opens connections. */
const FIRST_POLL_SLOT_MS = 5
/**
 * The batch size for grouping clusters by engine, which saves CPU time. Larger batches cause load spikes.
 */
const GROUPED_MAX = 100
/** How long a new declared cluster may delay the others, while its engine is told from a fork. */
const DETECTION_TIMEOUT_MS = 3_000
type Refusal = Result<never, 'name-taken' | 'already-attached' | 'too-large' | 'not-found'>

const failed = <Code extends string>(failure: Failure<Code>) => failAs(failure.code, failure)
/** The disk write failed, and nothing was changed. */
const saveFailed = (failure: Failure) => failAs('internal', failure)
const notFound = (clusterId: string) =>
  fail('not-found', t`No attached cluster has the id ${clusterId}.`, t`The cluster may have been detached.`)
export const nameTaken = (name: string) =>
  fail('name-taken', t`A cluster named ${name} already exists.`, t`Choose another name.`)

/** A page must not make the console read a file of its choice. */
const allowedFiles = (files: PasswordFiles | undefined, { caller }: CallContext): PasswordFiles =>
  files !== undefined && caller.channel === 'terminal' ? files : {}

interface Ports extends EnginesPorts {
  readonly clusters: EnginesPorts['clusters'] & DetachedList & DeclaredList
  readonly onDetached: (clusterId: string, keepsHistory?: boolean) => void
  /** Called before a cluster is listed. It may have its former id. */
  readonly onAttaching: (clusterId: string) => void
  readonly onReconnected: (clusterId: string) => void
  /** True if other domains store secrets that they send through the cluster's connection. */
  readonly hasOtherSecrets: (clusterId: string) => boolean
}

/** What other domains may use of an attached cluster. `target` has no secrets. */
export type AttachedCluster = Pick<Attachment, 'engine' | 'observed'> & { readonly target: Target }

export class Engines {
  readonly #ports: Ports
  readonly #attached = new Map<string, Attachment>()
  /** The clusters of the rounds that have yet to begin. An overloaded console does not queue them again. */
  readonly #queued = new Set<Attachment>()
  #roundCount = 0
  #openRounds = 0
  #lastRound: Promise<void> = Promise.resolve()
  /** By id: what each cluster of the configuration file was last connected with. */
  #declared: ReadonlyMap<string, unknown> = new Map()
  #isClosed = false
  #attaching: Promise<unknown> = Promise.resolve()
  readonly connector: Connector
  readonly #pendingSecrets: PendingSecrets
  readonly handlers

  constructor(ports: Ports) {
    this.#ports = ports
    this.connector = new Connector(ports, () => [...this.#attached.values()].map(({ record }) => record))
    this.#pendingSecrets = new PendingSecrets(ports.secrets)
    this.handlers = { ...this.#handlers, ...attachingHandlers(ports, this.#pendingSecrets) } satisfies Handlers<
      typeof enginesContract & typeof attachingContract
    >
  }

  readonly #handlers = {
    'engines.known': async () => ok(KNOWN_ENGINES),
    'engines.probe': async ({ target: given, held }) => {
      const target = await this.#pendingSecrets.withPassword(given, held)
      if (!target.ok) return target
      const actual = await this.connector.withActualEngine(target.value)
      const tested = await this.connector.test(actual)
      return tested.ok
        ? ok(
            await withAllMembers(
              tested.value.report,
              tested.value.engine,
              actual,
              this.#ports.nowMs,
              tunnelsTo(given, this.#ports),
              tested.value.trust,
            ),
          )
        : failed(tested.error)
    },
    'engines.attach': ({ name, target, held, passwordFiles, allowDown }, context) =>
      this.#pendingSecrets.consume(target, held, (withPassword) =>
        this.inTurn(async () => {
          const prepared = await this.prepareNew(name, withPassword, allowedFiles(passwordFiles, context), allowDown)
          return prepared.ok ? this.connect(prepared.value, this.#save) : prepared
        }),
      ),
    'engines.authenticate': ({ clusterId, target, held, passwordFiles }, context) =>
      this.#pendingSecrets.consume(target, held, async (withPassword) => {
        const before = this.recordOf(clusterId)
        return before && changesRecipients(before, target) && this.#ports.hasOtherSecrets(clusterId)
          ? fail(
              'forbidden',
              t`Changing the address, tunnel or TLS setting could expose the cluster's other stored logins to someone else.`,
              bySurface(
                'Make that change with `quorate cluster set`, which asks about them.',
                t`Make that change under Edit connection in the cluster’s Settings tab, where you will be asked what to do with those logins.`,
              ),
            )
          : this.#reconnect(clusterId, withPassword, allowedFiles(passwordFiles, context))
      }),
    'engines.addEndpoint': async ({ clusterId, endpoint }) => {
      const attached = this.#attached.get(clusterId)
      if (attached === undefined) return notFound(clusterId)
      const {
        target,
        record: { membership },
      } = attached
      if (target === null) return failed(attached.secretError)
      if (membership.given.length >= MEMBERS_MAX)
        return fail(
          'too-large',
          t`The cluster already has ${MEMBERS_MAX} addresses.`,
          t`Remove a member that no longer exists.`,
        )
      return this.#reconnect(
        clusterId,
        { ...target, endpoints: [...new Set([...membership.given, endpoint])] },
        passwordFilesOf(attached.record),
        { endpointsToTest: [endpoint], isConfirmed: true },
      )
    },
    'engines.forget': async ({ clusterId, nodeId }) => {
      const attached = this.#attached.get(clusterId)
      if (attached === undefined) return notFound(clusterId)
      const { engine, observed } = attached
      const member = observed.expected.find(({ id }) => id === nodeId)
      if (member === undefined)
        return fail('not-found', t`The cluster has no such member.`, t`The member may already have been removed.`)
      const hint = t`Remove the member with the ${engine.name} tools first.`
      if (engine.forgetsMembers !== true)
        return fail('still-a-member', t`${engine.name} manages its own membership.`, hint)
      if (observed.expected.length === 1)
        return fail('still-a-member', t`${member.name} is the last member.`, t`Detach the cluster instead.`)
      const blockingMember = observed.forget(nodeId)
      return blockingMember === null
        ? ok(null)
        : fail(
            'still-a-member',
            blockingMember === member.name
              ? t`${blockingMember} is still responding.`
              : t`${blockingMember} still lists ${member.name} as a member.`,
            hint,
          )
    },
    'engines.trust': async ({ clusterId, endpoint, fingerprint }) => {
      const attached = this.#attached.get(clusterId)
      if (attached === undefined) return notFound(clusterId)
      if (!attached.trust.accept(endpoint, fingerprint))
        return fail(
          'not-found',
          t`${endpoint} shows no new certificate with that fingerprint.`,
          t`Check which certificate the member shows now.`,
        )
      const saved = this.#save(attached)
      // New connections do not wait after the logins that were refused.
      attached.replaceMembership(attached.record.membership)
      await this.observeAll(clusterId)
      return saved
    },
    'engines.detach': async ({ clusterId, deleteHistory = false }) => {
      const { clusters, onDetached } = this.#ports
      const attached = this.#attached.get(clusterId)
      if (attached === undefined && !(deleteHistory && clusters.detached().some(({ id }) => id === clusterId)))
        return notFound(clusterId)
      const removed =
        attached === undefined || deleteHistory
          ? clusters.remove(clusterId)
          : clusters.detach(clusterId, identityOf(attached.record))
      if (!removed.ok) return saveFailed(removed.error)
      attached?.close()
      this.#attached.delete(clusterId)
      onDetached(clusterId, !deleteHistory)
      for (const dropped of removed.value ?? []) onDetached(dropped, false)
      return ok(null)
    },
    'engines.detached': async () =>
      ok(this.#ports.clusters.detached().map(({ id, name, engine }) => ({ id, name, engine }))),
    'engines.target': async ({ clusterId }) => {
      const attached = this.#attached.get(clusterId)
      return attached === undefined
        ? notFound(clusterId)
        : ok({
            target: { ...attached.record.target, endpoints: attached.endpoints },
            secretsHeld: attached.secretsHeld,
          })
    },
  } satisfies Handlers<typeof enginesContract>

  /** Resumes observing every listed cluster that has a record, unless it is observed already. */
  async resume(): Promise<void> {
    const { clusters, log } = this.#ports
    for (const info of clusters.list()) {
      const record = clusters.recordOf(info.id)
      if (record === null || this.#attached.has(info.id)) continue
      const parsed = v.safeParse(recordSchema, record)
      const engine = parsed.success ? engineOf(parsed.output.target) : null
      if (!parsed.success || engine === null)
        log.warn(`${info.name} is not observed: its record was written by another version of Quorate.`)
      else this.#add(await Attachment.resume(this.#ports, engine, info, parsed.output))
    }
  }

  /**
   * Prepares to observe exactly these declared clusters, without polling any. `commit` then switches to them at
   * once. A cluster whose connection settings are unchanged keeps its connections. `ids` is by `nameKey`.
   */
  async prepareDeclared(
    file: string,
    targets: readonly DeclaredTarget[],
    keepsRecords = false,
  ): Promise<{ readonly ids: ReadonlyMap<string, string>; readonly commit: () => void }> {
    const { clusters, nowMs, onAttached, onDetached, onExpected } = this.#ports
    const resolved = await withKnownEngines(targets, clusters, (target) =>
      withTimeoutOr(this.connector.withActualEngine(target), DETECTION_TIMEOUT_MS, target),
    )
    const planned = planDeclarations(file, resolved, clusters, nowMs())
    const connections = new Map(
      planned.map(({ info, declared }) => [info.id, [declared.target, declared.certificates, declared.unavailable]]),
    )
    const opened = new Map<string, Attachment>()
    for (const { engine, info, record, declared } of planned)
      if (!isDeepStrictEqual(this.#declared.get(info.id), connections.get(info.id)))
        opened.set(
          info.id,
          declared.unavailable === undefined
            ? await Attachment.open(this.#ports, engine, info, record, secretsOf(declared.target))
            : Attachment.withheld(this.#ports, engine, info, record, declared.unavailable),
        )
    const commit = (): void => {
      if (this.#isClosed) return
      const removed = [...this.#declared.keys()].filter((id) => !connections.has(id))
      this.#declared = connections
      for (const id of [...removed, ...opened.keys()]) {
        this.#attached.get(id)?.close()
        this.#attached.delete(id)
      }
      clusters.declare(
        file,
        planned.map(
          ({ info: { isManaged: _isManaged, paused: _paused, isDeclared: _isDeclared, ...info }, record }) => ({
            ...info,
            record: this.#attached.get(info.id)?.record ?? record,
          }),
        ),
        keepsRecords,
      )
      const uncovered = removed.filter((id) => clusters.recordOf(id) !== null)
      for (const id of removed) if (!uncovered.includes(id)) onDetached(id, true)
      for (const [id, attached] of opened) this.#attached.set(id, attached)
      for (const { info, isNew } of planned) {
        onExpected(info.id, this.#attached.get(info.id)?.observed.expected ?? [])
        if (!isNew && opened.has(info.id)) this.#ports.onNewCredentials?.(info.id)
        if (!isNew) continue
        this.#ports.onAttaching(info.id)
        onAttached(info)
      }
      this.#poll([...opened.values()], opened.size * FIRST_POLL_SLOT_MS)
      if (uncovered.length > 0) void this.resume()
    }
    return { ids: new Map(planned.map(({ info }) => [nameKey(info.name), info.id])), commit }
  }

  /** Runs one attachment at a time: a duplicate shows only once the first has discovered its members. */
  inTurn<Value>(attach: () => Promise<Value>): Promise<Value> {
    const attached = this.#attaching.then(attach)
    this.#attaching = attached.catch(() => undefined)
    return attached
  }

  async prepareNew(name: string, target: Target, files: PasswordFiles, allowDown = false) {
    return (
      this.#whyNoRoom(name) ??
      this.connector.prepareNew(name, target, files, ({ report }) => allowDown && Boolean(report.mayBeDown))
    )
  }

  async prepareChange(clusterId: string, target: Target, files: PasswordFiles, options: ChangeOptions) {
    const current = this.#attached.get(clusterId)
    return current ? this.connector.prepareChange(current, target, files, options) : notFound(clusterId)
  }

  /** Why `connect` would fail now, or null. */
  refusal({ attachment: { info, engine }, identity, isNew }: Prepared): Refusal | null {
    if (this.#isClosed || (!isNew && (!this.has(info.id) || this.#declared.has(info.id)))) return notFound(info.id)
    const same = [...this.#attached.values()].find((each) =>
      each.info.id === info.id ? isNew : each.engine === engine && isSameCluster(identityOf(each.record), identity),
    )
    if (same === undefined) return isNew ? this.#whyNoRoom(info.name) : null
    const { name } = this.#listed(same)
    return fail(
      'already-attached',
      t`This cluster is already attached, as ${name}.`,
      t`Open the existing cluster from the cluster list.`,
    )
  }

  /** Switches to a prepared connection if `save` succeeds, without yielding in between. Then it polls the members. */
  async connect<Code extends string>(prepared: Prepared, save: (attachment: Attachment) => Result<null, Code>) {
    const { attachment, isNew, testedEndpoints } = prepared
    const [{ id }, refusal] = [attachment.info, this.refusal(prepared)]
    if (refusal !== null) return refusal
    if (isNew) this.#ports.onAttaching(id)
    const saved = save(attachment)
    if (!saved.ok) return saved
    this.#attached.get(id)?.close()
    this.#add(attachment)
    if (isNew) this.#ports.onAttached(attachment.info)
    else this.#ports.onReconnected(id)
    const hasMembers = attachment.record.membership.members.length > 0
    await (hasMembers ? this.observeAll(id) : attachment.observed.discover(testedEndpoints))
    if (this.#attached.get(id) === attachment) attachment.updateVersion()
    return ok(this.#listed(attachment))
  }

  /** Also of a cluster that is not observed. Null if it has no record that this version can read. */
  recordOf(clusterId: string): EngineRecord | null {
    const attached = this.#attached.get(clusterId)
    if (attached) return attached.record
    const parsed = v.safeParse(recordSchema, this.#ports.clusters.recordOf(clusterId))
    return parsed.success ? parsed.output : null
  }

  replaceMembership(clusterId: string, membership: EngineRecord['membership']): void {
    this.#attached.get(clusterId)?.replaceMembership(membership)
  }

  attachment(clusterId: string): Attachment | undefined {
    return this.#attached.get(clusterId)
  }

  has(clusterId: string): boolean {
    return this.#attached.has(clusterId)
  }

  readonly attached = (clusterId: string): AttachedCluster | null => {
    const found = this.#attached.get(clusterId)
    return found === undefined ? null : { engine: found.engine, observed: found.observed, target: found.record.target }
  }

  /** Returns null unless the cluster is attached. `view` derives its view from the observations so far. */
  async operable(info: ClusterInfo, view: () => ClusterView): Promise<OperableCluster | null> {
    const first = this.#attached.get(info.id)
    if (first === undefined) return null
    const current = (): Attachment => this.#attached.get(info.id) ?? first
    return operableCluster(current, {
      info,
      view,
      pollAll: () => this.observeAll(info.id),
      onRetired: (memberId) => this.#ports.onRetired?.(info.id, memberId),
    })
  }

  /** Returns a cluster's connection target, without its secrets. */
  targetOf(clusterId: string): Target | null {
    return this.#attached.get(clusterId)?.record.target ?? null
  }

  refusedHints(clusterId: string): readonly NodeObservation[] {
    return this.#attached.get(clusterId)?.observed.refusedHints ?? []
  }

  /** True if some secret is held in memory only, or is missing. */
  get hasUnsavedSecrets(): boolean {
    return [...this.#attached.values()].some(({ secretsHeld }) => secretsHeld === 'memory')
  }

  /**
   * Polls every member once, each at its own endpoint. A member with a poll in flight is not polled again, so this may
   * be called on every tick without awaiting the last call. Observations arrive one by one through `onObservation`.
   */
  async observeAll(clusterId: string): Promise<readonly NodeObservation[]> {
    const attached = this.#attached.get(clusterId)
    if (attached === undefined) return []
    await attached.reloadCertificates()
    const hadMembers = attached.observed.membership.members.length > 0
    const observations = await attached.observed.observeAll()
    // A declared cluster may respond for the first time.
    if (!hadMembers && attached.observed.membership.members.length > 0) await attached.observed.discover()
    if (this.#attached.get(clusterId) === attached) attached.updateVersion()
    return observations
  }

  /**
   * Polls the members of the clusters that are due, staggered over `withinMs`. A console that is less than a round
   * behind catches up, and one that is further behind skips rounds.
   */
  pollAll(withinMs = this.#attached.size * FIRST_POLL_SLOT_MS): void {
    const { due, postponed } = chooseDue([...this.#attached.values()], {
      number: this.#roundCount++,
      lengthMs: withinMs,
    })
    for (const { backlog } of new Set([...this.#queued, ...postponed])) backlog.onSkip()
    this.#poll(due, withinMs)
  }

  /** True until the last round has reached all of its clusters. */
  get isInRound(): boolean {
    return this.#openRounds > 0
  }

  /** Above 1 while the console is too busy to poll the cluster in time. */
  slowdownOf(clusterId: string): number {
    return this.#attached.get(clusterId)?.backlog.slowdown ?? 1
  }

  #poll(clusters: readonly Attachment[], withinMs: number): void {
    const due = clusters
      .filter((attached) => !this.#queued.has(attached))
      .map((attached, at) => ({ attached, group: Math.floor(at / GROUPED_MAX), engine: attached.engine.id }))
      .sort((one, other) => one.group - other.group || one.engine.localeCompare(other.engine))
      .map(({ attached }) => attached)
    if (due.length === 0) return
    const previous = this.#openRounds++ > 0 ? this.#lastRound : undefined
    for (const attached of due) {
      attached.startRound()
      this.#queued.add(attached)
    }
    const poll = (attached: Attachment): Promise<unknown> => {
      const { info, backlog } = attached
      backlog.onPoll()
      if (attached === due[0]) for (const each of due) this.#queued.delete(each)
      return this.observeAll(info.id).catch((error: unknown) => {
        this.#ports.log.error(
          `Observing ${info.name} stopped: ${error instanceof Error ? error.message : String(error)}`,
        )
      })
    }
    this.#lastRound = runStaggered(due, withinMs, poll, previous).finally(() => (this.#openRounds -= 1))
  }

  close(): void {
    this.#isClosed = true
    for (const attached of this.#attached.values()) attached.close()
    this.#attached.clear()
  }

  #add(attached: Attachment): void {
    this.#attached.set(attached.info.id, attached)
    this.#ports.onExpected(attached.info.id, attached.observed.expected)
  }

  #listed({ info }: Attachment): ClusterInfo {
    return this.#ports.clusters.list().find(({ id }) => id === info.id) ?? info
  }

  #whyNoRoom(name: string): Refusal | null {
    if (this.#ports.clusters.nameTaken(name)) return nameTaken(name)
    if (this.#attached.size - this.#declared.size < STORED_CLUSTERS_MAX) return null
    return fail(
      'too-large',
      t`${STORED_CLUSTERS_MAX} clusters are already attached.`,
      t`Detach a cluster that is no longer needed, or declare the clusters in a configuration file.`,
    )
  }

  readonly #save = ({ info, record }: Attachment): Result<null, 'internal'> => {
    const saved = this.#ports.clusters.add(info, record)
    return saved.ok ? saved : saveFailed(saved.error)
  }

  async #reconnect(
    clusterId: string,
    target: Target,
    files: PasswordFiles,
    options: ChangeOptions = {},
  ): Promise<Result<null, CommonErrorCode | ConnectionErrorCode>> {
    const engine = this.#attached.get(clusterId)?.engine.id ?? ''
    const prepared = await this.prepareChange(clusterId, { ...target, engine }, files, options)
    const connected = prepared.ok ? await this.connect(prepared.value, this.#save) : prepared
    if (connected.ok) return ok(null)
    const { code } = connected.error
    return failAs(code === 'already-attached' || code === 'name-taken' ? 'different-clusters' : code, connected.error)
  }
}
