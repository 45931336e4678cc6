/** The verbs that change the membership: add, promote, remove, replace and rebuild. */
import { listed, t, type Text, type Translations } from '#core/base'
import type { ManagedMemberChange } from '#contract/managed'
import type { Explanation } from '#contract/plans'
import type { MemberKind } from '#managed/core/machine'
import { hasConfigurationGroup, PROTOCOLS, supported } from '#managed/core/protocols'
import type { HostSpec } from '../../hosts'
import type { DirectPlan } from '../../operations/planner'
import type { ClusterSnapshot, Condition, Procedure } from '../../operations/verb'
import { holdersAtRisk, nextNodeId } from '../add-remove-member'
import type { Cluster } from '../cluster'
import { remoteHostsOf } from '../manifests'
import { whyFailed } from './failures'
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
  readonly direct?: NonNullable<MemberPlan['direct']> & { readonly acceptLoss: boolean }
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
      text: t`The cluster can make this change now`,
      timeoutMs: CONDITION_TIMEOUT_MS,
      check: async () => whyFailed(await checkMemberPlan(cluster(), { change, newId })),
    },
    {
      code: 'keeps-quorum',
      text: t`A quorum remains available after the change`,
      check: () =>
        (toleranceAfter(cluster(), membersOf(cluster()), change) ?? 0) >= 0
          ? null
          : {
              message: t`Too few of the remaining members are responding.`,
              advice: t`First bring back, replace or remove the members that are not responding.`,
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
  const [silentNames, holderNames] = [listed(silent), listed(holders)]
  return {
    risk: holders.length > 0 ? 'can-lose-data' : pauseMs === null ? 'none' : 'pauses-writes',
    tolerates: { during: canLose === null ? null : Math.min(canLose, after ?? canLose), after },
    ...(pauseMs !== null && { pause: { expectedMs: pauseMs } }),
    ...(holders.length > 0 && { loss: t`Acknowledged writes that exist only on ${holderNames}.` }),
    warnings: [
      silent.length > 0 && t`Not responding: ${silentNames}.`,
      after === 0 && t`After this change, one more failure would stop writes.`,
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
const onHost = (host: string | undefined): Text => (host ? t` on ${host}` : '')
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
    title: t`Add a member`,
    description: t`Starts a new member, which votes once it has caught up.`,
    as: t`a voter`,
  },
  learner: {
    id: 'add-learner',
    title: t`Add a learner`,
    description: t`Starts a member that receives the log and does not vote.`,
    as: t`a learner`,
  },
  witness: {
    id: 'add-witness',
    title: t`Add a witness`,
    description: t`Starts a member that votes, but holds no data and never becomes leader.`,
    as: t`a witness`,
  },
} as const

function add(target: Target, kind: MemberKind): ManagedVerb<Facts> {
  const { as, ...about } = ADDITIONS[kind]
  const role = target.cluster().file.shards === undefined ? as : t`a member without replicas`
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
        summary: t`Adds ${newId}${where} as ${role}.`,
        undo: t`Remove ${newId}.`,
        steps: new MemberSteps(target, { change, newId, direct: facts.direct }).add(newId, kind),
      }
    },
  }
}

const because = (message: Translations): Explanation => ({ message })

const promote = (target: Target): ManagedVerb<Facts> => ({
  id: 'promote',
  title: t`Promote a learner`,
  description: t`Promotes a learner to a voter.`,
  risk: 'none',
  inputs: { member: 'required' },
  whyNot: () =>
    whyUnavailable(target.cluster(), 'change-members') ??
    (membersOf(target.cluster()).some(({ kind }) => kind === 'learner') ? null : because(t`No member is a learner.`)),
  inspect: () => Promise.resolve(inspect(target.cluster(), undefined)),
  plan: (snapshot, { member: nodeId = '' }, facts) => {
    if (!facts.direct && !facts.members.some(({ id, kind }) => id === nodeId && kind === 'learner'))
      return { code: 'no-candidate', ...because(t`${nodeId} is not a learner.`) }
    const change = { kind: 'promote', nodeId } as const
    const { conditions, ...procedure } = common(target, snapshot, facts, change, null)
    const caughtUp: Condition<RunLock> = {
      code: 'caught-up',
      text: t`${nodeId} has caught up`,
      timeoutMs: CONDITION_TIMEOUT_MS,
      check: async () => {
        const status = statusOf(target.cluster(), nodeId)
        if (await holdsSoon(target.cluster(), () => status().isCaughtUp())) return null
        return {
          ...because(t`${nodeId} is lagging, or is not responding.`),
          advice: t`Check the member’s process and network links.`,
        }
      },
    }
    return {
      ...procedure,
      summary: t`Promotes ${nodeId} to a voter.`,
      undo: t`Remove ${nodeId}, and add a learner.`,
      conditions: [...conditions, caughtUp],
      steps: new MemberSteps(target, { change, newId: null, direct: facts.direct }).promote(nodeId),
    }
  },
})

const DIRECTORY_DELETED = t`This cannot be undone: the member’s directory is deleted.`

const remove = (target: Target): ManagedVerb<Facts> => ({
  id: 'remove',
  title: t`Remove a member`,
  description: t`Removes a member, stops it and deletes its directory.`,
  ...leaving(target),
  whyNot: () =>
    whyUnavailable(target.cluster(), 'change-members') ??
    (target.cluster().file.nodes.length > 1 ? null : because(t`The only member cannot be removed.`)),
  plan: (snapshot, { member: nodeId = '' }, facts) => {
    const change = { kind: 'remove', nodeId, ...lossField(facts) } as const
    return {
      ...common(target, snapshot, facts, change, null),
      summary: t`Removes ${nodeId}.`,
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
  const kind = facts.members.find(({ id }) => id === nodeId)?.kind ?? 'voter'
  const where = onHost('host' in change ? change.host.name : undefined)
  return {
    ...common(target, snapshot, facts, change, newId),
    summary: t`Replaces ${nodeId} with ${newId}${where}.`,
    undo: t`To undo, cancel the operation while ${newId} is still catching up. After the swap, ${nodeId}’s directory will be deleted.`,
    steps: new MemberSteps(target, { change, newId, direct: facts.direct }).replace(nodeId, newId, kind),
  }
}

const replace = (target: Target): ManagedVerb<Facts> => ({
  id: 'replace',
  title: t`Replace a member`,
  description: t`Adds a new member and, once it has caught up, removes the old one, which may be down.`,
  ...leaving(target, hostInput(target.cluster())),
  whyNot: () => whyUnavailable(target.cluster(), 'change-members'),
  plan: (snapshot, { member: nodeId = '', host }, facts) =>
    replacement(target, snapshot, facts, { kind: 'replace', nodeId, ...hostField(host), ...lossField(facts) }),
})

const rebuild = (target: Target): ManagedVerb<Facts> => ({
  id: 'rebuild',
  title: t`Rebuild a member`,
  description: t`Discards a damaged member's data, and copies it from the others.`,
  ...leaving(target),
  whyNot: () =>
    whyUnavailable(target.cluster()) ??
    (target
      .cluster()
      .state()
      .nodes.some(({ state }) => state === 'damaged')
      ? null
      : because(t`No member is damaged.`)),
  plan: (snapshot, { member: nodeId = '' }, facts) => {
    const change = { kind: 'refill', nodeId, ...lossField(facts) } as const
    const { protocol } = target.cluster()
    // Under its old name, it would have forgotten its votes.
    if (supported(protocol, 'change-members').ok) return replacement(target, snapshot, facts, change)
    // It votes again only after a change of view.
    const pauseMs = PROTOCOLS[protocol].leaderless ? null : electionTimeoutMs(target.cluster())
    return {
      ...common(target, snapshot, { ...facts, pauseMs }, change, null),
      summary: t`Rebuilds ${nodeId} from the other members.`,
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

export function directMemberChange(
  cluster: Cluster,
  change: ManagedMemberChange,
  host: HostSpec | undefined,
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
      newId: nextNodeId(cluster),
      direct: { acceptLoss, ...(host && { host }) },
    },
  }
}
