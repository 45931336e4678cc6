/** Asks a member about a setting that the catalogue refuses, since only the engine knows all of its names. */
import type { Refusal } from '#contract/operations'
import type { Assignment } from '#contract/plans'
import type { Text } from '#core/base'
import { responds } from '../restart/readiness'
import type { ClusterSnapshot, Context, Verb } from '../verb'
import { whyRefused } from './catalogue'
import type { Objection, SetHook } from './hook'
import { byHandAdvice, quotable, refusalOf, spelled, whyMalformed } from './refusals'
import { restoring } from './restoring'

/**
 * Returns the lines that make the change by hand, or why none can; null for those of the hook. Throws if the member
 * cannot tell.
 */
export type LookUp<Control> = (
  context: Context<Control>,
  cluster: ClusterSnapshot,
  memberId: string,
  assignment: Assignment,
) => Promise<readonly Text[] | Objection | null>

/** Without an answer, the verb's own refusal stands. */
export function withLookUp<Control, Facts extends object>(
  verb: Verb<Control, Facts>,
  hook: SetHook<Control>,
  lookUp: LookUp<Control> | undefined,
): Verb<Control, Facts | Refusal> {
  async function refusalFor(
    context: Context<Control>,
    cluster: ClusterSnapshot,
    assignments: readonly Assignment[],
  ): Promise<Refusal | undefined> {
    const { catalogue } = restoring(hook, cluster.replaced)
    const assignment = assignments.find((each) => whyRefused(catalogue, each))
    const refused = assignment && whyRefused(catalogue, assignment)
    if (!refused || whyMalformed(assignments)) return undefined
    const ids = hook.membersOf?.(cluster, [assignment]) ?? cluster.moment.expected.map(({ id }) => id)
    const memberId = ids.find((id) => responds(cluster.moment, id))
    if (memberId === undefined) return undefined
    const shown = quotable(assignment, refused.kind)
    const answer = await lookUp?.(context, cluster, memberId, shown).catch(() => undefined)
    if (answer === undefined) return undefined
    if (answer !== null && 'kind' in answer) return refusalOf(hook, cluster, assignments, answer)
    const advice = byHandAdvice(shown, answer ?? hook.byHand(shown, cluster))
    return refusalOf(hook, cluster, assignments, { name: shown.name, ...refused, advice })
  }

  return {
    ...verb,
    inspect: async (context, cluster, request) =>
      (await refusalFor(context, cluster, spelled(hook, request.settings))) ??
      ((await verb.inspect?.(context, cluster, request)) as Facts),
    plan: (cluster, request, facts) => ('code' in facts ? facts : verb.plan(cluster, request, facts)),
  }
}
