/** The connection test: tries each step for each endpoint and reports how far it got. Changes nothing. */
import {
  isSocketFile,
  SILENT_CODES,
  type ConnectionTestReport,
  type ConnectionTestStep,
  type ConnectionErrorCode,
  type Target,
} from '#contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '#contract/fields'
import { SSH_ERROR_CODES } from '#contract/ssh-connection'
import { ok, type Failure, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { intercept } from '../../platform/seam'
import { retry } from '../../platform/time/wait'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import type { ConnectionConfig, MemberResponse, PollResult, Engine } from '../engine'
import { CONNECTION_TEST_TIMEOUT_MS } from '../limits'
import { TrustingCluster } from '../polling/trusting-cluster'
import { endpointId } from '../polling/membership'
import { showsWorkingCluster } from '../polling/other-cluster'
import { loadTls } from '../connection/tls'
import { TlsTrust } from '../connection/tls-trust'
import { pathOf, type Tunnels } from '../ports'
import { engineLabel } from '../polling/observation-builders'
import { detectEngine } from './detect-engine'
import { ENGINES } from '../driver-table'
import { withTunnel } from '../connection/tunnel'
import { testTransport, failedStep, membersStep } from '../connection/transport'
import { failAs, noSocketFilesError, otherEngineError } from '../connection/errors'

interface EndpointReport {
  readonly endpoint: string
  readonly steps: readonly ConnectionTestStep[]
  readonly outcome: PollResult
}

/** Returns the report for a port at which a different engine responds; null if none does. */
async function otherEngineReport(
  engine: Engine,
  endpoint: string,
  access: ConnectionConfig,
  before: readonly ConnectionTestStep[],
): Promise<EndpointReport | null> {
  const { engine: other, isSecure } = await detectEngine(endpoint, access, ENGINES)
  if (other === null || other.id === engine.id) return null
  const connectionError = otherEngineError(endpoint, engine, other, isSecure)
  return {
    endpoint,
    steps: [
      ...before.filter((step) => step.ok),
      { ...failedStep(endpoint, connectionError), instead: { engine: other.id, isSecure } },
    ],
    outcome: { ok: false, connectionError },
  }
}

async function testEndpoint(engine: Engine, endpoint: string, access: ConnectionConfig): Promise<EndpointReport> {
  if (isSocketFile(endpoint) && engine.defaultSocket === undefined) {
    const connectionError = noSocketFilesError(engine)
    return { endpoint, steps: [failedStep(endpoint, connectionError)], outcome: { ok: false, connectionError } }
  }
  // Load the driver before the deadline starts: loading can take seconds on a busy machine, which is not the member's
  // fault.
  const driver = await engine.driver()
  const deadlineMs = Date.now() + CONNECTION_TEST_TIMEOUT_MS
  if (engine.isSeedName?.(endpoint, access.options) === true)
    return { endpoint, ...(await driver.testConnection(endpoint, access, { kind: 'expected' }, deadlineMs)) }
  const { steps, connectionError, greeting } = await testTransport(engine, endpoint, access, CONNECTION_TEST_TIMEOUT_MS)
  // Check before the driver runs, which would send the password to an unknown server or wait for it until the timeout.
  const mismatch = (connectionError === null ? greeting.kind !== 'expected' : connectionError.step === 'tls')
    ? await intercept('other-engine', endpoint, () => otherEngineReport(engine, endpoint, access, steps))
    : null
  if (mismatch !== null) {
    // A proxy may greet as an engine, and lead to its fork.
    const greetsAs = ENGINES.find(({ id }) => id === mismatch.steps.at(-1)?.instead?.engine)
    if (greetsAs?.fork !== engine.id) return mismatch
    const behind = await driver.testConnection(endpoint, access, { kind: 'expected' }, deadlineMs)
    return behind.outcome.ok ? { endpoint, steps: [...steps, ...behind.steps], outcome: behind.outcome } : mismatch
  }
  if (connectionError !== null) return { endpoint, steps, outcome: { ok: false, connectionError } }
  const driverResult = await driver.testConnection(endpoint, access, greeting, deadlineMs)
  return { endpoint, steps: [...steps, ...driverResult.steps], outcome: driverResult.outcome }
}

export interface ConnectionTestResult {
  readonly report: ConnectionTestReport
  /** Why the target cannot be attached; null if it can. */
  readonly failure: Failure<ConnectionErrorCode> | null
}

/**
 * The order in which errors are reported: those that the user can fix in the form come before those that only the
 * cluster's owner can.
 */
const ERROR_PRIORITY: readonly ConnectionErrorCode[] = [
  'bad-kubeconfig',
  'plugin-failed',
  'auth-failed',
  'no-rights',
  'certificate-rejected',
  'tls-failed',
  'wrong-engine',
  'different-clusters',
  'too-old',
  'bad-answer',
  ...SSH_ERROR_CODES,
  'unreachable',
]

interface EndpointResponse {
  readonly endpoint: string
  readonly answer: MemberResponse
}
const successfulResponses = (reports: readonly EndpointReport[]): readonly EndpointResponse[] =>
  reports.flatMap(({ endpoint, outcome }) => (outcome.ok ? [{ endpoint, answer: outcome.response }] : []))

const SECOND_LOOKS = { timeoutMs: 600, intervalMs: 170 }

/** An endpoint of each, by id. Members that have not formed a cluster may each have another id, and do not count. */
const workingClustersIn = (reports: readonly EndpointReport[]): ReadonlyMap<string, string> =>
  new Map(
    successfulResponses(reports).flatMap(({ endpoint, answer }) =>
      answer.clusterId === null || !showsWorkingCluster(answer.report) ? [] : [[answer.clusterId, endpoint] as const],
    ),
  )

function failureOf(reports: readonly EndpointReport[]): Failure<ConnectionErrorCode> | null {
  const errors = reports.flatMap(({ outcome }) => (outcome.ok ? [] : [outcome.connectionError]))
  const clusters = workingClustersIn(reports)
  if (clusters.size > 1) {
    const listed = [...clusters].map(([id, endpoint]) => `${endpoint} in ${id}`).join(', ')
    return {
      code: 'different-clusters',
      message: `The endpoints belong to different clusters: ${listed}.`,
      hint: 'Attach each cluster separately.',
    }
  }
  const isForming = reports.length > 1 && errors.some(({ isUnjoined }) => isUnjoined)
  if ((errors.length < reports.length || isForming) && !errors.some(({ code }) => code === 'auth-failed')) return null
  const first = ERROR_PRIORITY.map((code) => errors.find((each) => each.code === code)).find(
    (each) => each !== undefined,
  )
  return first === undefined ? null : failAs(first.code, first).error
}

const mayBeDown = ({ outcome }: EndpointReport): boolean =>
  !outcome.ok &&
  outcome.connectionError.reachability !== 'tunnel-down' &&
  (SILENT_CODES.includes(outcome.connectionError.code) || outcome.connectionError.isUnjoined === true)

/** A report must fit into one message, even if each member has thousands of groups. */
const REPORTED_GROUPS_MAX = 10
const truncateGroups = (observation: NodeObservation): NodeObservation =>
  observation.groups.length > REPORTED_GROUPS_MAX
    ? { ...observation, groups: observation.groups.slice(0, REPORTED_GROUPS_MAX), hasMoreGroups: true }
    : observation

function observationsOf(
  responses: readonly EndpointResponse[],
  atMs: number,
  path: NodeObservation['source']['path'],
): readonly NodeObservation[] {
  const idOf = ({ endpoint, answer }: EndpointResponse): string => answer.memberId ?? endpointId(endpoint)
  const first = responses.filter((one, at) => responses.findIndex((each) => idOf(each) === idOf(one)) === at)
  return first.map((each) => {
    const [
      {
        endpoint,
        answer: { members, report: observation },
      },
      memberId,
    ] = [each, idOf(each)]
    const name = members?.find(({ id }) => id === memberId)?.name ?? ''
    return truncateGroups({
      ...observation,
      clusterId: 'probe',
      nodeId: memberId,
      name: name === '' ? memberId : name,
      atMs,
      source: { endpoint, path },
    })
  })
}

/** Fails only if the given certificates or keys are unusable. All other errors are part of the report. */
export async function runConnectionTest(
  engine: Engine,
  target: Target,
  nowMs: () => number,
  tunnels: Tunnels | null,
  trust = new TlsTrust(),
): Promise<Result<ConnectionTestResult, 'bad-certificate'>> {
  const tls = await loadTls(target.tls, nowMs())
  if (!tls.ok) return tls
  const access = {
    tls: tls.value,
    trust,
    auth: target.auth,
    dbAuth: target.dbAuth,
    options: target.options,
    ...(tunnels && { tunnels }),
  }
  const testAll = (): Promise<EndpointReport[]> =>
    Promise.all(
      [...new Set(target.endpoints)].map((endpoint) =>
        withTunnel(tunnels, endpoint, (tunnel) => testEndpoint(engine, endpoint, { ...access, tunnel })),
      ),
    )
  // A replica of another identity seems to follow for a moment at each of its attempts.
  const reports = await retry(testAll, (each) => workingClustersIn(each).size > 1, SECOND_LOOKS)
  const responses = successfulResponses(reports)
  const first = (responses.find(({ answer }) => showsWorkingCluster(answer.report)) ?? responses[0])?.answer
  const members = new Map(responses.flatMap(({ answer }) => answer.members ?? []).map((member) => [member.id, member]))
  const report: ConnectionTestReport = {
    reachable: first !== undefined,
    ...(reports.every(mayBeDown) && { mayBeDown: true }),
    engine: first === undefined ? null : engineLabel(engine.name, first),
    clusterId: first?.clusterId ?? null,
    ...(first?.clusterName && {
      clusterName: first.clusterName.replace(/\p{C}/gu, ' ').trim().slice(0, CLUSTER_NAME_CHARACTERS_MAX),
    }),
    membersFound: [...members.values()].map(({ id, name, addresses }) => ({
      id,
      name: name === '' ? id : name,
      endpoint: addresses[0] ?? responses.find(({ answer }) => answer.memberId === id)?.endpoint ?? '',
    })),
    steps: reports.flatMap((each) => each.steps),
    observations: observationsOf(responses, nowMs(), pathOf(target)),
  }
  return ok({ report, failure: failureOf(reports) })
}

/**
 * Extends the report with every member that would be observed, including hinted ones, and with the observation of each.
 */
export async function withAllMembers(
  report: ConnectionTestReport,
  engine: Engine,
  target: Target,
  nowMs: () => number,
  tunnels: Tunnels | null,
  trust = new TlsTrust(),
): Promise<ConnectionTestReport> {
  const tls = await loadTls(target.tls, nowMs())
  if (!report.reachable || !tls.ok) return report
  const cluster = new TrustingCluster(trust, {
    clusterId: 'probe',
    engine,
    target,
    tls: tls.value,
    tunnels,
    withheld: null,
    nowMs,
    timeoutMs: CONNECTION_TEST_TIMEOUT_MS,
  })
  await withTimeoutOr(cluster.discover(), 2 * CONNECTION_TEST_TIMEOUT_MS, undefined)
  const { expected, observations } = cluster.moment()
  cluster.close()
  if (cluster.membership.members.length === 0) return report
  const steps = report.steps.map((step) =>
    step.step === 'members' && step.ok
      ? membersStep(
          step.endpoint,
          expected.map(({ name }) => name),
        )
      : step,
  )
  return {
    ...report,
    steps,
    membersFound: expected.map(({ id, name, endpoint }) => ({ id, name, endpoint })),
    observations: observations.map(truncateGroups),
  }
}
