/**
 * The verb `bootstrap`, as Galera and Group Replication share it. A crashed member shows its position only after a
 * recovery, which a plan may not run. So the run chooses the first member.
 */
import type { Translations } from '#contract/engines'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { present } from '#core/base'
import { namesOf } from '#console/operations/members'
import type { Named, Repair } from '#console/operations/repair/hook'
import { leftOutKey } from '#console/operations/repair/left-out'
import { repairOf } from '#console/operations/repair/request'
import type { Preparation } from '#console/operations/repair/start-role'
import { mergeConditions } from '#console/operations/restart/hand-over'
import { joined, memberName, OperationError, text } from '#console/operations/verb'
import type { ClusterSnapshot, Verb, VerbRequest } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { SqlContext, SqlControl } from './control'
import type { SqlStep } from './dialect'
import type { Member } from './state'

const INSPECT_TIMEOUT_MS = 12_000
const FORM_TIMEOUT_MS = 900_000
/** Allows for a full state transfer. */
const JOIN_TIMEOUT_MS = 6 * 3_600_000
/** The first member's id, and then those of the members that join it, one to a line. */
const CHOSEN = 'chosen'

type Action = Required<Pick<SqlStep, 'command' | 'send' | 'isDone'>>

/** One member's part. Its steps make its position readable and final. */
export interface Participant extends Preparation<SqlControl> {
  /** How many members its configuration names. */
  readonly seeds: number
  /** Follows the steps of all members. */
  readonly settle: SqlStep
  /** Null if it cannot be found out. Empty without data. */
  position(context: SqlContext): Promise<string | null>
  /** Called on every other member before the first starts. */
  standBack?(context: SqlContext): Promise<unknown>
  readonly lead: Action
  readonly join: Action
}

export interface GroupKind<Facts> {
  /** Undefined if no member has been heard. */
  isGroup(cluster: ClusterSnapshot): boolean | undefined
  /** Returns the ids of the members that are in a group now. */
  inside(cluster: Pick<ClusterSnapshot, 'moment'>): string[]
  includes(this: void, position: string, other: string): boolean
  /** How a member that was left out gets the group's data. */
  readonly wayBack: Translations
  /** Throws if the member's position will stay unknown. */
  inspect(context: SqlContext, cluster: ClusterSnapshot, member: Member): Promise<Facts>
  participant(cluster: ClusterSnapshot, member: Member, facts: Facts, request: VerbRequest): Participant
}

type Finding<Facts> = { readonly member: Member } & ({ readonly facts: Facts } | { readonly why: Translations })

/** Throws without host commands. */
export function repairFor(cluster: ClusterSnapshot, { id }: Member): Repair {
  const repair = repairOf(cluster, { member: id, waive: [] })
  if ('code' in repair) throw new OperationError(repair)
  return repair
}

export function needsBootstrap({ info }: ClusterSnapshot): Explanation {
  const command = `quorate plan ${/^[\w.-]+$/.test(info.name) ? info.name : info.id} bootstrap`
  return {
    message: text('No group runs that it could join.', '没有正在运行的组可供其加入。'),
    advice: text(
      `Restart the group from its most advanced member: ${command}`,
      `请从进度最新的成员重启该组：${command}`,
    ),
  }
}

/** Returns the first member, and those that lose nothing by joining it. Throws rather than lose writes unasked. */
export function choose(
  members: readonly (Named & { readonly position: string | null })[],
  includes: (position: string, other: string) => boolean,
  { to, acceptLoss }: Pick<VerbRequest, 'to' | 'acceptLoss'>,
): [first: Named, ...joiners: Named[]] {
  const known = members.flatMap(({ position, ...member }) => (position === null ? [] : { ...member, position }))
  const coveredBy = (position: string): Named[] =>
    known.filter((other) => other.position === '' || includes(position, other.position))
  const first = known.find(
    ({ id, position }) =>
      position !== '' && (to === undefined ? coveredBy(position).length === known.length : id === to),
  )
  const covered = first === undefined ? [] : coveredBy(first.position)
  if (first !== undefined && (acceptLoss || covered.length === members.length))
    return [first, ...covered.filter((each) => each !== first)]
  const list = members
    .map(({ name, position }) => `${name} ${position === '' ? '-' : (position?.slice(0, 300) ?? '?')}`)
    .join('; ')
  throw new OperationError(
    {
      message: text(
        `A bootstrap could lose transactions. The positions are: ${list}.`,
        `引导可能丢失事务。各成员的位置为：${list}。`,
      ),
      advice: text(
        'Read the log of each member without a position. To go on without what others may have, plan again with --accept-loss, and choose with --to.',
        '请查看没有位置的成员的日志。若要放弃其他成员可能拥有的事务，请使用 --accept-loss 重新生成计划，并用 --to 选择成员。',
      ),
    },
    { hadNoEffect: true },
  )
}

function whyNotDown(cluster: ClusterSnapshot, [id]: readonly string[]): Explanation | null {
  if (id === undefined) return null
  const name = memberName(cluster, id)
  return {
    message: text(
      `${name} is in a group, so a bootstrap would form a second one.`,
      `${name} 已在组中，引导会形成第二个组。`,
    ),
    advice: text(
      'Start the other members. If that group is stuck, stop its members first.',
      '请启动其他成员。若该组已卡住，请先停止其成员。',
    ),
  }
}

const reasonOf = (error: Error): Translations =>
  error instanceof OperationError
    ? joined(error.explanation.message, error.explanation.advice)
    : text(error.message, error.message)

const chosenIn = (context: SqlContext): string[] => context.recall(CHOSEN)?.split('\n') ?? []

function stepsOf(
  members: readonly (Member & Participant)[],
  all: readonly Member[],
  { includes, wayBack }: Pick<GroupKind<unknown>, 'includes' | 'wayBack'>,
  request: VerbRequest,
): SqlStep[] {
  const firstIn = (context: SqlContext) =>
    present(
      members.find(({ id }) => id === chosenIn(context)[0]),
      'one was chosen',
    )
  const readPositions = (context: SqlContext) =>
    Promise.all(members.map(async (each) => ({ id: each.id, name: each.name, position: await each.position(context) })))
  return [
    ...members.flatMap(({ steps }, i) => steps.map((step) => ({ ...step, id: `${i + 1}.${step.id}` }))),
    ...members.map(({ settle }, i) => ({ ...settle, id: `${i + 1}.${settle.id}` })),
    {
      id: 'choose',
      memberId: null,
      title: text('Compare the positions, and choose the first member', '比较各成员的位置，选出第一个成员'),
      command: '',
      changesTopology: true,
      async send(context) {
        const positions = await readPositions(context)
        const chosen = choose(positions, includes, request)
        const [{ id, name }] = chosen
        const at = positions.find((each) => each.id === id)?.position?.slice(0, 300)
        const left = namesOf(all.filter((each) => !chosen.some((one) => one.id === each.id)))
        context.remember(CHOSEN, chosen.map((each) => each.id).join('\n'))
        context.report(text(`The group restarts from ${name}, at ${at}.`, `该组将从 ${name} 重启，位置为 ${at}。`))
        if (left !== '')
          context.report(
            joined(
              text(
                `Left out, with writes that may be lost: ${left}. Such a member must not join as it is, also at a reboot.`,
                `以下成员留在组外，可能含有丢失的写入：${left}。此类成员不得原样加入，主机重启时也不例外。`,
              ),
              wayBack,
            ),
          )
      },
    },
    {
      id: 'bootstrap',
      memberId: null,
      title: text('Form the group on that member', '在该成员上建立组'),
      command: [...new Set(members.map(({ lead }) => lead.command))].join('\n'),
      timeoutMs: FORM_TIMEOUT_MS,
      isPointOfNoReturn: true,
      isSafePoint: true,
      isDone: (context) => firstIn(context).lead.isDone(context),
      async send(context) {
        const first = firstIn(context)
        try {
          // A run may be continued after the members have moved on.
          const chosen = choose(await readPositions(context), includes, { ...request, to: first.id })
          context.remember(CHOSEN, chosen.map(({ id }) => id).join('\n'))
          for (const { id, endpoint } of all)
            context.remember(leftOutKey(endpoint), chosen.some((each) => each.id === id) ? '' : JSON.stringify(wayBack))
          for (const each of members) if (each !== first) await each.standBack?.(context)
        } catch (error) {
          // The runner would otherwise wait for a group that nobody has started.
          throw new OperationError({ message: reasonOf(error as Error) })
        }
        await first.lead.send(context)
      },
    },
    ...members.map(({ id, name, join }, i): SqlStep => ({
      ...join,
      id: `${i + 1}.join`,
      memberId: id,
      title: text(
        `Let ${name} join, unless it is the first or could lose writes`,
        `让 ${name} 加入（除非它是第一个成员，或可能丢失写入）`,
      ),
      timeoutMs: JOIN_TIMEOUT_MS,
      isSafePoint: true,
      isDone: async (context) => !chosenIn(context).includes(id) || join.isDone(context),
    })),
  ]
}

export const bootstrapOf = <Facts>(kind: GroupKind<Facts>): Verb<SqlControl, readonly Finding<Facts>[]> => ({
  id: 'bootstrap',
  title: text('Bootstrap', '引导'),
  description: text(
    'Restarts a group that is wholly down, from its most advanced member.',
    '从进度最新的成员重启已完全停机的组。',
  ),
  risk: 'can-lose-data',
  inputs: { to: 'optional', acceptLoss: 'optional' },
  worksWhenDown: true,
  whyNot: (cluster) =>
    kind.isGroup(cluster) === false
      ? {
          message: text('Only Galera and Group Replication need a bootstrap.', '只有 Galera 和组复制需要引导。'),
          advice: text('Start the primary, and then its replicas.', '请先启动主节点，再启动其副本。'),
        }
      : whyNotDown(cluster, kind.inside(cluster)),
  inspect: (context, cluster) =>
    Promise.all(
      cluster.moment.expected.map(({ id, name, endpoint }) => {
        const member = { id, name, endpoint }
        const finding = kind.inspect(context, cluster, member).then(
          (facts) => ({ member, facts }),
          (error: Error) => ({ member, why: reasonOf(error) }),
        )
        return withTimeoutOr(finding, INSPECT_TIMEOUT_MS, {
          member,
          why: text('Its host does not answer.', '其主机没有响应。'),
        })
      }),
    ),
  plan(cluster, request, findings) {
    const members = findings.flatMap((each) =>
      'facts' in each ? { ...each.member, ...kind.participant(cluster, each.member, each.facts, request) } : [],
    )
    const doubts = findings.flatMap((each) =>
      'why' in each
        ? joined(text(`The position of ${each.member.name} is unknown.`, `${each.member.name} 的位置未知。`), each.why)
        : [],
    )
    if (!members.some(({ id }) => (request.to ?? id) === id))
      return { code: 'no-candidate', message: joined(...doubts) } satisfies Refusal
    if (members.some(({ seeds }) => seeds > findings.length))
      doubts.push(
        text('The configuration names more members than Quorate knows.', '配置中列出的成员多于 Quorate 已知的成员。'),
      )
    const [canLose, names] = [doubts.length > 0 || request.acceptLoss === true, namesOf(members)]
    const to = request.to && memberName(cluster, request.to)
    const risk = text(
      'A member that is left out may have later transactions, which are lost. Make sure that it is stopped, or there may be two groups.',
      '被排除的成员可能有更新的事务，这些事务将丢失。请确认它已停止，否则可能出现两个组。',
    )
    const check = async (context: SqlContext): Promise<Explanation | null> =>
      whyNotDown(cluster, kind.inside(await context.observe()))
    return {
      summary: to
        ? text(`The group restarts from ${to}.`, `该组将从 ${to} 重启。`)
        : text(`The group restarts from the most advanced of ${names}.`, `该组将从 ${names} 中进度最新的成员重启。`),
      risk: canLose ? 'can-lose-data' : 'none',
      ...(canLose && { loss: joined(...doubts, risk) }),
      tolerates: { during: 0, after: canLose ? null : Math.floor((members.length - 1) / 2) },
      undo: text('None, once the group takes writes.', '该组开始接受写入后即无法撤销。'),
      isPersistent: true,
      conditions: [
        {
          code: 'group-down',
          text: text('No member is in a group', '没有成员在组中'),
          timeoutMs: INSPECT_TIMEOUT_MS,
          check,
        },
        ...mergeConditions(members.flatMap(({ conditions }) => conditions)),
      ],
      steps: stepsOf(members, cluster.moment.expected, kind, request),
      async guard(context, { id }) {
        const rivals = kind.inside(await context.observe()).filter((each) => each !== chosenIn(context)[0])
        return id.endsWith('.join') ? null : whyNotDown(cluster, rivals)
      },
    }
  },
})
