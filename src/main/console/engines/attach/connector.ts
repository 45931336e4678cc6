/** Tests a target and makes its record, for a new cluster or an attached one. It stores nothing. */
import { randomBytes } from 'node:crypto'
import type { ClusterInfo } from '#contract/clusters'
import type { ConnectionErrorCode, PasswordFiles, Target } from '#contract/engines'
import { ok, type Result } from '#core/base'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { unknownEngineError } from '../connection/errors'
import { TlsTrust } from '../connection/tls-trust'
import { engineOf } from '../driver-table'
import type { Engine } from '../engine'
import { CONNECTION_TEST_TIMEOUT_MS } from '../limits'
import { canonicalEndpoint, newMembership, type Membership } from '../polling/membership'
import { tunnelsTo, type EnginesPorts } from '../ports'
import { withActualEngine } from './actual-engine'
import { Attachment } from './attachment'
import {
  findPreviousClusterId,
  identityOf,
  networkOf,
  type AttachedIdentity,
  type DetachedList,
} from './cluster-identity'
import { runConnectionTest, type ConnectionTestResult } from './connection-test'
import { sealSecrets, secretsOf, trustAfter, withoutSecrets, type EngineRecord } from './stored-record'
import { ANOTHER_CLUSTER, membershipAfter } from './target-change'

type Attempt<Value> = Promise<Result<Value, ConnectionErrorCode>>
type Ports = EnginesPorts & { readonly clusters: DetachedList }

interface TestedTarget extends ConnectionTestResult {
  readonly engine: Engine
  /** With what the members have shown in the test. */
  readonly trust: TlsTrust
}

/** A connection that is tested, but not in use. It holds no socket. */
export interface Prepared {
  readonly attachment: Attachment
  readonly isNew: boolean
  /** No other attached cluster may have it. */
  readonly identity: AttachedIdentity
  /** Those of a new cluster that responded to the connection test. */
  readonly testedEndpoints?: readonly string[]
}

export interface ChangeOptions {
  /** The user vouches for the new addresses. */
  readonly isConfirmed?: boolean
  /** One of them must respond. Default: all. */
  readonly endpointsToTest?: readonly string[]
}

type Tolerance = (tested: TestedTarget) => boolean

export class Connector {
  readonly #ports: Ports
  readonly #records: () => readonly EngineRecord[]

  /** `records` returns those of the attached clusters. */
  constructor(ports: Ports, records: () => readonly EngineRecord[]) {
    this.#ports = ports
    this.#records = records
  }

  withActualEngine(target: Target, trust = this.#trustFor(target)): Promise<Target> {
    const tunnels = tunnelsTo(target, this.#ports)
    return withActualEngine(target, tunnels, this.#ports.nowMs(), CONNECTION_TEST_TIMEOUT_MS, trust)
  }

  async test(target: Target, trust = this.#trustFor(target)): Attempt<TestedTarget> {
    const engine = engineOf(target)
    if (engine === null) return { ok: false, error: unknownEngineError(target) }
    const tested = await runConnectionTest(engine, target, this.#ports.nowMs, tunnelsTo(target, this.#ports), trust)
    return tested.ok ? ok({ engine, trust, ...tested.value }) : tested
  }

  /** `tolerates` accepts a test that has failed. */
  async prepareNew(name: string, given: Target, files: PasswordFiles, tolerates?: Tolerance): Attempt<Prepared> {
    const { clusters, nowMs } = this.#ports
    const trust = this.#trustFor(given)
    const target = await this.withActualEngine(given, trust)
    const tested = await this.#requireAttachable(target, trust, tolerates)
    if (!tested.ok) return tested
    const { report, engine } = tested.value
    const via = networkOf(target)
    const identity = {
      engineClusterId: report.clusterId,
      ...(via !== undefined && { via }),
      addresses: [...target.endpoints, ...report.membersFound.map((member) => member.endpoint)],
    }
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
    const attachment = await this.#open({ engine, info }, target, files, newMembership(target.endpoints), trust)
    const testedEndpoints = report.observations.map(({ source }) => source.endpoint)
    return ok({ attachment, identity, isNew: true, testedEndpoints })
  }

  /** Fails unless the target leads to the same cluster. */
  async prepareChange(
    current: Attachment,
    given: Target,
    files: PasswordFiles,
    { isConfirmed = false, endpointsToTest = given.endpoints }: ChangeOptions,
  ): Attempt<Prepared> {
    const { engine, record: before } = current
    const fork = engineOf(given)?.fork
    const trust = new TlsTrust(trustAfter(before, given))
    const target = fork === undefined || fork === engine.id ? await this.withActualEngine(given, trust) : given
    if (target.engine !== engine.id) return ANOTHER_CLUSTER
    const tested = await this.#requireAttachable({ ...target, endpoints: [...endpointsToTest] }, trust)
    if (!tested.ok) return tested
    const membersAt = async (endpoint: string): Promise<string[]> =>
      this.withTrial(await this.#open(current, target, {}, newMembership([endpoint]), trust), ({ record }) =>
        record.membership.members.flatMap(({ addresses }) => addresses),
      )
    const engineClusterId = tested.value.report.clusterId
    const membership = await membershipAfter({ before, target, engineClusterId, isConfirmed, membersAt })
    if (!membership.ok) return membership
    const attachment = await this.#open(current, target, files, membership.value, trust)
    // Clusters that overlap already must still be able to change their logins.
    const known = networkOf(before.target) === networkOf(target) ? identityOf(before).addresses : []
    const addresses = target.endpoints.filter((each) => !known.includes(each))
    return ok({ attachment, identity: { ...identityOf(attachment.record), addresses }, isNew: false })
  }

  /** Discovers the members on connections of its own, of which nothing is stored or published. */
  async withTrial<Value>(of: Attachment, use: (trial: Attachment) => Value | Promise<Value>): Promise<Value> {
    const clusters = { ...this.#ports.clusters, add: () => ok(null) }
    const ports = {
      ...this.#ports,
      clusters,
      onPoll: () => undefined,
      onObservation: () => undefined,
      onExpected: () => undefined,
    }
    const trial = await Attachment.open(ports, of.engine, of.info, of.record, of.target && secretsOf(of.target))
    try {
      await withTimeoutOr(trial.observed.discover(), 2 * CONNECTION_TEST_TIMEOUT_MS, undefined)
      return await use(trial)
    } finally {
      trial.close()
    }
  }

  /** A copy of what is known about the target's members, so that testing an attached cluster is no first use. */
  #trustFor(target: Target): TlsTrust {
    const endpoints = new Set(target.endpoints.map(canonicalEndpoint))
    const known = this.#records().find(
      (record) =>
        networkOf(record.target) === networkOf(target) &&
        identityOf(record).addresses.some((each) => endpoints.has(canonicalEndpoint(each))),
    )
    return new TlsTrust(known?.trust)
  }

  async #requireAttachable(target: Target, trust: TlsTrust, tolerates?: Tolerance): Attempt<TestedTarget> {
    const tested = await this.test(target, trust)
    if (tested.ok && tolerates?.(tested.value)) return tested
    return tested.ok && tested.value.failure !== null ? { ok: false, error: tested.value.failure } : tested
  }

  async #open(
    { engine, info }: Pick<Attachment, 'engine' | 'info'>,
    target: Target,
    files: PasswordFiles,
    membership: Membership,
    trust: TlsTrust,
  ): Promise<Attachment> {
    const secrets = secretsOf(target)
    const record: EngineRecord = {
      target: { ...withoutSecrets(target), engine: engine.id },
      ...(await sealSecrets(this.#ports.secrets, secrets, files)),
      membership,
      trust: trust.record,
    }
    return Attachment.open(this.#ports, engine, info, record, secrets)
  }
}
