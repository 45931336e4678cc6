/** Tries each step towards each endpoint and tells how far it got. Changes nothing. */
import type { ProbeReport, ProbeStep, ReachCode, Target } from '../../../contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '../../../contract/fields'
import { REACH_CODES } from '../../../contract/reach'
import { fail, ok, type Failure, type Result } from '../../../core/base'
import type { NodeObservation } from '../../../core/observation'
import { orAfter } from '../time/or-after'
import type { Access, Answer, AskOutcome, Engine } from './engine'
import { PROBE_TIMEOUT_MS } from './limits'
import { ObservedCluster } from './observed'
import { endpointId } from './membership'
import { loadTls } from './pem'
import type { Tunnels } from './ports'
import { labelOf } from './said'
import { recognise } from './recognise'
import { ENGINES } from './table'
import { throughTunnel } from './through'
import { examineTransport, failedStep, membersNamed } from './transport'
import { otherEngine } from './trouble'

interface EndpointReport {
  readonly endpoint: string
  readonly steps: readonly ProbeStep[]
  readonly outcome: AskOutcome
}

/** The report on a port at which another engine answers; null if none does. */
async function foreignReport(
  engine: Engine,
  endpoint: string,
  access: Access,
  before: readonly ProbeStep[],
): Promise<EndpointReport | null> {
  const { engine: other, isSecure } = await recognise(endpoint, access, ENGINES)
  if (other === null || other.id === engine.id) return null
  const trouble = otherEngine(endpoint, engine, other, isSecure)
  return {
    endpoint,
    steps: [
      ...before.filter((step) => step.ok),
      { ...failedStep(endpoint, trouble), instead: { engine: other.id, isSecure } },
    ],
    outcome: { ok: false, trouble },
  }
}

async function probeEndpoint(engine: Engine, endpoint: string, access: Access): Promise<EndpointReport> {
  // Loading takes seconds on a busy machine, and is no fault of the member.
  const driver = await engine.driver()
  const deadlineMs = Date.now() + PROBE_TIMEOUT_MS
  const { steps, trouble, greeting } = await examineTransport(engine, endpoint, access, PROBE_TIMEOUT_MS)
  // Before the driver runs: it would send the password to a stranger, or wait for one in vain.
  const foreign = (trouble === null ? greeting.kind !== 'expected' : trouble.step === 'tls')
    ? await foreignReport(engine, endpoint, access, steps)
    : null
  if (foreign !== null) return foreign
  if (trouble !== null) return { endpoint, steps, outcome: { ok: false, trouble } }
  const examined = await driver.examine(endpoint, access, greeting, deadlineMs)
  return { endpoint, steps: [...steps, ...examined.steps], outcome: examined.outcome }
}

export interface Probed {
  readonly report: ProbeReport
  /** Why the target cannot be attached; null if it can. */
  readonly failure: Failure<ReachCode> | null
}

/** Which trouble to tell first: what the user can mend in the form comes before what only the cluster's owner can. */
const TELL_FIRST: readonly ReachCode[] = [
  'auth-failed',
  'no-rights',
  'certificate-rejected',
  'tls-failed',
  'wrong-engine',
  'different-clusters',
  'too-old',
  'bad-answer',
  ...REACH_CODES,
  'unreachable',
]

interface Answered {
  readonly endpoint: string
  readonly answer: Answer
}
const answeredOf = (reports: readonly EndpointReport[]): readonly Answered[] =>
  reports.flatMap(({ endpoint, outcome }) => (outcome.ok ? [{ endpoint, answer: outcome.answer }] : []))

function failureOf(reports: readonly EndpointReport[]): Failure<ReachCode> | null {
  const troubles = reports.flatMap(({ outcome }) => (outcome.ok ? [] : [outcome.trouble]))
  const clusters = new Map(
    answeredOf(reports).flatMap(({ endpoint, answer }) =>
      answer.clusterId === null ? [] : [[answer.clusterId, endpoint] as const],
    ),
  )
  if (clusters.size > 1) {
    const listed = [...clusters].map(([id, endpoint]) => `${endpoint} in ${id}`).join(', ')
    return {
      code: 'different-clusters',
      message: `The endpoints belong to different clusters: ${listed}.`,
      hint: 'Attach each cluster separately.',
    }
  }
  if (troubles.length < reports.length && !troubles.some(({ code }) => code === 'auth-failed')) return null
  const first = TELL_FIRST.map((code) => troubles.find((each) => each.code === code)).find((each) => each !== undefined)
  return first === undefined ? null : { code: first.code, message: first.message, hint: first.hint }
}

/** A report has to fit into one message, also if each member has thousands of groups. */
const GROUPS_TOLD_MAX = 10
const inShort = (said: NodeObservation): NodeObservation =>
  said.groups.length > GROUPS_TOLD_MAX
    ? { ...said, groups: said.groups.slice(0, GROUPS_TOLD_MAX), hasMoreGroups: true }
    : said

function observationsOf(
  answered: readonly Answered[],
  atMs: number,
  path: 'direct' | 'ssh',
): readonly NodeObservation[] {
  const idOf = ({ endpoint, answer }: Answered): string => answer.memberId ?? endpointId(endpoint)
  const first = answered.filter((one, at) => answered.findIndex((each) => idOf(each) === idOf(one)) === at)
  return first.map((each) => {
    const [
      {
        endpoint,
        answer: { members, said },
      },
      memberId,
    ] = [each, idOf(each)]
    const name = members?.find(({ id }) => id === memberId)?.name ?? ''
    return inShort({
      ...said,
      clusterId: 'probe',
      nodeId: memberId,
      name: name === '' ? memberId : name,
      atMs,
      source: { endpoint, path },
    })
  })
}

/** A Failure only if the certificates or keys given cannot be used at all; everything else is told in the report. */
export async function probe(
  engine: Engine,
  target: Target,
  nowMs: () => number,
  tunnels: Tunnels | null,
): Promise<Result<Probed, 'bad-certificate'>> {
  const tls = await loadTls(target.tls, nowMs())
  if (!tls.ok) return fail(tls.error.code, tls.error.message, tls.error.hint)
  const access = {
    tls: tls.value,
    auth: target.auth,
    dbAuth: target.dbAuth,
    options: target.options,
    ...(tunnels && { tunnels }),
  }
  const reports = await Promise.all(
    [...new Set(target.endpoints)].map((endpoint) =>
      throughTunnel(tunnels, endpoint, (tunnel) => probeEndpoint(engine, endpoint, { ...access, tunnel })),
    ),
  )
  const answered = answeredOf(reports)
  const first = answered[0]?.answer
  const members = new Map(answered.flatMap(({ answer }) => answer.members ?? []).map((member) => [member.id, member]))
  const report: ProbeReport = {
    reachable: first !== undefined,
    engine: first === undefined ? null : labelOf(engine.name, first),
    clusterId: first?.clusterId ?? null,
    ...(first?.clusterName && {
      clusterName: first.clusterName.replace(/\p{C}/gu, ' ').trim().slice(0, CLUSTER_NAME_CHARACTERS_MAX),
    }),
    membersFound: [...members.values()].map(({ id, name, addresses }) => ({
      id,
      name: name === '' ? id : name,
      endpoint: addresses[0] ?? answered.find(({ answer }) => answer.memberId === id)?.endpoint ?? '',
    })),
    steps: reports.flatMap((each) => each.steps),
    observations: observationsOf(answered, nowMs(), tunnels === null ? 'direct' : 'ssh'),
  }
  return ok({ report, failure: failureOf(reports) })
}

/**
 * The report with every member that would be observed, also those that are only hinted at, and with what each of them
 * says.
 */
export async function withAllMembers(
  report: ProbeReport,
  engine: Engine,
  target: Target,
  nowMs: () => number,
  tunnels: Tunnels | null,
): Promise<ProbeReport> {
  const tls = await loadTls(target.tls, nowMs())
  if (!report.reachable || !tls.ok) return report
  const cluster = new ObservedCluster({
    clusterId: 'probe',
    engine,
    target,
    tls: tls.value,
    tunnels,
    withheld: null,
    nowMs,
    timeoutMs: PROBE_TIMEOUT_MS,
  })
  await orAfter(cluster.discover(), 2 * PROBE_TIMEOUT_MS, undefined)
  const { expected, observations } = cluster.moment()
  cluster.close()
  if (cluster.membership.members.length === 0) return report
  const steps = report.steps.map((step) =>
    step.step === 'members' && step.ok
      ? membersNamed(
          step.endpoint,
          expected.map(({ name }) => name),
        )
      : step,
  )
  return {
    ...report,
    steps,
    membersFound: expected.map(({ id, name, endpoint }) => ({ id, name, endpoint })),
    observations: observations.map(inShort),
  }
}
