/** The verb `restart` for any engine, through the members' host commands. It judges by observations alone. */
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { bySurface, listedNames, remedy, t } from '#core/base'
import { memberName, type ClusterSnapshot, type Condition, type Verb, type VerbRequest } from '../verb'
import {
  embed,
  handOverRequest,
  leaderChanged,
  stopAfter,
  whyStillLeading,
  type HandOver,
  type Switchover,
} from './hand-over'
import type { RestartHook } from './hook'
import { catchUp, stopAndStart } from './member-steps'
import { costOfStopping, groupsLedBy, responds } from './readiness'
import { inPlaceWarning, inTurn, RESTART_VERB, type MemberRestart } from './rolling'

/** The switchover's facts, by the member that hands over, and those of the hook. */
type Facts = Readonly<Record<string, unknown>> & { readonly inPlace?: readonly string[] }
const hookKey = (memberId: string): string => `hook ${memberId}`

const PAUSE_EXPECTED_MS = 10_000

/** The members that lead nothing come first, unless the leader restarts in place. */
const restartOrder = (
  cluster: ClusterSnapshot,
  { member }: VerbRequest,
  { inPlace }: Facts,
  rank = rankByLeadership,
): string[] =>
  member === undefined
    ? cluster.moment.expected
        .map(({ id }) => id)
        .sort((a, b) => (inPlace ? -1 : 1) * (rank(cluster, a) - rank(cluster, b)))
    : [member]

const rankByLeadership = ({ moment }: ClusterSnapshot, id: string): number =>
  handOverRequest({ moment }, id, { waive: [] }) === null ? groupsLedBy(moment, id).length : Number.MAX_SAFE_INTEGER

export const lacksCommands = (names: string): Explanation => ({
  message: t`No stop and start commands are configured for ${listedNames(names)}.`,
  advice: bySurface(
    t`Set the commands in the Settings tab, or with: quorate cluster service CLUSTER MEMBER --host H --stop COMMAND --start COMMAND`,
    t`Set them ${remedy.with('cluster service')}`,
  ),
})

function sharedConditions<Control>(cluster: ClusterSnapshot, order: readonly string[]): Condition<Control>[] {
  const nameOf = (id: string): string => memberName(cluster, id)
  const allRespond: Condition<Control> = {
    code: 'members-respond',
    text: t`All members are responding`,
    async check(context) {
      const { moment } = await context.observe()
      const silent = order.flatMap((id) => (responds(moment, id) ? [] : nameOf(id))).join(', ')
      if (silent === '') return null
      return {
        message: t`No response from ${listedNames(silent)}.`,
        advice: t`Bring those members back, or restart members individually.`,
      }
    },
  }
  return [
    ...(order.length > 1 ? [allRespond] : []),
    {
      code: 'hosts-reachable',
      text: t`Commands can be run on the hosts`,
      command: 'true',
      timeoutMs: 20_000,
      check: async (context) => (await Promise.all(order.map((id) => context.shell(id, 'true'))), null),
    },
  ]
}

interface Part<Control> extends MemberRestart<Control> {
  readonly handOver: HandOver<Control> | null
  readonly pausesWrites: boolean
}

/** Null if the member needs none. `facts` are those of the switchover. */
export function planHandOver<Control>(
  switchover: Switchover<Control> | undefined,
  cluster: ClusterSnapshot,
  id: string,
  request: VerbRequest,
  facts: unknown,
  prefix: string,
): HandOver<Control> | Refusal | null {
  const own = handOverRequest(cluster, id, request)
  if (switchover === undefined || own === null) return null
  const whyNot = switchover.whyNot?.(cluster) ?? null
  const procedure = whyNot === null ? switchover.plan(cluster, own, facts) : { code: 'not-offered' as const, ...whyNot }
  if (!('code' in procedure))
    return embed(switchover, procedure, { cluster, memberId: id, prefix: `${prefix}hand-over.`, request: own })
  const [name, { message }] = [memberName(cluster, id), procedure]
  return { ...procedure, message: t`${name} is the leader, and cannot hand over leadership. ${message}` }
}

/** With `among`, `--all` means only those members. */
export function restartVerb<Control>(
  switchover?: Switchover<Control>,
  hook?: RestartHook<Control>,
  among?: readonly string[],
): Verb<Control, Facts> {
  const requestFor = (cluster: Pick<ClusterSnapshot, 'moment'>, id: string, request: VerbRequest): VerbRequest | null =>
    switchover === undefined ? null : handOverRequest(cluster, id, request)

  function planMember(
    cluster: ClusterSnapshot,
    memberId: string,
    request: VerbRequest,
    facts: Facts,
    prefix: string,
  ): Part<Control> | Refusal {
    const [name, service] = [memberName(cluster, memberId), cluster.services[memberId]]
    if (service === undefined) return { code: 'not-offered', ...lacksCommands(name) }
    const handOver = facts.inPlace
      ? null
      : planHandOver(switchover, cluster, memberId, request, facts[memberId], prefix)
    if (handOver !== null && 'code' in handOver) return handOver
    const leads = handOver === null && groupsLedBy(cluster.moment, memberId).length > 0
    const {
      warnings = [],
      conditions = [],
      beforeStop = [],
      afterStart = [],
      whyStuck,
    } = hook?.(
      cluster,
      memberId,
      !leads,
      facts[hookKey(memberId)],
      facts.inPlace !== undefined && (leads || request.all === true),
    ) ?? {}
    const inPlace = leads ? facts.inPlace : undefined
    // After a hand-over it has the place that its successor has now.
    const pausesWrites =
      inPlace !== undefined || costOfStopping(cluster, handOver?.candidate?.memberId ?? memberId) === 'pause'
    // A switchover through the host commands has restarted it already.
    const isRestarted = handOver?.steps.some(
      (step) => step.memberId === memberId && step.command.includes(service.stop),
    )
    const before = isRestarted ? [] : beforeStop.map((step) => ({ ...step, id: prefix + step.id }))
    const [stop, ...afterStop] = stopAndStart(cluster, { memberId, service, prefix, pausesWrites, afterStart })
    const own = isRestarted ? [] : [stopAfter(handOver, stop), ...afterStop]
    const warning = pausesWrites
      ? t`Writes that depend on ${name} will stop until it is back, and any data that it holds only in memory will be lost.`
      : t`Writes to groups led by ${name} will wait for an election.`
    return {
      handOver,
      pausesWrites: (pausesWrites && !isRestarted) || leads,
      steps: [...(handOver?.steps ?? []), ...before, ...own, catchUp(cluster, memberId, prefix, whyStuck)],
      conditions: [...(handOver?.conditions ?? []), ...conditions],
      warnings: [
        ...(handOver?.warnings ?? []),
        ...((pausesWrites && !isRestarted) || leads ? [inPlace ? inPlaceWarning(name, inPlace) : warning] : []),
        ...warnings,
      ],
      async guard(context, step) {
        if (step !== own[0]) return (await handOver?.guard(context, step)) ?? null
        if (inPlace)
          return groupsLedBy((await context.observe()).moment, memberId).length > 0 ? null : leaderChanged(name)
        return switchover ? whyStillLeading(context, memberId) : null
      },
    }
  }

  return {
    ...RESTART_VERB,
    inputs: { ...RESTART_VERB.inputs, acceptLoss: 'optional' },
    description: t`Restarts one member, or all members one at a time (followers first), and waits for each to catch up.`,
    whyNot: ({ services, moment }) =>
      Object.keys(services).length > 0 ? null : lacksCommands(moment.expected.map(({ name }) => name).join(', ')),
    async inspect(context, cluster, request) {
      const inPlace = (await hook?.inPlace?.(context, cluster)) ?? []
      const handsOver = inPlace.length === 0 && (switchover?.whyNot?.(cluster) ?? null) === null
      const entries = restartOrder(cluster, request, {}).map(async (id): Promise<[string, unknown][]> => {
        const own = handsOver ? requestFor(cluster, id, request) : null
        const [ofSwitchover, ofHook] = await Promise.all([
          own && switchover?.inspect?.(context, cluster, own),
          hook?.inspect?.(context, cluster, id),
        ])
        return [
          [id, ofSwitchover],
          [hookKey(id), ofHook],
        ]
      })
      return { ...Object.fromEntries((await Promise.all(entries)).flat()), ...(inPlace.length > 0 && { inPlace }) }
    },
    plan(cluster, request, facts) {
      const order = restartOrder(cluster, request, facts, hook?.rank).filter((id) => among?.includes(id) ?? true)
      const namesOf = (ids: readonly string[]): string => ids.map((id) => memberName(cluster, id)).join(', ')
      const lacking = order.filter((id) => cluster.services[id] === undefined)
      if (lacking.length > 0) return { code: 'not-offered', ...lacksCommands(namesOf(lacking)) }
      const parts: Part<Control>[] = []
      for (const [index, id] of order.entries()) {
        const part = planMember(cluster, id, request, facts, `${index + 1}.`)
        if ('code' in part) return part
        parts.push(part)
      }
      const pauses = parts.flatMap(({ handOver, pausesWrites }) => [
        ...(handOver?.pause ? [handOver.pause] : []),
        ...(pausesWrites ? [{ expectedMs: PAUSE_EXPECTED_MS }] : []),
      ])
      const capMs = Math.min(...pauses.map((each) => ('capMs' in each ? (each.capMs ?? Infinity) : Infinity)))
      const [{ canLose }, names] = [cluster.derivation.margin, namesOf(order)]
      const isStopping = order.some((id) => responds(cluster.moment, id))
      return {
        summary:
          order.length === 1 ? t`Restart ${listedNames(names)}.` : t`Restart ${listedNames(names)}, in this order.`,
        risk: pauses.length > 0 ? 'pauses-writes' : 'none',
        tolerates: { during: canLose && canLose - Number(isStopping), after: canLose },
        ...(pauses.length > 0 && {
          pause: {
            expectedMs: Math.max(...pauses.map(({ expectedMs }) => expectedMs)),
            ...(capMs < Infinity && { capMs }),
          },
        }),
        undo: t`A rollback starts the stopped member, and leaves the others as they are.`,
        ...inTurn([{ steps: [], conditions: sharedConditions<Control>(cluster, order) }, ...parts]),
      }
    },
  }
}
