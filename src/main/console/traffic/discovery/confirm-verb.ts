/** The verb by which the user decides on the primary. It changes the answer, and sends nothing to a member. */
import type { Explanation } from '#contract/plans'
import type { Resolution } from '#core/observe'
import { memberName, OperationError, text, type Verb } from '../../operations/verb'
import { waitUntil } from '../../platform/time/wait'
import { FIRST_POLLS_MS, type ClusterResolutions } from './cluster-resolutions'

/** The polls for a plan reach the resolver with the next batch. */
const NEXT_BATCH = { timeoutMs: 300, intervalMs: 20 }

type Resolutions = Pick<ClusterResolutions, 'isSettled' | 'current' | 'ifConfirmed' | 'confirm'>

interface Facts {
  /** The primary when the plan was made, or the last one. */
  readonly incumbent: string | null
  readonly isIncumbent: boolean
  readonly isAbandoned: boolean
}

const ELECTED: Explanation = {
  message: text(
    'This cluster elects its primary, and the answer follows that.',
    '此集群自行选举主节点，解析结果以选举为准。',
  ),
}

function objectionIn(confirmed: Resolution | null, memberId: string, name: string): Explanation | null {
  const member = confirmed?.members.find(({ id }) => id === memberId)
  if (member?.roles.includes('primary') && member.reason.key !== 'resolve.primary.followed' && !member.isStale)
    return null
  return member?.reason.key === 'resolve.member.claims'
    ? {
        message: text(
          `The engine names another primary than ${name}, and would discard the writes to it.`,
          `引擎指定的主节点不是 ${name}，写入它的数据将被丢弃。`,
        ),
        advice: text('Move the primary with a switchover.', '请通过切换来转移主节点。'),
      }
    : {
        message: text(`${name} does not respond as a primary.`, `${name} 未以主节点身份响应。`),
        advice: text(
          'Confirming promotes nobody. For that, plan a switchover or a failover.',
          '确认不会提升任何成员。如需提升，请计划切换或故障转移。',
        ),
      }
}

function consequences(name: string, { incumbent, isIncumbent, isAbandoned }: Facts) {
  const unfenced = text(
    'No other primary is stopped. Clients that bypass routes and names can still write to it.',
    '不会停止其他主节点。绕过路由和名称的客户端仍可向其写入。',
  )
  const abandoned = text(
    `${name} holds a history that was abandoned. It lacks every write since then.`,
    `${name} 持有已被放弃的历史，缺少此后的所有写入。`,
  )
  const other = isIncumbent ? null : incumbent
  return {
    warnings: [...(isAbandoned ? [abandoned] : []), unfenced],
    loss: text(
      `The writes that ${other ?? 'another primary'} has and ${name} lacks.`,
      `${other ?? '其他主节点'} 上有而 ${name} 上没有的写入。`,
    ),
    undo: text(
      `Confirm another member. The writes to ${name} until then stay only there.`,
      `确认另一个成员。此前写入 ${name} 的数据只保留在该成员上。`,
    ),
  }
}

export const confirmVerb = (resolutions: Resolutions): Verb<unknown, Facts> => ({
  id: 'confirm-primary',
  title: text('Confirm as primary', '确认为主节点'),
  description: text(
    'Points routes and names to a member that already claims to be the primary.',
    '将路由和名称指向已自称主节点的成员。',
  ),
  risk: 'can-lose-data',
  inputs: { member: 'required' },
  whyNot: ({ moment }) =>
    moment.observations.some(({ groups }) =>
      groups.some(({ rule, kind = 'data' }) => kind !== 'watchers' && (rule !== 'primary' || kind !== 'data')),
    )
      ? ELECTED
      : null,
  async inspect({ signal }, cluster, { member = '' }) {
    const { id } = cluster.info
    await waitUntil(() => resolutions.isSettled(id), { ...NEXT_BATCH, timeoutMs: FIRST_POLLS_MS, signal })
    const { last = null, abandonedIds = [] } = resolutions.current(id) ?? {}
    return {
      incumbent: last && memberName(cluster, last.id),
      isIncumbent: last?.id === member,
      isAbandoned: abandonedIds.includes(member),
    }
  },
  plan(cluster, { member = '' }, facts) {
    const [{ id }, name, { canLose }] = [cluster.info, memberName(cluster, member), cluster.derivation.margin]
    const objection = (): Explanation | null => objectionIn(resolutions.ifConfirmed(id, member), member, name)
    const check = async (): Promise<Explanation | null> => {
      await waitUntil(() => objection() === null, NEXT_BATCH)
      return objection()
    }
    const send = async (): Promise<void> => {
      const refusal = await check()
      if (refusal !== null) throw new OperationError(refusal, { hadNoEffect: true })
      const saved = resolutions.confirm(id, member)
      if (!saved.ok)
        throw new OperationError({ message: text(saved.error.message, saved.error.message) }, { hadNoEffect: true })
    }
    return {
      summary: text(`Point routes and names to ${name} as the primary.`, `将路由和名称指向主节点 ${name}。`),
      tolerates: { during: canLose, after: canLose },
      ...consequences(name, facts),
      conditions: [
        {
          code: 'claims-primary',
          text: text(
            `${name} claims the role, and the engine names no other`,
            `${name} 自称主节点，且引擎未指定其他成员`,
          ),
          check,
        },
      ],
      steps: [
        {
          id: 'confirm',
          memberId: null,
          title: text(`Record ${name} as the primary`, `将 ${name} 记录为主节点`),
          command: '',
          isPointOfNoReturn: true,
          send,
        },
      ],
    }
  },
})
