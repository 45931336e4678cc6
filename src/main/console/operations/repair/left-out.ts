/**
 * The members that a bootstrap has left out. Their group gives the numbers of their lost transactions to new ones, so
 * no comparison of positions shows that they have diverged: only the journal knows.
 */
import { joined, remedy, t, type Translations } from '#core/base'
import type { Run } from '#contract/plans'
import type { Participant } from '../participants'
import { memberName, OperationError } from '../verb'

const CODE = 'data-replaced'
const JOINING = ['start', 'restart', 'rejoin']

/** Under this key, a bootstrap remembers how to bring the member back, as JSON; '' if it was not left out. */
export const leftOutKey = (endpoint: string): string => `left-out ${endpoint}`

interface Journal {
  /** Newest first. */
  runsOf(clusterId: string): readonly Run[]
  recall(runId: string, key: string): string | undefined
}

export const leftOutParticipant = (journal: Journal): Participant => ({
  name: 'left-out',
  steps: () => [],
  run: () => Promise.resolve(),
  conditions({ cluster, verb, input, rebootedIds }) {
    const ids = JOINING.includes(verb) && !input.rebuild ? [input.member] : rebootedIds
    const member = cluster.moment.expected.find(({ id }) => ids.some((each) => each === id))
    if (member === undefined) return []
    const last = journal
      .runsOf(cluster.info.id)
      .find(
        ({ plan, state }) =>
          journal.recall(plan.id, leftOutKey(member.endpoint)) !== undefined ||
          (JOINING.includes(plan.verb) && plan.input.member === member.id && state === 'done'),
      )
    const advice = last && journal.recall(last.plan.id, leftOutKey(member.endpoint))
    if (!advice) return []
    const name = memberName(cluster, member.id)
    const check = (): never => {
      throw new OperationError({
        message: t`${name} was left out when its group was bootstrapped. It may hold lost writes, and would join with data that differs from the group’s.`,
        advice: joined(
          JSON.parse(advice) as Translations,
          t`If you have already done so, skip this check: ${remedy.waive(CODE)}`,
        ),
      })
    }
    const title = t`${name} has no data from before the bootstrap`
    return [{ code: CODE, text: title, canWaive: true, check }]
  },
})
