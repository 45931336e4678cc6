/**
 * The verb `bootstrap`, as Galera and Group Replication share it. A crashed member shows its position only after a
 * recovery, which a plan may not run. So the run chooses the first member.
 */
import { asTranslations, errorText, joined, listedNames, present, remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { namesOf } from '#console/operations/members'
import type { Named, Repair } from '#console/operations/repair/hook'
import { leftOutKey } from '#console/operations/repair/left-out'
import { repairOf } from '#console/operations/repair/request'
import type { Preparation } from '#console/operations/repair/start-role'
import { mergeConditions } from '#console/operations/restart/hand-over'
import {
  argumentFor,
  memberName,
  OperationError,
  type ClusterSnapshot,
  type Verb,
  type VerbRequest,
} from '#console/operations/verb'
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
  const cluster = argumentFor(info)
  return {
    message: t`There is no running group for the member to join.`,
    advice: t`Restart the group from its most advanced member${remedy.by('plan', cluster, 'bootstrap')}`,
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
      message: t`A bootstrap could lose transactions. The positions are: ${list}.`,
      advice: t`Read the log of each member whose position is unknown. To continue and risk losing other members’ transactions, plan again with ${remedy.flag('--accept-loss')}, and use ${remedy.flag('--to')} to choose the member to bootstrap from.`,
    },
    { hadNoEffect: true },
  )
}

function whyNotDown(cluster: ClusterSnapshot, [id]: readonly string[]): Explanation | null {
  if (id === undefined) return null
  const name = memberName(cluster, id)
  return {
    message: t`${name} is already in a group, so a bootstrap would form a second one.`,
    advice: t`Start the other members. If the existing group is stuck, stop its members first.`,
  }
}

const reasonOf = (error: Error): Translations =>
  error instanceof OperationError
    ? joined(error.explanation.message, error.explanation.advice)
    : asTranslations(errorText(error))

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
      title: t`Compare the positions, and choose the member to bootstrap from`,
      command: '',
      changesTopology: true,
      async send(context) {
        const positions = await readPositions(context)
        const chosen = choose(positions, includes, request)
        const [{ id, name }] = chosen
        const at = positions.find((each) => each.id === id)?.position?.slice(0, 300)
        const left = namesOf(all.filter((each) => !chosen.some((one) => one.id === each.id)))
        context.remember(CHOSEN, chosen.map((each) => each.id).join('\n'))
        context.report(t`The group restarts from ${name}, at ${String(at)}.`)
        if (left !== '')
          context.report(
            joined(
              t`Left out of the group: ${listedNames(left)}. A member that was left out may hold writes that the group has lost, and must not rejoin with its current data, even after a reboot.`,
              wayBack,
            ),
          )
      },
    },
    {
      id: 'bootstrap',
      memberId: null,
      title: t`Bootstrap the group on the chosen member`,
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
      title: t`Join ${name} to the group, unless it bootstrapped the group or could lose writes`,
      timeoutMs: JOIN_TIMEOUT_MS,
      isSafePoint: true,
      isDone: async (context) => !chosenIn(context).includes(id) || join.isDone(context),
    })),
  ]
}

export const bootstrapOf = <Facts>(kind: GroupKind<Facts>): Verb<SqlControl, readonly Finding<Facts>[]> => ({
  id: 'bootstrap',
  title: t`Bootstrap`,
  description: t`Restarts a group whose members are all down, beginning with the most advanced member.`,
  risk: 'can-lose-data',
  inputs: { to: 'optional', acceptLoss: 'optional' },
  worksWhenDown: true,
  whyNot: (cluster) =>
    kind.isGroup(cluster) === false
      ? {
          message: t`Only Galera and Group Replication need a bootstrap.`,
          advice: t`Start the primary, and then its replicas.`,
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
        return withTimeoutOr(finding, INSPECT_TIMEOUT_MS, { member, why: t`The member’s host is not responding.` })
      }),
    ),
  plan(cluster, request, findings) {
    const members = findings.flatMap((each) =>
      'facts' in each ? { ...each.member, ...kind.participant(cluster, each.member, each.facts, request) } : [],
    )
    const doubts = findings.flatMap((each) =>
      'why' in each ? joined(t`The position of ${each.member.name} is unknown.`, each.why) : [],
    )
    if (!members.some(({ id }) => (request.to ?? id) === id))
      return { code: 'no-candidate', message: joined(...doubts) } satisfies Refusal
    if (members.some(({ seeds }) => seeds > findings.length))
      doubts.push(t`The configuration lists more members than Quorate knows about.`)
    const [canLose, names] = [doubts.length > 0 || request.acceptLoss === true, namesOf(members)]
    const to = request.to && memberName(cluster, request.to)
    const risk = t`A member that is left out may have later transactions, which will be lost. Make sure that it is stopped, or there may be two groups.`
    const check = async (context: SqlContext): Promise<Explanation | null> =>
      whyNotDown(cluster, kind.inside(await context.observe()))
    return {
      summary: to
        ? t`The group will be bootstrapped from ${to}.`
        : t`The group will be bootstrapped from the most advanced of ${listedNames(names)}.`,
      risk: canLose ? 'can-lose-data' : 'none',
      ...(canLose && { loss: joined(...doubts, risk) }),
      tolerates: { during: 0, after: canLose ? null : Math.floor((members.length - 1) / 2) },
      undo: t`This cannot be undone once the group accepts writes.`,
      isPersistent: true,
      conditions: [
        { code: 'group-down', text: t`No member is already in a group`, timeoutMs: INSPECT_TIMEOUT_MS, check },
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
