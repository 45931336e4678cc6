/** The verbs that change the membership: add, promote, remove, replace and rebuild. */
import type { Translations } from '#contract/engines'
import type { ManagedMemberChange } from '#contract/managed'
import type { Explanation } from '#contract/plans'
import type { MemberKind } from '#managed/core/machine'
import { hasConfigurationGroup, PROTOCOLS, supported } from '#managed/core/protocols'
import type { HostSpec } from '../../hosts'
import type { DirectPlan } from '../../operations/planner'
import { text, type ClusterSnapshot, type Condition, type Procedure } from '../../operations/verb'
import { holdersAtRisk, nextNodeId } from '../add-remove-member'
import type { Cluster } from '../cluster'
import { remoteHostsOf } from '../manifests'
import { listOf, whyFailed } from './failures'
import { checkMemberPlan, MemberSteps, type MemberPlan } from './member-steps'
import { CONDITION_TIMEOUT_MS, electionTimeoutMs, holdsSoon, isResponding, statusOf } from './observed'
import { locking, whyUnavailable, type ManagedVerb, type RunLock, type Target } from './target'
import { toleranceOf, type Member } from './tolerance'

interface Facts {
  readonly members: readonly Member[]
  /** The id of the next new member. */
  readonly newId: string
  /** The members that may hold the only copies of acknowledged writes. */
  readonly holders: readonly string[]
  /** The write pause when the member leaves; null if there is none. */
  readonly pauseMs: number | null
  /** `kind` is that of a replaced member, which may have left already. */
  readonly direct?: NonNullable<MemberPlan['direct']> & {
    readonly acceptLoss: boolean
    readonly kind?: MemberKind | undefined
  }
}

const membersOf = (cluster: Cluster): Member[] =>
  cluster.file.nodes.map(({ nodeId, member }) => ({
    id: nodeId,
    kind: member,
    isResponding: isResponding(cluster, nodeId),
  }))

function inspect(cluster: Cluster, leaving: string | undefined): Facts {
  const pauses =
    leaving !== undefined && (hasConfigurationGroup(cluster.protocol) || statusOf(cluster, leaving)().leads)
  return {
    members: membersOf(cluster),
    newId: nextNodeId(cluster),
    holders: leaving === undefined ? [] : holdersAtRisk(cluster, leaving),
    pauseMs: pauses ? electionTimeoutMs(cluster) : null,
  }
}

/** A new member counts as responding: it votes only once it has caught up. */
function membersAfter(members: readonly Member[], change: ManagedMemberChange): readonly Member[] {
  if (change.kind === 'add') return [...members, { id: '', kind: change.member ?? 'voter', isResponding: true }]
  return members.flatMap((each) => {
    if (each.id !== change.nodeId) return each
    if (change.kind === 'remove') return []
    return change.kind === 'promote' ? { ...each, kind: 'voter' } : { ...each, isResponding: true }
  })
}

/** Null for a sharded cluster, each of whose groups has its own. */
const toleranceAfter = (cluster: Cluster, members: readonly Member[], change: ManagedMemberChange): number | null =>
  cluster.file.shards === undefined ? toleranceOf(cluster.file, membersAfter(members, change)) : null

function conditionsOf({ cluster }: Target, change: ManagedMemberChange, newId: string | null): Condition<RunLock>[] {
  return [
    {
      code: 'change-possible',
      text: text('The cluster can make this change now', '集群当前可以执行此变更'),
      timeoutMs: CONDITION_TIMEOUT_MS,
      check: async () => whyFailed(await checkMemberPlan(cluster(), { change, newId })),
    },
    {
      code: 'keeps-quorum',
      text: text('A quorum responds afterwards', '变更后有响应的成员仍满足法定人数'),
      check: () =>
        (toleranceAfter(cluster(), membersOf(cluster()), change) ?? 0) >= 0
          ? null
          : {
              message: text('Too few of the remaining members respond.', '剩余成员中有响应的太少。'),
              advice: text(
                'First bring back, replace or remove the members that are not responding.',
                '请先恢复、替换或移除无响应的成员。',
              ),
            },
    },
  ]
}

/** Returns the parts of a procedure that all membership changes have. */
function common(
  target: Target,
  snapshot: ClusterSnapshot,
  { members, holders, pauseMs }: Facts,
  change: ManagedMemberChange,
  newId: string | null,
): Omit<Procedure<RunLock>, 'summary' | 'undo' | 'steps'> {
  const after = toleranceAfter(target.cluster(), members, change)
  const { canLose } = snapshot.derivation.margin
  const silent = membersAfter(members, change).flatMap((each) => (each.isResponding ? [] : each.id))
  const [silentNames, holderNames] = [listOf(silent), listOf(holders)]
  return {
    risk: holders.length > 0 ? 'can-lose-data' : pauseMs === null ? 'none' : 'pauses-writes',
    tolerates: { during: canLose === null ? null : Math.min(canLose, after ?? canLose), after },
    ...(pauseMs !== null && { pause: { expectedMs: pauseMs } }),
    ...(holders.length > 0 && {
      loss: text(
        `Acknowledged writes that exist only on ${holderNames.en}.`,
        `仅存在于 ${holderNames['zh-CN']} 上的已确认写入。`,
      ),
    }),
    warnings: [
      silent.length > 0 && text(`Not responding: ${silentNames.en}.`, `无响应：${silentNames['zh-CN']}。`),
      after === 0 && text('Afterwards, one more failure stops writes.', '此后再有一个成员故障，写入就会停止。'),
    ].filter((each) => each !== false),
    isPersistent: true,
    conditions: conditionsOf(target, change, newId),
    guard: locking(snapshot),
  }
}

/** `db4=10.0.0.8` also gives the address that the other hosts connect to. */
function hostField(host: string | undefined): { readonly host?: { name: string; address?: string } } {
  const [name, address] = host?.split('=', 2) ?? []
  return name ? { host: { name, ...(address && { address }) } } : {}
}
const onHost = (host: string | undefined): Translations =>
  host ? text(` on ${host}`, `（位于 ${host}）`) : text('', '')
const hostInput = (cluster: Cluster) => (remoteHostsOf(cluster.file).length > 0 ? { host: 'optional' as const } : {})

/** Only a loss that the plan states, or that the call accepts, is accepted. */
const lossField = ({ holders, direct }: Facts) =>
  (direct?.acceptLoss ?? holders.length > 0) ? { acceptLoss: true } : {}

/** Returns the fields of a verb that takes a member away. Only a leaderless cluster can lose writes by it. */
function leaving(
  target: Target,
  inputs: ManagedVerb['inputs'] = {},
): Pick<ManagedVerb<Facts>, 'risk' | 'inputs' | 'inspect'> {
  const mayLose = PROTOCOLS[target.cluster().protocol].leaderless === true
  return {
    risk: mayLose ? 'can-lose-data' : 'pauses-writes',
    inputs: { member: 'required', ...inputs, ...(mayLose && { acceptLoss: 'optional' }) },
    inspect: (_context, _snapshot, { member }) => Promise.resolve(inspect(target.cluster(), member)),
  }
}

const ADDITIONS = {
  voter: {
    id: 'add',
    title: text('Add a member', '添加成员'),
    description: text(
      'Starts a new member, which votes once it has caught up.',
      '启动一个新成员，它追上进度后参与投票。',
    ),
    as: text('a voter', '投票成员'),
  },
  learner: {
    id: 'add-learner',
    title: text('Add a learner', '添加学习者'),
    description: text('Starts a member that receives the log and does not vote.', '启动一个接收日志但不投票的成员。'),
    as: text('a learner', '学习者'),
  },
  witness: {
    id: 'add-witness',
    title: text('Add a witness', '添加见证者'),
    description: text(
      'Starts a member that votes, holds no data and never leads.',
      '启动一个只投票、不保存数据也从不领导的成员。',
    ),
    as: text('a witness', '见证者'),
  },
} as const

function add(target: Target, kind: MemberKind): ManagedVerb<Facts> {
  const { as, ...about } = ADDITIONS[kind]
  const role = target.cluster().file.shards === undefined ? as : text('a member without replicas', '暂无副本的成员')
  return {
    ...about,
    risk: 'none',
    inputs: hostInput(target.cluster()),
    whyNot: () => whyUnavailable(target.cluster(), 'change-members'),
    inspect: () => Promise.resolve(inspect(target.cluster(), undefined)),
    plan: (snapshot, { host }, facts) => {
      const [{ newId }, where] = [facts, onHost(host)]
      const change = { kind: 'add', member: kind, ...hostField(host) } as const
      return {
        ...common(target, snapshot, facts, change, newId),
        summary: text(
          `Adds ${newId}${where.en} as ${role.en}.`,
          `添加 ${newId}${where['zh-CN']}，身份为${role['zh-CN']}。`,
        ),
        undo: text(`Remove ${newId}.`, `移除 ${newId}。`),
        steps: new MemberSteps(target, { change, newId, direct: facts.direct }).add(newId, kind),
      }
    },
  }
}

const because = (en: string, chinese: string): Explanation => ({ message: text(en, chinese) })

const promote = (target: Target): ManagedVerb<Facts> => ({
  id: 'promote',
  title: text('Promote a learner', '提升学习者'),
  description: text('Makes a learner a voter.', '将学习者提升为投票成员。'),
  risk: 'none',
  inputs: { member: 'required' },
  whyNot: () =>
    whyUnavailable(target.cluster(), 'change-members') ??
    (membersOf(target.cluster()).some(({ kind }) => kind === 'learner')
      ? null
      : because('No member is a learner.', '没有成员是学习者。')),
  inspect: () => Promise.resolve(inspect(target.cluster(), undefined)),
  plan: (snapshot, { member: nodeId = '' }, facts) => {
    if (!facts.direct && !facts.members.some(({ id, kind }) => id === nodeId && kind === 'learner'))
      return { code: 'no-candidate', ...because(`${nodeId} is not a learner.`, `${nodeId} 不是学习者。`) }
    const change = { kind: 'promote', nodeId } as const
    const { conditions, ...procedure } = common(target, snapshot, facts, change, null)
    const caughtUp: Condition<RunLock> = {
      code: 'caught-up',
      text: text(`${nodeId} has caught up`, `${nodeId} 已追上进度`),
      timeoutMs: CONDITION_TIMEOUT_MS,
      check: async () => {
        const status = statusOf(target.cluster(), nodeId)
        if (await holdsSoon(target.cluster(), () => status().isCaughtUp())) return null
        return {
          ...because(`${nodeId} lags, or is not responding.`, `${nodeId} 存在复制延迟或无响应。`),
          advice: text('Check its process and its links.', '请检查其进程和链路。'),
        }
      },
    }
    return {
      ...procedure,
      summary: text(`Promotes ${nodeId} to a voter.`, `将 ${nodeId} 提升为投票成员。`),
      undo: text(`Remove ${nodeId}, and add a learner.`, `移除 ${nodeId}，再添加一个学习者。`),
      conditions: [...conditions, caughtUp],
      steps: new MemberSteps(target, { change, newId: null, direct: facts.direct }).promote(nodeId),
    }
  },
})

const DIRECTORY_DELETED = text(
  'It cannot be undone: the directory of the member is deleted.',
  '无法撤销：该成员的目录会被删除。',
)

const remove = (target: Target): ManagedVerb<Facts> => ({
  id: 'remove',
  title: text('Remove a member', '移除成员'),
  description: text('Removes a member, stops it and deletes its directory.', '移除一个成员，停止其进程并删除其目录。'),
  ...leaving(target),
  whyNot: () =>
    whyUnavailable(target.cluster(), 'change-members') ??
    (target.cluster().file.nodes.length > 1
      ? null
      : because('The only member cannot be removed.', '无法移除唯一的成员。')),
  plan: (snapshot, { member: nodeId = '' }, facts) => {
    const change = { kind: 'remove', nodeId, ...lossField(facts) } as const
    return {
      ...common(target, snapshot, facts, change, null),
      summary: text(`Removes ${nodeId}.`, `移除 ${nodeId}。`),
      undo: DIRECTORY_DELETED,
      steps: new MemberSteps(target, { change, newId: null, direct: facts.direct }).remove(nodeId),
    }
  },
})

function replacement(
  target: Target,
  snapshot: ClusterSnapshot,
  facts: Facts,
  change: Extract<ManagedMemberChange, { kind: 'replace' | 'refill' }>,
): Procedure<RunLock> {
  const [{ nodeId }, { newId }] = [change, facts]
  const kind = facts.direct?.kind ?? facts.members.find(({ id }) => id === nodeId)?.kind ?? 'voter'
  const where = onHost('host' in change ? change.host.name : undefined)
  return {
    ...common(target, snapshot, facts, change, newId),
    summary: text(`Replaces ${nodeId} with ${newId}${where.en}.`, `用 ${newId}${where['zh-CN']} 替换 ${nodeId}。`),
    undo: text(
      `Cancel it while ${newId} catches up. After the swap, the directory of ${nodeId} is deleted.`,
      `可在 ${newId} 追赶进度期间取消。替换完成后，${nodeId} 的目录会被删除。`,
    ),
    steps: new MemberSteps(target, { change, newId, direct: facts.direct }).replace(nodeId, newId, kind),
  }
}

const replace = (target: Target): ManagedVerb<Facts> => ({
  id: 'replace',
  title: text('Replace a member', '替换成员'),
  description: text(
    'Swaps a member, which may be down, for a new one that has caught up.',
    '用已追上进度的新成员换下一个成员；被替换的成员可以已停机。',
  ),
  ...leaving(target, hostInput(target.cluster())),
  whyNot: () => whyUnavailable(target.cluster(), 'change-members'),
  plan: (snapshot, { member: nodeId = '', host }, facts) =>
    replacement(target, snapshot, facts, { kind: 'replace', nodeId, ...hostField(host), ...lossField(facts) }),
})

const rebuild = (target: Target): ManagedVerb<Facts> => ({
  id: 'rebuild',
  title: text('Rebuild a member', '重建成员'),
  description: text(
    "Discards a damaged member's data, and copies it from the others.",
    '丢弃已损坏成员的数据，并从其他成员复制。',
  ),
  ...leaving(target),
  whyNot: () =>
    whyUnavailable(target.cluster()) ??
    (target
      .cluster()
      .state()
      .nodes.some(({ state }) => state === 'damaged')
      ? null
      : because('No member is damaged.', '没有已损坏的成员。')),
  plan: (snapshot, { member: nodeId = '' }, facts) => {
    const change = { kind: 'refill', nodeId, ...lossField(facts) } as const
    const { protocol } = target.cluster()
    // Under its old name, it would have forgotten its votes.
    if (supported(protocol, 'change-members').ok) return replacement(target, snapshot, facts, change)
    // It votes again only after a change of view.
    const pauseMs = PROTOCOLS[protocol].leaderless ? null : electionTimeoutMs(target.cluster())
    return {
      ...common(target, snapshot, { ...facts, pauseMs }, change, null),
      summary: text(`Rebuilds ${nodeId} from the other members.`, `从其他成员重建 ${nodeId}。`),
      undo: DIRECTORY_DELETED,
      steps: new MemberSteps(target, { change, newId: null, direct: facts.direct }).rebuild(nodeId),
    }
  },
})

/** A sharded cluster chooses the kinds of its members itself. */
export function memberVerbs(target: Target): readonly ManagedVerb<Facts>[] {
  const { file, protocol } = target.cluster()
  const kinds = file.shards === undefined ? PROTOCOLS[protocol].members : (['voter'] as const)
  return [
    ...kinds.map((kind) => add(target, kind)),
    ...(kinds.some((kind) => kind === 'learner') ? [promote(target)] : []),
    remove(target),
    replace(target),
    rebuild(target),
  ]
}

/** `newId` and `kind` are those of a change that an earlier version began. */
export function directMemberChange(
  cluster: Cluster,
  change: ManagedMemberChange,
  {
    host,
    newId = nextNodeId(cluster),
    kind,
  }: { readonly host?: HostSpec | undefined; readonly newId?: string; readonly kind?: MemberKind | undefined },
): DirectPlan<Facts> {
  const acceptLoss = 'acceptLoss' in change && change.acceptLoss
  const leavingId = change.kind === 'add' || change.kind === 'promote' ? undefined : change.nodeId
  return {
    verb:
      change.kind === 'add'
        ? ADDITIONS[change.member ?? 'voter'].id
        : change.kind === 'refill'
          ? 'rebuild'
          : change.kind,
    input: {
      ...('nodeId' in change && { member: change.nodeId }),
      ...(host && { host: host.name }),
      ...(acceptLoss && { acceptLoss }),
    },
    facts: {
      ...inspect(cluster, leavingId),
      newId,
      direct: { acceptLoss, ...(host && { host }), ...(kind && { kind }) },
    },
  }
}
