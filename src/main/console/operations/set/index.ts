/** The verb `set` for any engine with a hook: it changes the named settings on every member, and nothing else. */
import type { Refusal } from '#contract/operations'
import type { PlannedSetting } from '#contract/plans'
import { joined, listedNames, t } from '#core/base'
import { namesOf } from '../members'
import { mergeConditions } from '../restart/hand-over'
import { observationOf, responds } from '../restart/readiness'
import { memberName, type ClusterSnapshot, type Verb, type VerbRequest } from '../verb'
import { warningsFor, whyRefused } from './catalogue'
import type { SetHook } from './hook'
import {
  factorWarnings,
  judge,
  needsRestart,
  READ_TIMEOUT_MS,
  readingConditions,
  readMembers,
  type Judgement,
  type Readings,
  type Request,
} from './judgement'
import { refusalOf, reversalOf, spelled, whyNotAccepted } from './refusals'
import { isAmong, replacedIn, restoring } from './restoring'
import { describeSettings, stepsOf } from './turns'

interface Inspected<Facts> {
  /** Empty if the request was refused before any member was asked. */
  readonly readings: Readings<Facts>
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

const restartRequest = ({ waive, maxPauseMs }: VerbRequest): VerbRequest => ({
  all: true,
  waive,
  ...(maxPauseMs && { maxPauseMs }),
})

export function setVerb<Control, Facts>(hook: SetHook<Control, Facts>): Verb<Control, Inspected<Facts>> {
  const membersOf = ({ cluster, assignments }: Request<Control, Facts>): readonly string[] =>
    hook.membersOf?.(cluster, assignments) ?? holdersOfData(cluster)
  const requestOf = (cluster: ClusterSnapshot, { settings }: VerbRequest): Request<Control, Facts> => ({
    hook: restoring(hook, cluster.replaced),
    cluster,
    assignments: spelled(hook, settings),
  })
  const whyNotAsk = (asked: Request<Control, Facts>): Refusal | null =>
    whyNotAccepted(asked.hook, asked.cluster, asked.assignments) ?? whySilent(asked.cluster, membersOf(asked))

  function restartFor(cluster: ClusterSnapshot, { changes }: Judgement<Control, Facts>) {
    const restarted = changes.filter(needsRestart)
    return restarted.length > 0 ? hook.restart?.verbFor(cluster, restarted) : undefined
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
    accepts: (assignment) => whyRefused(hook.catalogue, assignment) === null,
    async inspect(context, cluster, request) {
      const asked = requestOf(cluster, request)
      if (whyNotAsk(asked)) return { readings: {} }
      const readings = await readMembers(asked, context, membersOf(asked))
      const judgement = judge(asked, readings)
      const restart = judgement.objection ? undefined : restartFor(cluster, judgement)
      if (!restart) return { readings }
      return { readings, restart: await restart.inspect?.(context, cluster, restartRequest(request)) }
    },
    plan(cluster, request, inspected) {
      const asked = requestOf(cluster, request)
      const refusal = whyNotAsk(asked)
      if (refusal) return refusal
      const [{ assignments }, judgement] = [asked, judge(asked, inspected.readings)]
      const { changes, review, objection } = judgement
      if (objection) return refusalOf(asked.hook, cluster, assignments, objection)
      if (changes.length === 0)
        return {
          code: 'bad-argument',
          message: t`There is nothing to change: every member already runs with these values, and has saved them.`,
        }
      const restarts = restartFor(cluster, judgement)?.plan(cluster, restartRequest(request), inspected.restart)
      if (restarts && 'code' in restarts)
        return { ...restarts, message: joined(t`This change needs a restart.`, restarts.message) }
      const table = tableOf(inspected)
      const reversal = reversalOf(restoring(asked.hook, replacedIn(table)), cluster, changes)
      const change = { ...asked, reversal, changes: review.isLeaderFirst ? changes.toReversed() : changes }
      const { canLose } = cluster.derivation.margin
      const names = namesOf(changes.map(({ memberId, name }) => ({ id: memberId, name })))
      return {
        risk: 'none',
        tolerates: { during: canLose, after: canLose },
        ...(restarts && { ...restarts, risk: restarts.risk ?? 'pauses-writes' }),
        summary: joined(t`Set ${describeSettings(changes)} on ${listedNames(names)}.`, restarts?.summary),
        settings: table,
        outcome: {
          settings: table.map((row) => ({ ...row, name: hook.readinessName?.(row.name) ?? row.name })),
          isRestoring: table.every(
            ({ name, before, after }) => before === after || isAmong(cluster.replaced ?? [], { name, value: after }),
          ),
        },
        undo: joined(
          restarts &&
            (hook.writesOnce
              ? t`Once a member has restarted, a rollback leaves the new values saved for all members, and the others await a restart.`
              : t`A rollback leaves the members that are done as they are.`),
          reversal,
        ),
        warnings: [
          ...factorWarnings(judgement),
          ...new Set(table.flatMap(({ name, after }) => warningsFor(hook.catalogue, { name, value: after }))),
          ...(review.warnings ?? []),
          ...(restarts?.warnings ?? []),
        ],
        conditions: mergeConditions([
          ...readingConditions(asked, inspected.readings),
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
