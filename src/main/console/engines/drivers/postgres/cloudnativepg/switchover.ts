/**
 * A switchover through the operator. One patch of the `Cluster` starts it, and it finishes without the console. So
 * every check comes before that patch.
 */
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { asTranslations, remedy, t, TextError, textOf } from '#core/base'
import { knownOr, type ClusterMoment, type GroupObservation, type Position } from '#core/observation'
import { assertMaySend } from '#console/engines/connection/read-only'
import { bystandersCondition } from '#console/operations/members'
import { memberName, OperationError } from '#console/operations/verb'
import type { Condition, Context, Step, Verb } from '#console/operations/verb'
import { retry, sleep } from '#console/platform/time/wait'
import { casualtyWarnings, readCasualties, type Casualties } from '../operations/casualties'
import type { PostgresControl } from '../operations/control'
import { kubectl, patchCommand, type ClusterReference } from './address'
import { apiError, instanceAt, isInService, type OperatedCluster } from './cluster'
import { managerStateOf } from './failover'
import { API_GROUP, isFenced, PHASES, type ClusterResource } from './resources'

const EXPECTED_PAUSE_MS = 10_000
const CATCH_UP = { timeoutMs: 4_000, intervalMs: 250 }
/** The kubelet may wait five minutes before it restarts a container that has ended several times. */
const TIMEOUT_MS = { check: 15_000, promotion: 180_000, restart: 420_000 } as const
const POLL_INTERVAL_MS = 500
const CONFLICTS_MAX = 5
const LAST_POSITION = 'last-position'

type Run = Context<PostgresControl>
type Member = Readonly<Record<'id' | 'name', string>>

interface Facts {
  readonly reference: ClusterReference
  readonly primary: Member
  readonly fingerprint: string
  readonly casualties: Casualties
}

interface HandOver extends Facts {
  readonly candidate: Member
}

/** What a plan rests on. The resourceVersion also changes with each refresh of the status. */
const fingerprintOf = (it: ClusterResource): string =>
  JSON.stringify([it.uid, it.generation, it.currentPrimary, it.targetPrimary, it.phase, it.fenced, it.isHibernating])

const CHANGED: Explanation = {
  message: t`The spec, primary or phase of the Cluster has changed since the plan was made.`,
  advice: t`Check the cluster, and plan again.`,
}

const groupOf = ({ observations }: ClusterMoment, id: string): GroupObservation | undefined =>
  observations.find(({ nodeId }) => nodeId === id)?.groups[0]
const positionOf = (moment: ClusterMoment, id: string, stage: 'last' | 'applied'): Position | null =>
  knownOr(groupOf(moment, id)?.log[stage] ?? null, null)
const seeStatus = ({ reference }: Facts) => t`See \`${kubectl(reference, 'cnpg', 'status', reference.cluster)}\`.`

/** Any member leads there, unless it was attached by its address and its pod is missing. */
async function clusterOf(context: Run, memberId: string): Promise<OperatedCluster> {
  const { endpoint, access } = context.control(memberId)
  const instance = await instanceAt(endpoint, access)
  if (instance === null) throw new TextError(t`${endpoint} is not a CloudNativePG instance.`)
  return instance.cluster
}

function whyUnfit(moment: ClusterMoment, primary: Member, { id, name }: Member): Explanation | null {
  const advice = t`Choose another standby, or repair this one first.`
  const [own, source] = [groupOf(moment, id), groupOf(moment, primary.id)]
  if (own?.leaderId !== primary.id)
    return { message: t`${name} is not streaming from ${primary.name}, so promoting it would lose writes.`, advice }
  // A clean shutdown sends all WAL to an asynchronous standby too.
  const obstacle = [...(own.ineligible ?? []), ...(source?.ineligible ?? [])].find(
    ({ memberId, reason }) => memberId === id && reason !== 'not-synchronous',
  )
  return obstacle ? { message: t`${name} cannot take over safely (${obstacle.setting}).`, advice } : null
}

/** The candidate must replay what the primary has now. `onGoal` gets that position. */
async function whyNotReady(
  context: Run,
  handOver: HandOver,
  onGoal?: (lsn: bigint) => void,
): Promise<Explanation | null> {
  const { primary, candidate } = handOver
  const { resource, pods } = (await clusterOf(context, primary.id)).view
  if (isFenced(resource, candidate.name) || !isInService(pods?.get(candidate.name)))
    return { message: t`${candidate.name} is fenced, or its pod is not ready.`, advice: seeStatus(handOver) }
  const goal = positionOf((await context.observe()).moment, primary.id, 'last')
  if (goal === null) return { message: t`${primary.name} is not responding.`, advice: seeStatus(handOver) }
  onGoal?.(goal.value)
  const lags = (moment: ClusterMoment): boolean => {
    const applied = positionOf(moment, candidate.id, 'applied')
    return applied?.lineage !== goal.lineage || applied.value < goal.value
  }
  const { moment } = await retry(
    () => context.observe(),
    (view) => lags(view.moment) && whyUnfit(view.moment, primary, candidate) === null,
    { ...CATCH_UP, signal: context.signal },
  )
  const behind = {
    message: t`${candidate.name} is not catching up.`,
    advice: t`Try again once the standby’s lag has dropped.`,
  }
  return whyUnfit(moment, primary, candidate) ?? (lags(moment) ? behind : null)
}

async function whyNoOperator(context: Run, handOver: HandOver): Promise<Explanation | null> {
  const state = managerStateOf((await clusterOf(context, handOver.primary.id)).view)
  const advice = t`Without the operator, the primary would stop, and the service would never route to its successor.`
  if (state === 'unknown')
    throw new OperationError({ message: t`Quorate cannot tell whether the operator is active.`, advice })
  return state === 'inactive' ? { message: t`The operator is not managing this cluster right now.`, advice } : null
}

async function whyForbidden(context: Run, { primary, reference }: HandOver): Promise<Explanation | null> {
  const { client } = await clusterOf(context, primary.id)
  const { namespace, cluster: name } = reference
  const resourceAttributes = {
    namespace,
    name,
    group: API_GROUP,
    resource: 'clusters',
    subresource: 'status',
    verb: 'patch',
  }
  // A review stores nothing.
  const review = await client.get(
    {
      path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
      privilege: 'create selfsubjectaccessreviews',
      body: { method: 'POST', json: { spec: { resourceAttributes } } },
    },
    v.object({ status: v.object({ allowed: v.boolean() }) }),
  )
  if (!review.ok) throw apiError(review.error)
  if (review.value.status.allowed) return null
  return {
    message: t`The user of context ${reference.context} is not allowed to patch clusters/status in namespace ${namespace}.`,
    advice: t`Grant the Role that allows operations.`,
  }
}

async function whyBusy(context: Run, handOver: HandOver): Promise<Explanation | null> {
  const resource = await (await clusterOf(context, handOver.primary.id)).read()
  const { phase, currentPrimary, targetPrimary } = resource
  if (fingerprintOf(resource) !== handOver.fingerprint) return CHANGED
  const advice = seeStatus(handOver)
  if (currentPrimary !== handOver.primary.name || targetPrimary !== currentPrimary)
    return { message: t`The operator is already changing the primary.`, advice }
  if (phase === PHASES.healthy || phase === PHASES.awaitsUser) return null
  throw new OperationError({
    message: t`The operator may delay a switchover while the Cluster is in the phase “${phase}”.`,
    advice,
  })
}

function conditionsOf(handOver: HandOver, maxPauseMs: number): Condition<PostgresControl>[] {
  const { primary, candidate } = handOver
  const tooShort = {
    code: 'pause-within-budget',
    text: t`The expected write pause is within its budget`,
    check: () => ({
      message: t`The operator would pause writes for about ${EXPECTED_PAUSE_MS} ms, and cannot be interrupted.`,
      advice: t`Plan again with a larger ${remedy.flag('--max-pause')}.`,
    }),
  }
  return [
    {
      code: 'may-patch',
      text: t`Kubernetes allows the patch`,
      onlyWarns: true,
      check: (context) => whyForbidden(context, handOver),
    },
    {
      code: 'operator-runs',
      text: t`The operator is active`,
      canWaive: true,
      check: (context) => whyNoOperator(context, handOver),
    },
    {
      code: 'cluster-unchanged',
      text: t`The Cluster is stable, and unchanged since the plan was made`,
      canWaive: true,
      check: (context) => whyBusy(context, handOver),
    },
    {
      code: 'candidate-ready',
      text: t`${candidate.name} is streaming from ${primary.name}, keeping up, and eligible for promotion`,
      timeoutMs: TIMEOUT_MS.check,
      check: (context) => whyNotReady(context, handOver),
    },
    bystandersCondition(async (context) =>
      (await context.observe()).moment.observations.filter(({ reachability }) => reachability !== 'ok'),
    ),
    ...(maxPauseMs < EXPECTED_PAUSE_MS ? [tooShort] : []),
  ]
}

const statusFor = ({ name }: Member) => ({
  targetPrimary: name,
  phase: PHASES.switchover,
  phaseReason: `Switching over to ${name}`,
})

/** With its resourceVersion, the patch applies to the version that was compared with the plan, or not at all. */
function patchOf({ resourceVersion, conditions }: ClusterResource, candidate: Member): object {
  const now = new Date().toISOString()
  const notReady = { status: 'False', reason: 'ClusterIsNotReady', message: PHASES.switchover, lastTransitionTime: now }
  return {
    metadata: { resourceVersion },
    status: {
      ...statusFor(candidate),
      // The operator parses exactly six decimals.
      targetPrimaryTimestamp: now.replace('Z', '000Z'),
      conditions: conditions.map((each) => (each.type === 'Ready' ? { ...each, ...notReady } : each)),
    },
  }
}

async function requestSwitchover(
  context: Run,
  { primary, candidate, reference, fingerprint }: HandOver,
): Promise<void> {
  assertMaySend(context.control(primary.id).access, false, 'A patch')
  const [cluster, { namespace }] = [await clusterOf(context, candidate.id), reference]
  const path = `/apis/${API_GROUP}/v1/namespaces/${namespace}/clusters/${reference.cluster}/status`
  const refused = (reason: Explanation): OperationError => new OperationError(reason, { hadNoEffect: true })
  for (let conflicts = 0; ; conflicts += 1) {
    const resource = await cluster.read().catch(() => null)
    if (resource === null) throw refused({ message: t`The Cluster cannot be read.` })
    if (fingerprintOf(resource) !== fingerprint) throw refused(CHANGED)
    context.signal.throwIfAborted()
    const body = { method: 'PATCH', json: patchOf(resource, candidate) } as const
    const privilege = t`patch clusters/status in namespace ${namespace}`
    const patched = await cluster.client.get({ path, privilege, body }, v.object({}))
    if (patched.ok) return
    const { status = Infinity } = patched.error
    // Without a rejection, it may have been stored.
    if (status >= 500 || status < 400) throw apiError(patched.error)
    if (status !== 409 || conflicts >= CONFLICTS_MAX)
      throw refused({ message: asTranslations(textOf(patched.error, 'message')) })
  }
}

/** False while nothing is requested. Then it throws until clients reach the candidate, so nothing is sent again. */
async function hasSwitched(context: Run, handOver: HandOver): Promise<boolean> {
  const { primary, candidate } = handOver
  const cluster = await clusterOf(context, candidate.id)
  const cached = cluster.view.resource
  const { currentPrimary, targetPrimary } = cached?.targetPrimary === candidate.name ? cached : await cluster.read()
  if (currentPrimary === candidate.name && cluster.view.served?.includes(candidate.name)) return true
  if (currentPrimary !== primary.name && currentPrimary !== candidate.name) {
    const message = t`The operator has promoted ${currentPrimary} instead of ${candidate.name}.`
    throw new OperationError({ message, advice: seeStatus(handOver) })
  }
  await sleep(POLL_INTERVAL_MS / 5, context.signal)
  if (targetPrimary === primary.name) return false
  throw new TextError(t`The service is not routing to ${candidate.name} yet`)
}

/** Throws if the new timeline begins before the last position at which the former primary was seen. */
async function isWhole(context: Run, handOver: HandOver, followers: readonly Member[]): Promise<boolean> {
  const { primary, candidate } = handOver
  await sleep(POLL_INTERVAL_MS, context.signal)
  const [{ moment }, { view }] = [await context.observe(), await clusterOf(context, candidate.id)]
  const [fork, seen] = [groupOf(moment, candidate.id)?.forkedAt, BigInt(context.recall(LAST_POSITION) ?? 0)]
  if (fork && fork.value < seen) {
    const message = t`${candidate.name} was promoted while missing some of ${primary.name}’s WAL. Writes may be lost.`
    throw new OperationError({ message, advice: seeStatus(handOver) })
  }
  const isBack = ({ id, name }: Member): boolean =>
    groupOf(moment, id)?.leaderId === candidate.id && isInService(view.pods?.get(name))
  const isComplete = followers.length + 1 === view.resource?.spec.instances
  return followers.every(isBack) && (!isComplete || view.resource.phase === PHASES.healthy)
}

function stepsOf(handOver: HandOver, followers: readonly Member[]): Step<PostgresControl>[] {
  const { primary, candidate, reference } = handOver
  return [
    {
      id: 'switchover',
      memberId: primary.id,
      title: t`Have the operator stop ${primary.name} and promote ${candidate.name}`,
      command: patchCommand(reference, { status: statusFor(candidate) }, '--subresource', 'status'),
      pausesWrites: true,
      resumesWrites: true,
      isPointOfNoReturn: true,
      timeoutMs: TIMEOUT_MS.promotion,
      advice: seeStatus(handOver),
      isDone: (context) => hasSwitched(context, handOver),
      send: (context) => requestSwitchover(context, handOver),
    },
    {
      id: 'follow',
      memberId: candidate.id,
      title: t`Wait until the other instances stream from ${candidate.name}`,
      command: '',
      isSafePoint: true,
      timeoutMs: TIMEOUT_MS.restart,
      advice: seeStatus(handOver),
      isDone: (context) => isWhole(context, handOver, followers),
    },
  ]
}

export const SWITCHOVER: Verb<PostgresControl, Facts> = {
  id: 'switchover',
  title: t`Switch over`,
  description: t`Promotes a standby through CloudNativePG. The standby must be streaming and caught up.`,
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: ({ moment }) =>
    moment.expected.length > 1
      ? null
      : { message: t`The Cluster has only one instance.`, advice: t`Raise spec.instances first.` },
  async inspect(context, snapshot) {
    const [id, other] = snapshot.moment.expected.flatMap((each) =>
      groupOf(snapshot.moment, each.id)?.role === 'primary' ? each.id : [],
    )
    if (id === undefined || other !== undefined)
      throw new OperationError({ message: t`A switchover needs exactly one responding primary.` })
    const cluster = await clusterOf(context, id)
    const [resource, casualties] = await Promise.all([cluster.read(), readCasualties(context.control(id))])
    const primary = { id, name: memberName(snapshot, id) }
    return { reference: cluster.reference, primary, fingerprint: fingerprintOf(resource), casualties }
  },
  plan({ moment, derivation }, { to, maxPauseMs = Infinity }, facts) {
    const [{ primary }, { canLose }] = [facts, derivation.margin]
    const standbys = moment.expected.filter(({ id }) => id !== primary.id)
    const replayed = ({ id }: Member): bigint => positionOf(moment, id, 'applied')?.value ?? 0n
    const fit = standbys.filter((each) => whyUnfit(moment, primary, each) === null)
    const best = fit.toSorted((one, other) => Number(replayed(other) - replayed(one)))[0] ?? standbys[0]
    const candidate = to === undefined ? best : standbys.find(({ id }) => id === to)
    if (candidate === undefined)
      return {
        code: 'no-candidate',
        message: t`${primary.name} is already the primary.`,
        advice: t`Specify a standby, or let Quorate choose one.`,
      }
    const [handOver, awaited] = [{ ...facts, candidate }, groupOf(moment, primary.id)?.waitsFor?.count ?? 0]
    return {
      summary: t`${candidate.name} becomes the primary, and ${primary.name} restarts as its standby.`,
      candidate: {
        memberId: candidate.id,
        why: to ? t`You specified this standby.` : t`No other eligible standby has replayed more WAL than this one.`,
      },
      tolerates: { during: canLose && canLose - 1, after: canLose },
      pause: { expectedMs: EXPECTED_PAUSE_MS },
      undo: t`Switch over to ${primary.name}.`,
      warnings: [
        ...casualtyWarnings(facts.casualties, candidate.name),
        t`Clients of ${primary.name} will be disconnected. The operator cannot be interrupted once it has begun.`,
        awaited === 0 &&
          t`Replication is asynchronous. If the candidate is cut off after the last check, it will still be promoted, and will be missing the latest writes.`,
        awaited > 0 && awaited >= fit.length && t`Commits may wait until ${primary.name} is back as a standby.`,
      ].filter((each) => each !== false),
      conditions: conditionsOf(handOver, maxPauseMs),
      steps: stepsOf(handOver, [primary, ...fit.filter((each) => each !== candidate)]),
      guard: async (context, { isPointOfNoReturn }) =>
        isPointOfNoReturn
          ? whyNotReady(context, handOver, (lsn) => context.remember(LAST_POSITION, String(lsn)))
          : null,
    }
  },
}
