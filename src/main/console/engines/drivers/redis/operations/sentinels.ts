/** What the sentinels know about a primary, and what must hold before they are asked to replace it. */
import type { Explanation } from '#contract/plans'
import { askOrFail, askOrNull } from '#console/operations/members'
import { OperationError, text, type Condition } from '#console/operations/verb'
import { errorReplyOf } from '../connection'
import { addressOf, numericField, parseRecords, type Fields } from '../fields'
import { hasFlag } from '../sentinel'
import type { Roles, Server } from './candidate'
import type { RedisContext, RedisControl } from './control'
import type { Group, Member } from './group'

export interface Sentinels {
  readonly master: string
  readonly all: readonly Member[]
  /** The one that is asked to fail over. */
  readonly lead: Member
  readonly epoch: number
  /** The shortest of all. */
  readonly downAfterMs: number
  /** By run ID: the addresses at which they know the replicas. */
  readonly addresses: Readonly<Record<string, string>>
}

export interface SentinelView {
  readonly sentinel: Member
  readonly primary: Fields
  readonly replicas: readonly Fields[]
  readonly isTilted: boolean
}

export const epochIn = ({ primary }: SentinelView): number => numericField(primary, 'config-epoch')
export const isElecting = ({ primary }: SentinelView): boolean => hasFlag(primary, 'failover_in_progress')
const downAfterMsIn = ({ primary }: SentinelView): number => numericField(primary, 'down-after-milliseconds')
export const entryOf = ({ replicas }: SentinelView, { runId }: Server): Fields | undefined =>
  replicas.find((each) => runId !== '' && each.get('runid') === runId)
export const isElectable = (replica: Fields): boolean =>
  !hasFlag(replica, 's_down') && numericField(replica, 'slave-priority') > 0

export async function readView(control: RedisControl, sentinel: Member, master: string): Promise<SentinelView> {
  const [info, primaries, replicas] = await Promise.all([
    control.info(),
    control.read('sentinel', 'masters'),
    control.read('sentinel', 'replicas', master),
  ])
  const primary = parseRecords(primaries).find((each) => each.get('name') === master)
  if (primary === undefined) throw new Error(`${sentinel.name} does not monitor ${master}`)
  return { sentinel, primary, replicas: parseRecords(replicas), isTilted: info.get('sentinel_tilt') === '1' }
}

/** Returns the views of the sentinels that respond. */
export async function readViews(
  context: RedisContext,
  { all, master }: Pick<Sentinels, 'all' | 'master'>,
): Promise<SentinelView[]> {
  const views = await Promise.all(
    all.map((each) => askOrNull(context, each, (control) => readView(control, each, master))),
  )
  return views.filter((view) => view !== null)
}

export async function inspectSentinels(context: RedisContext, { others: all, master }: Group): Promise<Sentinels> {
  const views = await readViews(context, { all, master })
  const lead = views.find(({ isTilted }) => !isTilted) ?? views[0]
  if (lead === undefined)
    throw new OperationError({
      message: text(
        'Sentinels monitor this primary, and none of them responds.',
        '有哨兵在监控此主节点，但它们均无响应。',
      ),
      advice: text(
        'Start them, or attach the cluster by the address of a sentinel.',
        '请启动哨兵，或通过哨兵的地址接入集群。',
      ),
    })
  return {
    master,
    all,
    lead: lead.sentinel,
    epoch: epochIn(lead),
    downAfterMs: Math.min(...views.map(downAfterMsIn)),
    addresses: Object.fromEntries(
      lead.replicas.flatMap((each) => {
        const [runId, address] = [each.get('runid'), addressOf(each.get('ip'), each.get('port'))]
        return runId && address !== null ? [[runId, address]] : []
      }),
    ),
  }
}

/** True if the sentinel would promote the candidate. It takes the lowest priority, and only then looks at offsets. */
export function prefers(view: SentinelView, candidate: Server): boolean {
  const entry = entryOf(view, candidate)
  if (entry === undefined || !isElectable(entry) || hasFlag(entry, 'disconnected')) return false
  const priority = numericField(entry, 'slave-priority')
  return view.replicas.every(
    (each) => each === entry || !isElectable(each) || numericField(each, 'slave-priority') > priority,
  )
}

export const explainTilt = ({ name }: Member): Explanation => ({
  message: text(`The sentinel ${name} is in tilt mode.`, `哨兵 ${name} 处于 TILT 模式。`),
  advice: text('Try again in 30 s.', '请在 30 秒后重试。'),
})

/** Returns how a sentinel's view differs from the plan's, or null. */
export function whyUnsettled(view: SentinelView, sentinels: Sentinels, primary: Server): Explanation | null {
  const { name } = view.sentinel
  const advice = text('Wait until the sentinels agree, and make a new plan.', '请等待哨兵达成一致，然后重新生成计划。')
  if (isElecting(view))
    return { message: text(`The sentinel ${name} is running a failover.`, `哨兵 ${name} 正在执行故障转移。`), advice }
  if (
    view.primary.get('runid') !== primary.runId ||
    epochIn(view) !== sentinels.epoch ||
    hasFlag(view.primary, 's_down')
  )
    return {
      message: text(
        `The sentinel ${name} does not see ${primary.name} as the working primary of epoch ${sentinels.epoch}.`,
        `哨兵 ${name} 不认为 ${primary.name} 是纪元 ${sentinels.epoch} 中正常工作的主节点。`,
      ),
      advice,
    }
  if (downAfterMsIn(view) < sentinels.downAfterMs)
    return {
      message: text(
        `The sentinel ${name} now has a shorter down-after-milliseconds.`,
        `哨兵 ${name} 的 down-after-milliseconds 已被缩短。`,
      ),
      advice,
    }
  return null
}

export const sentinelsReady = ({ primary, candidate }: Roles, sentinels: Sentinels): Condition<RedisControl> => ({
  code: 'sentinels-ready',
  text: text(
    'The sentinels agree, have a quorum, and can promote the candidate',
    '哨兵意见一致、达到法定人数，且可以提升候选者',
  ),
  timeoutMs: 10_000,
  async check(context) {
    const { lead, master, all } = sentinels
    const views = await readViews(context, sentinels)
    const noQuorum = await askOrFail(context, lead, (control) =>
      errorReplyOf(control.read('sentinel', 'ckquorum', master)),
    )
    const needed = Math.max(
      Math.floor(all.length / 2) + 1,
      ...views.map((view) => numericField(view.primary, 'quorum', 0)),
    )
    if (noQuorum !== null || views.length < needed)
      return {
        message: text(
          `The sentinels have no quorum: it takes ${needed} of ${all.length} that reach each other.`,
          `哨兵未达到法定人数：需要 ${all.length} 个中的 ${needed} 个能互相连通。`,
        ),
        advice: text('Start the missing sentinels.', '请启动缺失的哨兵。'),
      }
    for (const view of views) {
      const { sentinel } = view
      const unsettled =
        whyUnsettled(view, sentinels, primary) ?? (view.isTilted && sentinel.id === lead.id ? explainTilt(lead) : null)
      if (unsettled !== null) return unsettled
      const entry = entryOf(view, candidate)
      if (entry === undefined || !isElectable(entry) || sentinels.addresses[candidate.runId] === undefined)
        return {
          message: text(
            `The sentinel ${sentinel.name} would not promote ${candidate.name}.`,
            `哨兵 ${sentinel.name} 不会提升 ${candidate.name}。`,
          ),
          advice: text(
            `Check SENTINEL REPLICAS ${master} there, which is refreshed every 10 s, or choose another replica with --to.`,
            `请在该哨兵上查看 SENTINEL REPLICAS ${master}（每 10 秒刷新一次），或用 --to 选择其他副本。`,
          ),
        }
    }
    return null
  },
})
