/**
 * The hand-over that `switchover` and `restart` share. Patroni stops the primary and promotes the candidate on one
 * request, and finishes without the console. So every check comes before that request, the last one immediately.
 */
import type { Translations } from '#contract/engines'
import type { Explanation } from '#contract/plans'
import { OperationError, text } from '#console/operations/verb'
import type { ClusterSnapshot, Condition, Step, VerbRequest } from '#console/operations/verb'
import { retry, sleep } from '#console/platform/time/wait'
import { casualtyWarnings } from '../../postgres/operations/casualties'
import { lockHolderOf } from '../responses'
import { whyDelayed, whyNotReady } from './candidate'
import { UNCHECKED } from './casualties'
import { ask, formatChange, readLog, rejection } from './control'
import type { Change, Member, PatroniContext, PatroniControl } from './control'
import { allOf, canCommit, CHECK_TIMEOUT_MS, haveCaughtUp, isOnTimeline, leads, PLAN_AGAIN } from './members'
import { readCluster, whyChanged, without, type Topology } from './members'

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
    text: text('The expected write pause is within its budget', '预计的写入暂停不超过上限'),
    check: () => ({
      message: text(
        `Patroni pauses writes for about ${EXPECTED_PAUSE_MS} ms, and cannot be interrupted.`,
        `Patroni 会暂停写入约 ${EXPECTED_PAUSE_MS} ms，且无法中断。`,
      ),
      advice: text('Plan it with a larger --max-pause.', '请提高暂停上限（--max-pause）后重新生成计划。'),
    }),
  }
  return [
    {
      code: 'candidate-ready',
      text: text(
        `${candidate.name} streams from ${leader.name}, keeps up, and may be promoted`,
        `${candidate.name} 正从 ${leader.name} 流复制，没有落后，且可被提升`,
      ),
      timeoutMs: CHECK_TIMEOUT_MS,
      check: (context) => whyDelayed(snapshot, candidate) ?? whyNotReady(context, topology, candidate),
    },
    {
      code: 'not-paused',
      text: text('Patroni is not paused', 'Patroni 未暂停'),
      check: (context) => whyPaused(context, leader),
    },
    ...(maxPauseMs < EXPECTED_PAUSE_MS ? [tooShort] : []),
  ]
}

async function whyPaused(context: PatroniContext, leader: Member): Promise<Explanation | null> {
  if (!(await ask(leader, () => context.control(leader.id).status())).pause) return null
  return {
    message: text(
      'Patroni is paused: if the hand-over failed, it would not bring back a primary.',
      'Patroni 已暂停：如果切换失败，它不会恢复主节点。',
    ),
    advice: text('Resume it first: quorate plan CLUSTER resume', '请先恢复：quorate plan CLUSTER resume'),
  }
}

export function handOverWarnings({ topology, candidates }: HandOver, casualties = UNCHECKED): Translations[] {
  const { leader, synchronousMode, hasScheduledSwitchover } = topology
  return [
    ...casualtyWarnings(casualties, candidates.map(({ name }) => name).join(' / ')),
    text(
      `Clients of ${leader.name} are disconnected. Patroni cannot be interrupted once it has begun.`,
      `${leader.name} 的客户端会被断开。Patroni 一旦开始便无法中断。`,
    ),
    text(
      "Settings outside the dynamic configuration, and slots that are not in its section 'slots', do not carry over.",
      '动态配置之外的设置，以及未列在其 slots 部分中的复制槽不会随之迁移。',
    ),
    synchronousMode === 'off' &&
      text(
        'Replication is asynchronous. If the candidate is cut off in the moment after the last check, Patroni still promotes it; synchronous_mode prevents that.',
        '复制是异步的。如果候选成员恰在最后一次检查之后被隔离，Patroni 仍会提升它；synchronous_mode 可以防止这种情况。',
      ),
    synchronousMode === 'on' &&
      text(
        'Without synchronous_mode_strict, the new primary commits alone until Patroni has chosen its synchronous standby.',
        '未开启 synchronous_mode_strict 时，在 Patroni 选出同步备库之前，新主节点会独自提交。',
      ),
    synchronousMode === 'strict' &&
      text(
        'With synchronous_mode_strict, commits also wait until a standby follows the new primary.',
        '开启 synchronous_mode_strict 时，提交还需等待有备库跟随新主节点。',
      ),
    hasScheduledSwitchover && text('This cancels the scheduled switchover.', '这会取消已计划的主备切换。'),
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
    throw new Error('Patroni has not promoted a member yet')
  }
  if (status && asked === successor) {
    if (canCommit(handOver.topology, status, cluster)) return true
    await sleep(POLL_INTERVAL_MS, context.signal)
    throw new Error(`${successor.name} is the primary, but its commits wait for a synchronous standby`)
  }
  if (status && isOnTimeline(leader, status)) return false
  throw new OperationError({
    message: text(
      `Patroni has promoted ${holder} instead of ${successor.name}.`,
      `Patroni 提升的是 ${holder}，而不是 ${successor.name}。`,
    ),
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
  const history = await context.control(successor.id).history()
  const [, fork] = history.find(([timeline]) => timeline.toString() === leader.timeline) ?? []
  if (fork === undefined || fork >= BigInt(position)) return fork !== undefined
  const missing = BigInt(position) - fork
  throw new OperationError({
    message: text(
      `${successor.name} was promoted without at least ${missing} bytes of the WAL of ${leader.name}. Writes may be lost.`,
      `${successor.name} 被提升时至少缺少 ${leader.name} 的 ${missing} 字节 WAL。可能有写入丢失。`,
    ),
    advice: text(
      `Stop Patroni on ${leader.name} and copy its data directory at once: Patroni will rewind it.`,
      `请立即停止 ${leader.name} 上的 Patroni 并复制其数据目录：Patroni 会将其回退。`,
    ),
  })
}

export const PROMOTE_STEP = 'switchover'

export function handOverSteps(handOver: HandOver): Step<PatroniControl>[] {
  const { topology, candidates } = handOver
  const { leader, standbys } = topology
  const only = candidates.length === 1 ? candidates[0] : null
  const to = only ? text(only.name, only.name) : text('the synchronous standby', '同步备库')
  const followers = allOf({ ...topology, standbys: standbys.filter(({ isStreaming }) => isStreaming) })
  return [
    {
      id: 'catch-up',
      memberId: only?.id ?? null,
      title: text(`Wait until ${to.en} has caught up`, `等待 ${to['zh-CN']} 追上`),
      command: '',
      send: (context) => chooseSuccessor(context, handOver),
    },
    {
      id: PROMOTE_STEP,
      memberId: leader.id,
      title: text(
        `Have Patroni stop ${leader.name} and promote ${to.en}`,
        `由 Patroni 停止 ${leader.name} 并提升 ${to['zh-CN']}`,
      ),
      command: formatChange(requestFor(leader, only?.name ?? '…')),
      pausesWrites: true,
      resumesWrites: true,
      isPointOfNoReturn: true,
      timeoutMs: TIMEOUT_MS,
      advice: text(
        `Patroni may still be at work. Read its log on ${leader.name} before you send anything else.`,
        `Patroni 可能仍在处理。在发送其他命令之前，请先查看 ${leader.name} 上的日志。`,
      ),
      isDone: (context) => hasHandedOver(context, handOver),
      send: (context) => requestHandOver(context, handOver),
    },
    {
      id: 'verify',
      memberId: only?.id ?? null,
      title: text('Check where the new timeline begins', '检查新时间线的起点'),
      command: '',
      timeoutMs: TIMEOUT_MS,
      advice: PLAN_AGAIN,
      isDone: (context) => hasForkedLateEnough(context, handOver),
    },
    {
      id: 'follow',
      memberId: null,
      title: text('Wait until the other members stream from the new primary', '等待其他成员从新主节点流复制'),
      command: '',
      isSafePoint: true,
      timeoutMs: TIMEOUT_MS,
      advice: text(
        'The new primary takes writes. Read the log of the member that does not stream, and reinitialize it if it cannot follow.',
        '新主节点已接受写入。请查看未在流复制的成员的日志；如它无法跟随，请将其重新初始化。',
      ),
      isDone(context) {
        const successor = successorOf(context, handOver)
        return haveCaughtUp(context, topology, successor, without(followers, successor))
      },
    },
  ]
}
