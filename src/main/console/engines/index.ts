/** The engines domain: externally run clusters, which are attached by their members' addresses and then observed. */
import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { attachingContract } from '../../../contract/attaching'
import type { ClusterInfo, ClusterView } from '../../../contract/clusters'
import type { enginesContract, ConnectionErrorCode, PasswordFiles, Target } from '../../../contract/engines'
import { fail, nameKey, ok, type Failure, type Result } from '../../../core/base'
import type { NodeObservation } from '../../../core/observation'
import type { CallContext, Handlers } from '../../../wire/handlers'
import type { OperableCluster } from '../operations/ports'
import { runStaggered } from '../platform/time/staggered'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { Attachment } from './attach/attachment'
import { withActualEngine } from './attach/actual-engine'
import { planDeclarations, withKnownEngines, type DeclaredList, type DeclaredTarget } from './attach/declared'
import { attachingHandlers } from './attach/handlers'
import { findPreviousClusterId, identityOf, isSameCluster, type DetachedList } from './attach/cluster-identity'
import type { Engine } from './engine'
import { PendingSecrets } from './attach/pending-secrets'
import { MEMBERS_MAX } from './limits'
import { operableCluster } from './operable'
import { newMembership } from './polling/membership'
import { tunnelsTo, type EnginesPorts } from './ports'
import { runConnectionTest, withAllMembers, type ConnectionTestResult } from './attach/connection-test'
import {
  passwordFilesOf,
  recordSchema,
  sealSecrets,
  secretsOf,
  withoutSecrets,
  type EngineRecord,
} from './attach/stored-record'
import { engineOf, KNOWN_ENGINES } from './driver-table'
import { missingSecretError, unknownEngineError } from './connection/errors'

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
const FIRST_POLL_SLOT_MS = 10
/** How long a new declared cluster may delay the others, while its engine is told from a fork. */
const DETECTION_TIMEOUT_MS = 3_000
type Attempt<Value> = Result<Value, ConnectionErrorCode>

const failed = <Code extends string>(failure: Failure<Code>) => fail(failure.code, failure.message, failure.hint)
/** The disk write failed, and nothing was changed. */
const saveFailed = ({ message, hint }: Failure) => fail('internal', message, hint)
const notFound = (clusterId: string) =>
  fail('not-found', `No attached cluster has the id ${clusterId}.`, 'It may have been detached.')
const nameTaken = (name: string) =>
  fail('name-taken', `A cluster named ${name} already exists.`, 'Choose another name.')

/** A page must not make the console read a file of its choice. */
const allowedFiles = (files: PasswordFiles | undefined, { caller }: CallContext): PasswordFiles =>
  files !== undefined && caller.channel === 'terminal' ? files : {}

interface Ports extends EnginesPorts {
  readonly clusters: EnginesPorts['clusters'] & DetachedList & DeclaredList
  readonly onDetached: (clusterId: string, keepsHistory?: boolean) => void
}

/** What other domains may use of an attached cluster. `target` has no secrets. */
export type AttachedCluster = Pick<Attachment, 'engine' | 'observed'> & { readonly target: Target }

interface TestedTarget extends ConnectionTestResult {
  readonly engine: Engine
}

export class Engines {
  readonly #ports: Ports
  readonly #attached = new Map<string, Attachment>()
  /** Clusters that wait for their turn in a round. An overloaded console does not queue them again. */
  readonly #queued = new Set<Attachment>()
  #lastRound: Promise<void> = Promise.resolve()
  /** By id: what each cluster of the configuration file was last connected with. */
  #declared: ReadonlyMap<string, unknown> = new Map()
  #isClosed = false
  #attaching: Promise<void> = Promise.resolve()
  readonly #pendingSecrets: PendingSecrets
  readonly handlers

  constructor(ports: Ports) {
    this.#ports = ports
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
      const actual = await this.#withActualEngine(target.value)
      const tested = await this.#testTarget(actual)
      return tested.ok
        ? ok(
            await withAllMembers(
              tested.value.report,
              tested.value.engine,
              actual,
              this.#ports.nowMs,
              tunnelsTo(given, this.#ports),
            ),
          )
        : failed(tested.error)
    },
    // Serialized, so that two concurrent attachments of one cluster cannot both pass the duplicate check.
    'engines.attach': ({ name, target, held, passwordFiles }, context) => {
      const attached = this.#attaching.then(() =>
        this.#pendingSecrets.consume(target, held, async (withPassword) =>
          this.#attach(name, await this.#withActualEngine(withPassword), allowedFiles(passwordFiles, context)),
        ),
      )
      this.#attaching = attached.then(
        () => undefined,
        () => undefined,
      )
      return attached
    },
    'engines.authenticate': ({ clusterId, target, held, passwordFiles }, context) =>
      this.#pendingSecrets.consume(target, held, (withPassword) =>
        this.#authenticate(clusterId, withPassword, allowedFiles(passwordFiles, context)),
      ),
    'engines.addEndpoint': async ({ clusterId, endpoint }) => {
      const attached = this.#attached.get(clusterId)
      if (attached === undefined) return notFound(clusterId)
      const {
        target,
        record: { membership },
      } = attached
      if (target === null) return failed(missingSecretError('password'))
      if (membership.given.length >= MEMBERS_MAX)
        return fail(
          'too-large',
          `The cluster already has ${String(MEMBERS_MAX)} addresses.`,
          'Remove a member that is gone.',
        )
      return this.#authenticate(
        clusterId,
        { ...target, endpoints: [...new Set([...membership.given, endpoint])] },
        passwordFilesOf(attached.record),
        [endpoint],
      )
    },
    'engines.forget': async ({ clusterId, nodeId }) => {
      const attached = this.#attached.get(clusterId)
      if (attached === undefined) return notFound(clusterId)
      const { engine, observed } = attached
      const member = observed.expected.find(({ id }) => id === nodeId)
      if (member === undefined)
        return fail('not-found', 'The cluster has no such member.', 'It may have been removed already.')
      const hint = `Remove it with the tools of ${engine.name} first.`
      if (engine.forgetsMembers !== true)
        return fail('still-a-member', `${engine.name} manages its own membership.`, hint)
      if (observed.expected.length === 1)
        return fail('still-a-member', `${member.name} is the last member.`, 'Detach the cluster instead.')
      const blockingMember = observed.forget(nodeId)
      return blockingMember === null
        ? ok(null)
        : fail(
            'still-a-member',
            blockingMember === member.name
              ? `${blockingMember} still responds.`
              : `${blockingMember} still lists ${member.name} as a member.`,
            hint,
          )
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
  ): Promise<{ readonly ids: ReadonlyMap<string, string>; readonly commit: () => void }> {
    const { clusters, nowMs, onAttached, onDetached, onExpected } = this.#ports
    const resolved = await withKnownEngines(targets, clusters, (target) =>
      withTimeoutOr(this.#withActualEngine(target), DETECTION_TIMEOUT_MS, target),
    )
    const planned = planDeclarations(file, resolved, clusters, nowMs())
    const connections = new Map(
      planned.map(({ info, declared }) => [info.id, [declared.target, declared.certificates]]),
    )
    const opened = new Map<string, Attachment>()
    for (const { engine, info, record, declared } of planned)
      if (!isDeepStrictEqual(this.#declared.get(info.id), connections.get(info.id)))
        opened.set(info.id, await Attachment.open(this.#ports, engine, info, record, secretsOf(declared.target)))
    const commit = (): void => {
      if (this.#isClosed) return
      const removed = [...this.#declared.keys()].filter((id) => !connections.has(id))
      this.#declared = connections
      for (const id of [...removed, ...opened.keys()]) {
        this.#attached.get(id)?.close()
        this.#attached.delete(id)
      }
      clusters.declare(
        planned.map(
          ({ info: { isManaged: _isManaged, paused: _paused, isDeclared: _isDeclared, ...info }, record }) => ({
            ...info,
            record: this.#attached.get(info.id)?.record ?? record,
          }),
        ),
      )
      const uncovered = removed.filter((id) => clusters.recordOf(id) !== null)
      for (const id of removed) if (!uncovered.includes(id)) onDetached(id, true)
      for (const [id, attached] of opened) this.#attached.set(id, attached)
      for (const { info, isNew } of planned) {
        onExpected(info.id, this.#attached.get(info.id)?.observed.expected ?? [])
        if (isNew) onAttached(info)
      }
      this.#poll([...opened.values()], opened.size * FIRST_POLL_SLOT_MS)
      if (uncovered.length > 0) void this.resume()
    }
    return { ids: new Map(planned.map(({ info }) => [nameKey(info.name), info.id])), commit }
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
    return operableCluster(current, { info, view, pollAll: () => this.observeAll(info.id) })
  }

  /** Returns a cluster's connection target, without its secrets. */
  targetOf(clusterId: string): Target | null {
    return this.#attached.get(clusterId)?.record.target ?? null
  }

  /** True if some secret is held in memory only, or is missing. */
  get hasUnsavedSecrets(): boolean {
    return [...this.#attached.values()].some(({ secretsHeld }) => secretsHeld === 'memory' || secretsHeld === 'missing')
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
   * Polls the members of all clusters, staggered over `withinMs`. Clusters are grouped by engine, which uses less CPU
   * time.
   */
  pollAll(withinMs = this.#attached.size * FIRST_POLL_SLOT_MS): void {
    this.#poll([...this.#attached.values()], withinMs)
  }

  #poll(clusters: readonly Attachment[], withinMs: number): void {
    const due = clusters
      .filter((attached) => !this.#queued.has(attached) && attached.tryStartRound())
      .sort((one, other) => one.engine.id.localeCompare(other.engine.id))
    if (due.length === 0) return
    const previous = this.#queued.size > 0 ? this.#lastRound : undefined
    for (const attached of due) this.#queued.add(attached)
    const poll = (attached: Attachment): Promise<unknown> => {
      const { info } = attached
      this.#queued.delete(attached)
      return this.observeAll(info.id).catch((error: unknown) => {
        this.#ports.log.error(
          `Observing ${info.name} stopped: ${error instanceof Error ? error.message : String(error)}`,
        )
      })
    }
    this.#lastRound = runStaggered(due, withinMs, poll, previous)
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

  #withActualEngine(target: Target): Promise<Target> {
    return withActualEngine(target, tunnelsTo(target, this.#ports), this.#ports.nowMs())
  }

  async #testTarget(target: Target): Promise<Attempt<TestedTarget>> {
    const engine = engineOf(target)
    if (engine === null) return failed(unknownEngineError(target))
    const testResult = await runConnectionTest(engine, target, this.#ports.nowMs, tunnelsTo(target, this.#ports))
    return testResult.ok ? ok({ engine, ...testResult.value }) : failed(testResult.error)
  }

  /** Tests the connection, and fails unless the target can be attached. */
  async #requireAttachable(target: Target): Promise<Attempt<TestedTarget>> {
    const tested = await this.#testTarget(target)
    return tested.ok && tested.value.failure !== null ? failed(tested.value.failure) : tested
  }

  async #attach(
    name: string,
    target: Target,
    files: PasswordFiles,
  ): Promise<Result<ClusterInfo, 'name-taken' | 'already-attached' | 'too-large' | 'internal' | ConnectionErrorCode>> {
    const { clusters, secrets, nowMs } = this.#ports
    if (clusters.nameTaken(name)) return nameTaken(name)
    if (this.#attached.size - this.#declared.size >= STORED_CLUSTERS_MAX)
      return fail(
        'too-large',
        `${String(STORED_CLUSTERS_MAX)} clusters are already attached.`,
        'Detach one that is no longer needed, or declare the clusters in a configuration file.',
      )
    const tested = await this.#requireAttachable(target)
    if (!tested.ok) return failed(tested.error)
    const { report, engine } = tested.value
    const addresses = [...target.endpoints, ...report.membersFound.map((member) => member.endpoint)]
    const identity = {
      engineClusterId: report.clusterId,
      ...(target.via !== undefined && { via: target.via }),
      addresses,
    }
    const same = [...this.#attached.values()].find(
      (each) => each.engine === engine && isSameCluster(identityOf(each.record), identity),
    )
    if (same !== undefined) {
      const known = clusters.list().find(({ id }) => id === same.info.id)
      return fail(
        'already-attached',
        `This cluster is already attached, as ${known?.name ?? same.info.name}.`,
        'Open it in the list of clusters.',
      )
    }
    // Another attachment may have taken the name during the connection test.
    if (clusters.nameTaken(name)) return nameTaken(name)
    const info: ClusterInfo = {
      id:
        findPreviousClusterId(clusters, engine.id, name, identity) ?? `${engine.id}-${randomBytes(6).toString('hex')}`,
      name,
      kind: engine.id,
      isManaged: false,
      engine: report.engine ?? engine.name,
      critical: false,
      group: null,
      createdAtMs: nowMs(),
      paused: false,
    }
    const texts = secretsOf(target)
    const record: EngineRecord = {
      target: { ...withoutSecrets(target), engine: engine.id },
      ...(await sealSecrets(secrets, texts, files)),
      membership: newMembership(target.endpoints),
    }
    const attached = await Attachment.open(this.#ports, engine, info, record, texts)
    const saved = clusters.add(info, record)
    if (!saved.ok) {
      attached.close()
      return saveFailed(saved.error)
    }
    this.#add(attached)
    this.#ports.onAttached(info)
    await attached.observed.discover()
    if (this.#attached.get(info.id) === attached) attached.updateVersion()
    return ok(clusters.list().find(({ id }) => id === info.id) ?? attached.info)
  }

  /** Switches to a new target, if one of `endpointsToTest` responds as a member of the same cluster. */
  async #authenticate(
    clusterId: string,
    target: Target,
    files: PasswordFiles,
    endpointsToTest = target.endpoints,
  ): Promise<Result<null, 'not-found' | 'internal' | ConnectionErrorCode>> {
    const attached = this.#attached.get(clusterId)
    if (attached === undefined) return notFound(clusterId)
    const {
      engine,
      info,
      record: { membership },
    } = attached
    const tested = await this.#requireAttachable({ ...target, engine: engine.id, endpoints: endpointsToTest })
    if (!tested.ok) return failed(tested.error)
    if (membership.engineClusterId !== null && tested.value.report.clusterId !== membership.engineClusterId) {
      return fail(
        'different-clusters',
        'These endpoints belong to another cluster.',
        'Attach it as a cluster of its own.',
      )
    }
    const secrets = secretsOf(target)
    const record: EngineRecord = {
      target: { ...withoutSecrets(target), engine: engine.id },
      ...(await sealSecrets(this.#ports.secrets, secrets, files)),
      membership: {
        ...attached.record.membership,
        given: [...new Set(target.endpoints)],
        answeredAt: Object.fromEntries(
          Object.entries(membership.answeredAt).filter(([endpoint]) => target.endpoints.includes(endpoint)),
        ),
      },
    }
    const renewed = await Attachment.open(this.#ports, engine, info, record, secrets)
    const current = this.#attached.get(clusterId)
    if (current === undefined) {
      // The cluster was detached meanwhile, and must not be added again here.
      renewed.close()
      return notFound(clusterId)
    }
    const saved = this.#ports.clusters.add(info, record)
    if (!saved.ok) {
      renewed.close()
      return saveFailed(saved.error)
    }
    current.close()
    this.#attached.set(clusterId, renewed)
    await this.observeAll(clusterId)
    return ok(null)
  }
}
