/** The verb by which an operator gives up waiting for a member. It changes only the advice. */
import { t } from '#core/base'
import type { Fleet } from './gate/fleet'
import { isReached } from './gate/replication'
import { memberName, type Verb } from './verb'

export const declareLostVerb = (addEvidence: Fleet['addEvidence']): Verb<unknown> => ({
  id: 'declare-lost',
  title: t`Declare lost`,
  description: t`Declares that a member will not return, so that the cluster can go on without the writes that only it holds.`,
  risk: 'can-lose-data',
  inputs: { member: 'required' },
  worksWhenDown: true,
  plan(cluster, { member: memberId = '' }) {
    const name = memberName(cluster, memberId)
    const { canLose } = cluster.derivation.margin
    return {
      summary: t`Declare that ${name} will not return. The next steps will lead to the best of the other members.`,
      tolerates: { during: canLose, after: canLose },
      loss: t`The writes that only ${name} holds, once another member becomes the primary.`,
      undo: t`Start ${name}. The declaration ends as soon as the member responds.`,
      warnings: [t`This neither stops ${name} nor deletes its data. Make sure that the member stays down.`],
      conditions: [
        {
          code: 'member-down',
          text: t`Neither Quorate nor another member reaches ${name}`,
          async check(context) {
            if (!isReached((await context.observe()).moment, memberId)) return null
            return { message: t`${name} is still running.`, advice: t`Stop the member first.` }
          },
        },
      ],
      steps: [
        {
          id: 'declare',
          memberId: null,
          title: t`Record that ${name} will not return`,
          command: '',
          send: async () => addEvidence(cluster.info.id, { kind: 'declared-lost', memberId }),
        },
      ],
    }
  },
})
