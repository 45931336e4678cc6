/** The verb `set` for any engine with a hook: it changes the named settings on every member, and nothing else. */
import type { Refusal } from '#contract/operations'
import type { Assignment, PlannedSetting } from '#contract/plans'
import { joined, listedNames, t } from '#core/base'
import { namesOf } from '../members'
import { mergeConditions } from '../restart/hand-over'
import { groupsLedBy, observationOf, responds } from '../restart/readiness'
import { memberName, type ClusterSnapshot, type Condition, type Verb, type VerbRequest } from '../verb'
import { entryFor } from './catalogue'
import type { MemberChange, Objection, Reading, SetHook } from './hook'
import { refusalOf, reversalOf, spelled, whyNotAccepted } from './refusals'
import { describeSettings, needsRestart, stepsOf, type Change } from './turns'

const READ_TIMEOUT_MS = 30_000

interface Inspected<Facts> {
  /** By member id. Empty if the request was refused before any member was asked. */
  readonly readings: Readonly<Record<string, Reading<Facts> | Objection>>
  readonly restart?: unknown
}

const holdersOfData = ({ moment }: ClusterSnapshot): string[] =>
  moment.expected.flatMap(({ id, witness }) => {
    const groups = observationOf(moment, id)?.groups ?? []
    const onlyWatches = groups.length > 0 && groups.every(({ role }) => role === 'watcher' || role === 'witness')
    return witness || onlyWatches ? [] : id
  })

/** A member that is left out would come back with the old value, and might be promoted with it. */
function whySilent(cluster: ClusterSnapshot, ids: readonly string[]): Refusal | null {
  const names = ids.flatMap((id) => (responds(cluster.moment, id) ? [] : memberName(cluster, id))).join(', ')
  if (names === '') return null
  return {
    code: 'conditions-not-met',
    message: t`No response from ${listedNames(names)}.`,
    advice: t`A setting is changed on all members. Bring those members back, or remove them, and plan again.`,
  }
}

/** The members that differ, leaders last. */
function changesIn<Facts>(cluster: ClusterSnapshot, { readings }: Inspected<Facts>): MemberChange<Facts>[] {
  const leads = ({ memberId }: MemberChange<Facts>): number => Number(groupsLedBy(cluster.moment, memberId).length > 0)
  return Object.entries(readings)
    .flatMap(([memberId, reading]) => {
      if ('kind' in reading) return []
      const settings = reading.settings.filter(({ running, wanted, isSaved }) => running !== wanted || !isSaved)
      return settings.length === 0 ? [] : { ...reading, settings, memberId, name: memberName(cluster, memberId) }
    })
    .sort((one, other) => leads(one) - leads(other))
}

const tableOf = ({ readings }: Inspected<unknown>): PlannedSetting[] =>
  Object.entries(readings).flatMap(([memberId, reading]) =>
    ('kind' in reading ? [] : reading.settings).map(({ name, running, wanted, needsRestart: isStatic = false }) => ({
      memberId,
      name,
      before: running,
      after: wanted,
      needsRestart: isStatic && running !== wanted,
    })),
  )

/** An undo restores what the plan has read, so that must still be true. */
const unchangedCondition = <Control, Facts>(
  { hook, cluster, assignments }: Change<Control, Facts>,
  { readings }: Inspected<Facts>,
): Condition<Control> => ({
  code: 'settings-unchanged',
  text: t`Every member still has the values that the plan shows`,
  timeoutMs: READ_TIMEOUT_MS,
  async check(context) {
    const essence = (reading: Reading<Facts> | Objection): string =>
      JSON.stringify(
        'kind' in reading || reading.settings.map(({ running, entry, isSaved }) => [running, entry, isSaved]),
      )
    const changed = await Promise.all(
      Object.entries(readings).map(async ([id, planned]) =>
        essence(await hook.read(context, cluster, id, assignments)) === essence(planned) ? [] : memberName(cluster, id),
      ),
    )
    const names = changed.flat().join(', ')
    if (names === '') return null
    return {
      message: t`These settings have changed on ${listedNames(names)} since the plan was made.`,
      advice: t`Make a new plan.`,
    }
  },
})

const restartRequest = ({ waive, maxPauseMs }: VerbRequest): VerbRequest => ({
  all: true,
  waive,
  ...(maxPauseMs && { maxPauseMs }),
})

export function setVerb<Control, Facts>(hook: SetHook<Control, Facts>): Verb<Control, Inspected<Facts>> {
  const membersOf = (cluster: ClusterSnapshot): readonly string[] => hook.membersOf?.(cluster) ?? holdersOfData(cluster)
  const whyNotAsk = (cluster: ClusterSnapshot, assignments: readonly Assignment[]): Refusal | null =>
    whyNotAccepted(hook, cluster, assignments) ?? whySilent(cluster, membersOf(cluster))

  function judge(cluster: ClusterSnapshot, inspected: Inspected<Facts>) {
    const changes = changesIn(cluster, inspected)
    const unread = Object.values(inspected.readings).find((each) => 'kind' in each)
    const review = unread === undefined && changes.length > 0 ? (hook.review?.(cluster, changes) ?? {}) : {}
    const restarted = changes.filter(needsRestart)
    const restart = restarted.length > 0 ? hook.restart?.verbFor(cluster, restarted) : undefined
    const fixed = restart ? undefined : restarted[0]?.settings.find((each) => each.needsRestart)
    const objection: Objection | undefined =
      unread ?? review.objections?.[0] ?? (fixed && { name: fixed.name, kind: 'restart' })
    return { changes, review, restart, objection }
  }

  return {
    id: 'set',
    title: t`Change settings`,
    description: hook.restart
      ? t`Changes and saves settings on every member, with a rolling restart if a setting needs one.`
      : t`Changes and saves dynamic settings on every member.`,
    risk: hook.restart ? 'pauses-writes' : 'none',
    inputs: { settings: 'required', ...(hook.restart && { maxPauseMs: 'optional' }) },
    inspectTimeoutMs: READ_TIMEOUT_MS,
    whyNot: (cluster) => hook.whyNot?.(cluster) ?? null,
    async inspect(context, cluster, request) {
      const assignments = spelled(hook, request.settings)
      if (whyNotAsk(cluster, assignments)) return { readings: {} }
      const entries = membersOf(cluster).map(
        async (id) => [id, await hook.read(context, cluster, id, assignments)] as const,
      )
      const readings = Object.fromEntries(await Promise.all(entries))
      const { restart, objection } = judge(cluster, { readings })
      if (objection || !restart) return { readings }
      return { readings, restart: await restart.inspect?.(context, cluster, restartRequest(request)) }
    },
    plan(cluster, request, inspected) {
      const assignments = spelled(hook, request.settings)
      const refusal = whyNotAsk(cluster, assignments)
      if (refusal) return refusal
      const { changes, review, restart, objection } = judge(cluster, inspected)
      if (objection) return refusalOf(hook, cluster, assignments, objection)
      if (changes.length === 0)
        return {
          code: 'bad-argument',
          message: t`There is nothing to change: every member already runs with these values, and has saved them.`,
        }
      const restarts = restart?.plan(cluster, restartRequest(request), inspected.restart)
      if (restarts && 'code' in restarts)
        return { ...restarts, message: joined(t`This change needs a restart.`, restarts.message) }
      const reversal = reversalOf(hook, cluster, changes)
      const change = {
        hook,
        cluster,
        assignments,
        reversal,
        changes: review.isLeaderFirst ? changes.toReversed() : changes,
      }
      const { canLose } = cluster.derivation.margin
      const entries = assignments.flatMap(({ name }) => entryFor(hook.catalogue, name) ?? [])
      const names = namesOf(changes.map(({ memberId, name }) => ({ id: memberId, name })))
      return {
        risk: 'none',
        tolerates: { during: canLose, after: canLose },
        ...(restarts && { ...restarts, risk: restarts.risk ?? 'pauses-writes' }),
        ...(entries.some((each) => each.changesTolerance) && { tolerates: { during: null, after: null } }),
        summary: joined(t`Set ${describeSettings(changes)} on ${listedNames(names)}.`, restarts?.summary),
        settings: tableOf(inspected),
        undo: joined(
          hook.writesOnce
            ? restarts &&
                t`Once a member has restarted, a rollback leaves the new values saved for all members, and the others await a restart.`
            : t`A rollback leaves the members that are done as they are.`,
          reversal,
        ),
        warnings: [
          ...new Set(entries.flatMap(({ warning }) => warning ?? [])),
          ...(review.warnings ?? []),
          ...(restarts?.warnings ?? []),
        ],
        conditions: mergeConditions([
          unchangedCondition(change, inspected),
          ...(review.conditions ?? []),
          ...(restarts?.conditions ?? []),
        ]),
        steps: stepsOf(change, restarts?.steps ?? []),
        async guard(context, { id }) {
          const step = restarts?.steps.find((each) => each.id === id)
          return (step && (await restarts?.guard?.(context, step))) ?? null
        },
      }
    },
  }
}
