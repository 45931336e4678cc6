/**
 * The hand-over that `switchover` and `restart` share. Patroni stops the primary and promotes the candidate on one
 * request, and finishes without the console. So every check comes before that request, the last one immediately.
 */
import { joined, recommending, remedy, t, TextError, type Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import { OperationError } from '#console/operations/verb'
import type { ClusterSnapshot, Condition, Step, VerbRequest } from '#console/operations/verb'
import { retry, sleep } from '#console/platform/time/wait'
import { casualtyWarnings } from '../../postgres/operations/casualties'
import { lockHolderOf } from '../responses'
import { whyDelayed, whyNotReady } from './candidate'
import { UNCHECKED } from './casualties'
import { ask, formatChange, readLog, rejection } from './control'
import type { Change, Member, PatroniContext, PatroniControl } from './control'
import { allOf, canCommit, CHECK_TIMEOUT_MS, haveCaughtUp, isOnTimeline, leads, PLAN_AGAIN } from './members'
import { SYNCHRONOUS_MODE } from './own-settings'
import { readCluster, readStore, whyChanged, without, type Topology } from './members'

export const EXPECTED_PAUSE_MS = 2_500
const CHOICE = { timeoutMs: 10_000, intervalMs: 250 }
/** Covers a checkpoint, and the default wal_sender_timeout, for which a standby that hangs can delay a shutdown. */
const TIMEOUT_MS = 180_000
/** Each request costs Patroni a thread and a query, while it should be promoting. */
const POLL_INTERVAL_MS = 100
const [SUCCESSOR, LAST_POSITION] = ['successor', 'last-position']

export interface HandOver {
  readonly topology: Topology
  /** The first that is ready takes over. */
  readonly candidates: readonly [Member, ...Member[]]
}

export const successorOf = (context: PatroniContext, { candidates }: HandOver): Member =>
  candidates.find(({ id }) => id === context.recall(SUCCESSOR)) ?? candidates[0]

const requestFor = (leader: Member, candidate: string): Change => ({
  method: 'POST',
  path: '/switchover',
  body: { leader: leader.name, candidate },
})

export function handOverConditions(
  snapshot: ClusterSnapshot,
  { topology, candidates: [candidate] }: HandOver,
  { maxPauseMs = Infinity }: VerbRequest,
): Condition<PatroniControl>[] {
  const { leader } = topology
  const tooShort: Condition<PatroniControl> = {
    code: 'pause-within-budget',
    text: t`The expected write pause is within its budget`,
    check: () => ({
      message: t`Patroni would pause writes for about ${EXPECTED_PAUSE_MS} ms, and cannot be interrupted.`,
      advice: t`Plan again with a larger ${remedy.flag('--max-pause')}.`,
    }),
  }
  return [
    {
      code: 'candidate-ready',
      text: t`${candidate.name} is streaming from ${leader.name}, keeping up, and eligible for promotion`,
      timeoutMs: CHECK_TIMEOUT_MS,
      check: (context) => whyDelayed(snapshot, candidate) ?? whyNotReady(context, topology, candidate),
    },
    { code: 'not-paused', text: t`Patroni is not paused`, check: (context) => whyPaused(context, leader) },
    ...(maxPauseMs < EXPECTED_PAUSE_MS ? [tooShort] : []),
  ]
}

async function whyPaused(context: PatroniContext, leader: Member): Promise<Explanation | null> {
  if (!(await ask(leader, () => context.control(leader.id).status())).pause) return null
  return {
    message: t`Patroni is paused: if the switchover failed, Patroni would not bring back a primary.`,
    advice: t`Resume Patroni first${remedy.by('plan', 'CLUSTER resume')}`,
  }
}

export function handOverWarnings({ topology, candidates }: HandOver, casualties = UNCHECKED): Translations[] {
  const { leader, synchronousMode, hasScheduledSwitchover } = topology
  const asynchronous = t`Replication is asynchronous. If the candidate is cut off just after the last check, Patroni will still promote it.`
  // A standby cluster ignores the mode.
  const remedied =
    leader.timeline === null
      ? asynchronous
      : recommending(joined(asynchronous, t`Enabling synchronous_mode prevents that.`), {
          name: SYNCHRONOUS_MODE,
          value: 'true',
        })
  return [
    ...casualtyWarnings(casualties, candidates.map(({ name }) => name).join(' / ')),
    t`Clients of ${leader.name} will be disconnected. Patroni cannot be interrupted once it has begun.`,
    t`Settings outside the dynamic configuration, and slots that are not in its 'slots' section, will not carry over to the new primary.`,
    synchronousMode === 'off' && remedied,
    synchronousMode !== 'strict' &&
      t`If the new primary fails before a standby follows it, the writes that it has accepted will be lost.`,
    synchronousMode === 'on' &&
      t`Because synchronous_mode_strict is off, the new primary will commit asynchronously until Patroni has chosen its synchronous standby.`,
    synchronousMode === 'strict' &&
      t`Because synchronous_mode_strict is on, commits will also wait until a standby follows the new primary.`,
    hasScheduledSwitchover && t`This cancels the scheduled switchover.`,
  ].filter((each) => each !== false)
}

/** The check immediately before the request. */
export const guardHandOver = async (context: PatroniContext, handOver: HandOver): Promise<Explanation | null> =>
  (await whyChanged(context, handOver.topology)) ??
  (await whyPaused(context, handOver.topology.leader)) ??
  whyNotReady(context, handOver.topology, successorOf(context, handOver))

async function chooseSuccessor(context: PatroniContext, { topology, candidates }: HandOver): Promise<void> {
  const reasons = await retry(
    () => Promise.all(candidates.map((each) => whyNotReady(context, topology, each))),
    (all) => !all.includes(null),
    { ...CHOICE, signal: context.signal },
  )
  const successor = candidates[reasons.indexOf(null)]
  if (successor) context.remember(SUCCESSOR, successor.id)
  else if (reasons[0]) throw new OperationError(reasons[0])
}

/** False while the old leader leads. Then it throws until a client can commit, so that nothing is sent again. */
async function hasHandedOver(context: PatroniContext, handOver: HandOver): Promise<boolean> {
  const [{ leader }, successor] = [handOver.topology, successorOf(context, handOver)]
  const cluster = await readCluster(context, [successor, leader])
  const holder = lockHolderOf(cluster)?.name
  const asked = [successor, leader].find(({ name }) => name === holder)
  const status = asked && (await context.control(asked.id).status())
  if (holder === undefined || (status && !leads(status))) {
    await sleep(POLL_INTERVAL_MS, context.signal)
    throw new TextError(t`Patroni has not promoted a member yet`)
  }
  if (status && asked === successor) {
    if (canCommit(handOver.topology, status, cluster)) return true
    await sleep(POLL_INTERVAL_MS, context.signal)
    throw new TextError(t`${successor.name} is the primary, but its commits are waiting for a synchronous standby`)
  }
  if (status && isOnTimeline(leader, status)) return false
  throw new OperationError({
    message: t`Patroni has promoted ${holder} instead of ${successor.name}.`,
    advice: readLog(successor),
  })
}

/** Patroni answers up to a second late, with 200 if any member has won, and with 503 also while it is still at work. */
async function requestHandOver(context: PatroniContext, handOver: HandOver): Promise<void> {
  const { leader } = handOver.topology
  const control = context.control(leader.id)
  const answered = control.send(requestFor(leader, successorOf(context, handOver).name))
  const settled = answered.then(
    () => true,
    () => true,
  )
  // The primary takes writes during Patroni's checkpoint. All that it is seen to write must survive.
  let [position, isPrimary]: [bigint | null, boolean] = [null, true]
  do {
    const status = await control.status().catch(() => null)
    position = status?.xlog?.location ?? position
    isPrimary = status === null || leads(status)
  } while (isPrimary && !(await Promise.race([settled, sleep(POLL_INTERVAL_MS)])))
  if (position !== null) context.remember(LAST_POSITION, String(position))
  if (!isPrimary) return
  const answer = await answered
  const isDeclined = answer.status >= 400 && answer.status < 500
  const hasFailed = answer.status === 503 && /failed/.test(answer.reason)
  if (isDeclined || (hasFailed && !(await hasHandedOver(context, handOver)))) throw rejection(leader, answer)
}

/** Throws if the new timeline has forked before the last position at which the old primary was seen. */
async function hasForkedLateEnough(context: PatroniContext, handOver: HandOver): Promise<boolean> {
  const [{ leader }, successor] = [handOver.topology, successorOf(context, handOver)]
  const position = context.recall(LAST_POSITION)
  if (position === undefined || leader.timeline === null) return true
  // The successor writes the history, so the others may have an older copy.
  const history = await context
    .control(successor.id)
    .history()
    .catch(() => readStore(context, without(allOf(handOver.topology), successor), (control) => control.history()))
  const [, fork] = history.find(([timeline]) => timeline.toString() === leader.timeline) ?? []
  if (fork === undefined || fork >= BigInt(position)) return fork !== undefined
  const missing = BigInt(position) - fork
  throw new OperationError({
    message: t`${successor.name} was promoted while missing at least ${missing} bytes of ${leader.name}’s WAL. Writes may be lost.`,
    advice: t`Stop Patroni on ${leader.name} and copy its data directory at once: Patroni will rewind it.`,
  })
}

export const PROMOTE_STEP = 'switchover'

export function handOverSteps(handOver: HandOver): Step<PatroniControl>[] {
  const { topology, candidates } = handOver
  const { leader, standbys } = topology
  const only = candidates.length === 1 ? candidates[0] : null
  const to = only ? only.name : t`the synchronous standby`
  const followers = allOf({ ...topology, standbys: standbys.filter(({ isStreaming }) => isStreaming) })
  return [
    {
      id: 'catch-up',
      memberId: only?.id ?? null,
      title: t`Wait until ${to} has caught up`,
      command: '',
      send: (context) => chooseSuccessor(context, handOver),
    },
    {
      id: PROMOTE_STEP,
      memberId: leader.id,
      title: t`Have Patroni stop ${leader.name} and promote ${to}`,
      command: formatChange(requestFor(leader, only?.name ?? '…')),
      pausesWrites: true,
      resumesWrites: true,
      isPointOfNoReturn: true,
      timeoutMs: TIMEOUT_MS,
      advice: t`Patroni may still be working on the request. Read its log on ${leader.name} before you send another.`,
      isDone: (context) => hasHandedOver(context, handOver),
      send: (context) => requestHandOver(context, handOver),
    },
    {
      id: 'verify',
      memberId: only?.id ?? null,
      title: t`Check where the new timeline begins`,
      command: '',
      timeoutMs: TIMEOUT_MS,
      advice: PLAN_AGAIN,
      isDone: (context) => hasForkedLateEnough(context, handOver),
    },
    {
      id: 'follow',
      memberId: null,
      title: t`Wait until the other members stream from the new primary`,
      command: '',
      isSafePoint: true,
      timeoutMs: TIMEOUT_MS,
      advice: t`The new primary is accepting writes. Read the log of the member that is not streaming, and reinitialize it if it cannot follow.`,
      isDone(context) {
        const successor = successorOf(context, handOver)
        return haveCaughtUp(context, topology, successor, without(followers, successor))
      },
    },
  ]
}
