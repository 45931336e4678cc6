/** The engines domain: clusters that others run, attached by the addresses of their members, and observed. */
import { randomBytes } from 'node:crypto'
import * as v from 'valibot'
import type { attachingContract } from '../../../contract/attaching'
import type { ClusterInfo } from '../../../contract/clusters'
import type { enginesContract, ReachCode, Target } from '../../../contract/engines'
import { fail, ok, type Failure, type Result } from '../../../core/base'
import type { NodeObservation } from '../../../core/observation'
import type { Handlers } from '../../../wire/handlers'
import { inTurns } from '../time/in-turns'
import { Attached } from './attached'
import { attachingHandlers } from './attaching'
import { formerId, identityOf, isSameCluster, type DetachedList } from './detached'
import type { Engine } from './engine'
import { HeldSecrets } from './held'
import { MEMBERS_MAX } from './limits'
import { newMembership } from './membership'
import { tunnelsTo, type EnginesPorts } from './ports'
import { probe, withAllMembers, type Probed } from './probe'
import { recordSchema, sealSecrets, secretsOf, withoutSecrets, type EngineRecord } from './record'
import { engineOf, KNOWN_ENGINES } from './table'
import { noSecrets, unknownEngine } from './trouble'

export { draftOfAddress, exampleOf, notationsOf, splitAddress, type Address } from './address'
export { whatRuns } from './attaching'
export type { CanaryConnection, Engine } from './engine'
export { canFire } from './listed-rules'
export { ObservedCluster } from './observed'
export { loadTls } from './pem'
export type { EnginesPorts, Tunnels } from './ports'
export { probe } from './probe'
export { engineOf, ENGINES, KNOWN_ENGINES } from './table'

/** Attached clusters at one console. */
const CLUSTERS_MAX = 200
type Attempt<Value> = Result<Value, ReachCode>

const failed = <Code extends string>(failure: Failure<Code>) => fail(failure.code, failure.message, failure.hint)
/** The disk refused, and nothing was changed. */
const notKept = ({ message, hint }: Failure) => fail('internal', message, hint)
const notFound = (clusterId: string) =>
  fail('not-found', `No attached cluster has the id ${clusterId}.`, 'It may have been detached.')
const nameTaken = (name: string) => fail('name-taken', `A cluster is called ${name} already.`, 'Choose another name.')

interface Ports extends EnginesPorts {
  readonly clusters: EnginesPorts['clusters'] & DetachedList
  readonly onDetached: (clusterId: string, keepsHistory?: boolean) => void
}

/** What other domains may use of an attached cluster. `target` has no secrets. */
export type AttachedCluster = Pick<Attached, 'engine' | 'observed'> & { readonly target: Target }

interface Tried extends Probed {
  readonly engine: Engine
}

export class Engines {
  readonly #ports: Ports
  readonly #attached = new Map<string, Attached>()
  #attaching: Promise<void> = Promise.resolve()
  readonly #held: HeldSecrets
  readonly handlers

  constructor(ports: Ports) {
    this.#ports = ports
    this.#held = new HeldSecrets(ports.secrets)
    this.handlers = { ...this.#handlers, ...attachingHandlers(ports, this.#held) } satisfies Handlers<
      typeof enginesContract & typeof attachingContract
    >
  }

  readonly #handlers = {
    'engines.known': async () => ok(KNOWN_ENGINES),
    'engines.probe': async ({ target: given, held }) => {
      const target = await this.#held.complete(given, held)
      if (!target.ok) return target
      const tried = await this.#probe(target.value)
      return tried.ok
        ? ok(
            await withAllMembers(
              tried.value.report,
              tried.value.engine,
              target.value,
              this.#ports.nowMs,
              tunnelsTo(given, this.#ports),
            ),
          )
        : failed(tried.error)
    },
    // One after the other: two attachments of one cluster must not pass each other's check.
    'engines.attach': ({ name, target, held }) => {
      const attached = this.#attaching.then(() => this.#held.spend(target, held, (whole) => this.#attach(name, whole)))
      this.#attaching = attached.then(
        () => undefined,
        () => undefined,
      )
      return attached
    },
    'engines.authenticate': ({ clusterId, target, held }) =>
      this.#held.spend(target, held, (whole) => this.#authenticate(clusterId, whole)),
    'engines.addEndpoint': async ({ clusterId, endpoint }) => {
      const attached = this.#attached.get(clusterId)
      if (attached === undefined) return notFound(clusterId)
      const {
        target,
        record: { membership },
      } = attached
      if (target === null) return failed(noSecrets('password'))
      if (membership.given.length >= MEMBERS_MAX)
        return fail(
          'too-large',
          `The cluster has ${String(MEMBERS_MAX)} addresses already.`,
          'Remove a member that is gone.',
        )
      return this.#authenticate(clusterId, { ...target, endpoints: [...new Set([...membership.given, endpoint])] }, [
        endpoint,
      ])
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
        return fail('still-a-member', `${engine.name} itself says who its members are.`, hint)
      if (observed.expected.length === 1)
        return fail('still-a-member', `${member.name} is the last member.`, 'Detach the cluster instead.')
      const keeper = observed.forget(nodeId)
      return keeper === null
        ? ok(null)
        : fail(
            'still-a-member',
            keeper === member.name ? `${keeper} still answers.` : `${keeper} still names ${member.name} as a member.`,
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
      if (!removed.ok) return notKept(removed.error)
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

  /** Takes up every cluster on the list that has a record. Call once. */
  async resume(): Promise<void> {
    const { clusters, log } = this.#ports
    for (const info of clusters.list()) {
      const record = clusters.recordOf(info.id)
      if (record === null || this.#attached.has(info.id)) continue
      const parsed = v.safeParse(recordSchema, record)
      const engine = parsed.success ? engineOf(parsed.output.target) : null
      if (!parsed.success || engine === null)
        log.warn(`${info.name} is not observed: its record was written by another version of Quorate.`)
      else this.#add(await Attached.resume(this.#ports, engine, info, parsed.output))
    }
  }

  has(clusterId: string): boolean {
    return this.#attached.has(clusterId)
  }

  readonly attached = (clusterId: string): AttachedCluster | null => {
    const found = this.#attached.get(clusterId)
    return found === undefined ? null : { engine: found.engine, observed: found.observed, target: found.record.target }
  }

  /** How a cluster is reached, without its secrets. */
  targetOf(clusterId: string): Target | null {
    return this.#attached.get(clusterId)?.record.target ?? null
  }

  /** True if some secret is held in memory only, or is missing. */
  get hasUnkeptSecrets(): boolean {
    return [...this.#attached.values()].some(({ secretsHeld }) => secretsHeld === 'memory' || secretsHeld === 'missing')
  }

  /**
   * Asks every member once, each at its own endpoint. A member still being asked is not asked again, so this may be
   * called on every tick without waiting for the last one; observations arrive through `onObservation` one by one.
   */
  async observeAll(clusterId: string): Promise<readonly NodeObservation[]> {
    const attached = this.#attached.get(clusterId)
    if (attached === undefined) return []
    await attached.renewCertificates()
    const observations = await attached.observed.observeAll()
    if (this.#attached.get(clusterId) === attached) attached.noteVersion()
    return observations
  }

  /**
   * Asks every member of every cluster what it says, within `withinMs`. Clusters of one engine follow each other, which
   * takes less processor time.
   */
  ask(withinMs = 0): void {
    const due = [...this.#attached.values()]
      .filter((attached) => attached.beginsRound())
      .sort((one, other) => one.engine.id.localeCompare(other.engine.id))
    inTurns(due, withinMs, ({ info }) =>
      this.observeAll(info.id).catch((error: unknown) => {
        this.#ports.log.error(
          `Observing ${info.name} stopped: ${error instanceof Error ? error.message : String(error)}`,
        )
      }),
    )
  }

  close(): void {
    for (const attached of this.#attached.values()) attached.close()
    this.#attached.clear()
  }

  #add(attached: Attached): void {
    this.#attached.set(attached.info.id, attached)
    this.#ports.onExpected(attached.info.id, attached.observed.expected)
  }

  async #probe(target: Target): Promise<Attempt<Tried>> {
    const engine = engineOf(target)
    if (engine === null) return failed(unknownEngine(target))
    const probed = await probe(engine, target, this.#ports.nowMs, tunnelsTo(target, this.#ports))
    return probed.ok ? ok({ engine, ...probed.value }) : failed(probed.error)
  }

  /** Only what can be attached. */
  async #tryTarget(target: Target): Promise<Attempt<Tried>> {
    const tried = await this.#probe(target)
    return tried.ok && tried.value.failure !== null ? failed(tried.value.failure) : tried
  }

  async #attach(
    name: string,
    target: Target,
  ): Promise<Result<ClusterInfo, 'name-taken' | 'already-attached' | 'too-large' | 'internal' | ReachCode>> {
    const { clusters, secrets, nowMs } = this.#ports
    if (clusters.nameTaken(name)) return nameTaken(name)
    if (this.#attached.size >= CLUSTERS_MAX)
      return fail(
        'too-large',
        `${String(CLUSTERS_MAX)} clusters are attached already.`,
        'Detach one that is no longer needed.',
      )
    const tried = await this.#tryTarget(target)
    if (!tried.ok) return failed(tried.error)
    const { report, engine } = tried.value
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
        `This cluster is attached already, as ${known?.name ?? same.info.name}.`,
        'Open it in the list of clusters.',
      )
    }
    // Another attachment may have taken the name while this one was being tried.
    if (clusters.nameTaken(name)) return nameTaken(name)
    const info: ClusterInfo = {
      id: formerId(clusters, engine.id, name, identity) ?? `${engine.id}-${randomBytes(6).toString('hex')}`,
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
      ...(await sealSecrets(secrets, texts)),
      membership: newMembership(target.endpoints),
    }
    const attached = await Attached.open(this.#ports, engine, info, record, texts)
    const kept = clusters.add(info, record)
    if (!kept.ok) {
      attached.close()
      return notKept(kept.error)
    }
    this.#add(attached)
    this.#ports.onAttached(info)
    await attached.observed.discover()
    if (this.#attached.get(info.id) === attached) attached.noteVersion()
    return ok(clusters.list().find(({ id }) => id === info.id) ?? attached.info)
  }

  /** Goes on with another target, if one of `proving` answers as a member of the same cluster. */
  async #authenticate(
    clusterId: string,
    target: Target,
    proving = target.endpoints,
  ): Promise<Result<null, 'not-found' | 'internal' | ReachCode>> {
    const attached = this.#attached.get(clusterId)
    if (attached === undefined) return notFound(clusterId)
    const {
      engine,
      info,
      record: { membership },
    } = attached
    const tried = await this.#tryTarget({ ...target, engine: engine.id, endpoints: proving })
    if (!tried.ok) return failed(tried.error)
    if (membership.engineClusterId !== null && tried.value.report.clusterId !== membership.engineClusterId) {
      return fail(
        'different-clusters',
        'These endpoints belong to another cluster.',
        'Attach it as a cluster of its own.',
      )
    }
    const secrets = secretsOf(target)
    const record: EngineRecord = {
      target: { ...withoutSecrets(target), engine: engine.id },
      ...(await sealSecrets(this.#ports.secrets, secrets)),
      membership: {
        ...attached.record.membership,
        given: [...new Set(target.endpoints)],
        answeredAt: Object.fromEntries(
          Object.entries(membership.answeredAt).filter(([endpoint]) => target.endpoints.includes(endpoint)),
        ),
      },
    }
    const renewed = await Attached.open(this.#ports, engine, info, record, secrets)
    const current = this.#attached.get(clusterId)
    if (current === undefined) {
      // It was detached meanwhile, and must not come back by this.
      renewed.close()
      return notFound(clusterId)
    }
    const kept = this.#ports.clusters.add(info, record)
    if (!kept.ok) {
      renewed.close()
      return notKept(kept.error)
    }
    current.close()
    this.#attached.set(clusterId, renewed)
    await this.observeAll(clusterId)
    return ok(null)
  }
}
