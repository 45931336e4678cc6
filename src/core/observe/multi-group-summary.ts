/** The summary of a multi-group cluster. It uses the engine's own noun for the groups. */
import type { GroupKind } from '../observation'
import {
  criticalDomainMessages,
  joinMessages,
  summaryOf,
  unreachableMessages,
  splitBrainMessage,
  refusalMessages,
  worstIssue,
  type SummaryInput,
} from './summary'
import { controlLimit, isUncontrolled } from './control-limit'
import { NO_FAILOVER, type MarginLimit } from './dependency'
import type { Duplicates } from './duplicates'
import { GROUP_CONDITION_TESTS } from './group-ranking'
import { WRITE_ISSUE_CODES } from './derive-group'
import type { GroupRanking, GroupVerdict } from './group-table'
import { GROUP_KINDS, isWritableKind } from './groups'
import { ineligibleMessages } from './promotion'
import { GROUPS_NAMED_MAX, formatGroupNames, messageForGroups, message, controlGroupMessage } from './message-builders'
import type { GroupState } from './group-state'
import type { GroupOverview, LocalizedMessage } from './types'
import { isOutOfReach } from './visibility'

/** Issues that the group counts, or the messages about unreachable members, already cover. */
const COVERED_ISSUE_CODES = [
  ...WRITE_ISSUE_CODES,
  'not-observed',
  'node-failed',
  'low-availability',
  'under-replicated',
]

const acceptsWrites = ({ writes }: GroupVerdict): boolean => writes === 'accepted'

function tallyOf({ cohorts }: GroupRanking, kind: GroupKind) {
  const own = [...cohorts].filter(([, rows]) => rows[0]?.kind === kind)
  const among = (holds: (verdict: GroupVerdict) => boolean) => {
    const found = own.filter(([verdict]) => holds(verdict))
    const count = found.reduce((sum, [, rows]) => sum + rows.length, 0)
    const first = found
      .slice(0, GROUPS_NAMED_MAX)
      .flatMap(([, rows]) => rows.slice(0, GROUPS_NAMED_MAX).map(({ groupId }) => groupId))
    return {
      count,
      groups: formatGroupNames(first, count),
      canLose: found.reduce((least, [{ margin }]) => Math.min(least, margin.canLose ?? 0), Infinity),
    }
  }
  return {
    kind,
    among,
    going: among(acceptsWrites).count,
    noun: { total: among(() => true).count, nounsKey: `group.nouns.${kind}` },
  }
}

type Tally = ReturnType<typeof tallyOf>

function conditionMessages({ kind, among, going, noun }: Tally, limit: MarginLimit | null): LocalizedMessage[] {
  const kindKey = noun.nounsKey.replace('nouns', 'noun')
  const describe = (key: string, holds: (verdict: GroupVerdict) => boolean): LocalizedMessage[] => {
    const { count, groups, canLose } = among(holds)
    if (count === 1 && noun.total === 1) return [message(`groups.one.${key}`, { kindKey, group: groups, canLose })]
    return count === 0
      ? []
      : [message(`groups.${key}`, { ...noun, count, ...(key === 'stopped' || canLose < 0 ? { groups } : { canLose }) })]
  }
  const hasZeroMargin = (verdict: GroupVerdict): boolean =>
    acceptsWrites(verdict) && GROUP_CONDITION_TESTS.edge(verdict)
  const edge = among((verdict) => hasZeroMargin(verdict) && verdict.state === 'at-risk').count > 0 ? 'edge' : 'small'
  const inCondition = (key: string, condition = key): LocalizedMessage[] =>
    describe(key, (verdict) => verdict.condition === condition)
  const isReduced = (verdict: GroupVerdict): boolean => acceptsWrites(verdict) && GROUP_CONDITION_TESTS.reduced(verdict)
  const worse =
    among(({ condition }) => condition !== undefined).count > 0 && noun.total > 1
      ? [
          ...inCondition(kind === 'shard' ? 'unassigned' : 'offline', 'offline'),
          ...inCondition('below-minimum'),
          ...inCondition('waiting'),
          ...describe('stopped', ({ writes, state, condition }) =>
            writes === 'refused' && (state !== 'no-quorum' || !condition)),
          ...describe(
            kind === 'shard' ? 'last-copy' : 'at-minimum',
            (each) => hasZeroMargin(each) && each.state === 'at-risk',
          ),
          ...describe(isUncontrolled(limit) ? 'incomplete' : 'under-replicated', isReduced),
          ...describe('small', (each) => hasZeroMargin(each) && each.state === 'quorate'),
          ...describe('unknown', GROUP_CONDITION_TESTS.unknown),
          ...describe('unobserved', (each) => acceptsWrites(each) && each.margin.canLose === null),
        ]
      : [
          ...describe('stopped', GROUP_CONDITION_TESTS.stopped),
          ...describe(edge, hasZeroMargin),
          ...describe('reduced', isReduced),
          ...describe('unknown', GROUP_CONDITION_TESTS.unknown),
          ...describe('unobserved', (verdict) => acceptsWrites(verdict) && verdict.margin.canLose === null),
        ]
  if (worse.length > 0 || limit === NO_FAILOVER) return worse
  if (isUncontrolled(limit)) return [message('groups.in-sync', noun)]
  const { canLose } = among(acceptsWrites)
  return [
    going === 1
      ? message('groups.only', { kindKey, group: among(acceptsWrites).groups, canLose })
      : message('groups.whole', { ...noun, canLose }),
  ]
}

/**
 * The margin of the watchers is always reported. That of the meta group is reported if it lacks a member, or if there
 * is no other group.
 */
function controlGroupMessages({ cohorts }: GroupRanking, hasWriters: boolean): LocalizedMessage[] {
  return [...cohorts]
    .flatMap(([{ state, margin }, [row]]) =>
      row === undefined || isWritableKind(row.kind) || (row.kind === 'meta' && state === 'quorate' && hasWriters)
        ? []
        : [controlGroupMessage(row.kind, margin)],
    )
    .slice(0, 1)
}

function headline(tallies: readonly Tally[], worst: SummaryInput): LocalizedMessage {
  if (worst.writes === 'accepted') return message('writes.go-on')
  const short = tallies.find(({ going, noun }) => going < noun.total)
  if (short !== undefined && tallies.some(({ going }) => going > 0))
    return message('groups.writes-for', { ...short.noun, going: short.going })
  if (worst.writes === 'partial') return message('writes.partial')
  if (worst.writes === 'unknown' && worst.state !== 'unknown' && worst.state !== 'starting')
    return message('writes.unknown')
  const { rest: _rest, ...first } = summaryOf(worst)
  return first
}

/**
 * `worst` is the worst group that accepts writes, with the issues of the whole cluster. `members` is the state of all
 * members.
 */
export function multiGroupSummary(
  ranking: GroupRanking,
  worst: SummaryInput,
  overview: Pick<GroupOverview, 'groupId' | 'kind' | 'writes' | 'ailment'>,
  members: GroupState,
  duplicates: Duplicates,
): LocalizedMessage {
  const tallies = GROUP_KINDS.filter(isWritableKind)
    .map((kind) => tallyOf(ranking, kind))
    .filter(({ noun }) => noun.total > 0)
  const writers = tallies.reduce((sum, { noun }) => sum + noun.total, 0)
  const input = { ...worst, issues: worst.issues.filter(({ code }) => !COVERED_ISSUE_CODES.includes(code)) }
  // The summary of a single group calls its members by their names.
  const omitted = writers === 1 ? duplicates.byAddress : duplicates.byName
  const unreachable = members.memberStates.filter(
    ({ id, answering, voter }) => voter && !answering && !omitted.includes(id),
  )
  const describeUnreachable = (subset: typeof unreachable): LocalizedMessage[] =>
    unreachableMessages({ groupState: members, prior: worst.prior }, subset)
  if (!members.memberStates.some(({ answering }) => answering)) return summaryOf(input)
  const controlGroups = controlGroupMessages(ranking, writers > 0)
  if (writers === 1)
    return joinMessages(
      summaryOf(input),
      ...controlGroups,
      ...describeUnreachable(
        unreachable.filter((each) => !worst.groupState.byId.has(each.id) && !isOutOfReach(each, members.unobserved)),
      ),
    )
  const split = splitBrainMessage(input)
  if (split !== null) return joinMessages(split, ...describeUnreachable(unreachable))
  const limit = controlLimit(ranking, worst.groupState)
  const lostControl = controlGroups.filter(({ key }) => key === 'groups.controllers.lost')
  const refusal = input.issues.find(({ stopsWrites }) => stopsWrites)
  if (refusal !== undefined && worst.writes === 'refused')
    return joinMessages(
      message('writes.stopped'),
      ...refusalMessages(input),
      ...lostControl,
      ...describeUnreachable(unreachable),
    )
  const issue = refusal ?? input.issues.find(({ stopsSomeWrites }) => stopsSomeWrites) ?? worstIssue(input)
  const hasSymptom =
    unreachable.length === 0 &&
    refusal === undefined &&
    overview.ailment !== null &&
    (worst.state !== 'quorate' || overview.writes === 'refused') &&
    isWritableKind(overview.kind)
  const failures = hasSymptom
    ? [messageForGroups(overview.kind, [overview.groupId], 1, overview.ailment)]
    : describeUnreachable(unreachable)
  const issueMessages =
    issue !== undefined &&
    (failures.length === 0 ||
      issue.stopsSomeWrites === true ||
      (issue.severity === 'critical' && !(hasSymptom && issue.groups?.worst[0] === overview.groupId)))
      ? [issue.sentence]
      : []
  // A fault that prevents a promotion is the group's symptom, and is reported with it.
  const ineligible =
    hasSymptom || worst.margin.canLose !== 0
      ? []
      : ineligibleMessages(worst.groupState).map((each) => messageForGroups(overview.kind, [overview.groupId], 1, each))
  return joinMessages(
    headline(tallies, input),
    ...tallies.flatMap((tally) => conditionMessages(tally, limit)),
    ...criticalDomainMessages(input),
    ...controlGroups,
    ...(worst.groupState.isr ? (worst.limit?.messages ?? []) : []),
    ...failures,
    ...ineligible,
    ...issueMessages,
  )
}
