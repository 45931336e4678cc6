/** The verb by which the user decides on the primary. It changes the answer, and sends nothing to a member. */
import type { Explanation } from '#contract/plans'
import { asTranslations, t, textOf } from '#core/base'
import type { Resolution } from '#core/observe'
import { memberName, OperationError, type Verb } from '../../operations/verb'
import { waitUntil } from '../../platform/time/wait'
import { FIRST_POLLS_MS, type ClusterResolutions } from '../../clusters/resolver/cluster-resolutions'

/** The polls for a plan reach the resolver with the next batch. */
const NEXT_BATCH = { timeoutMs: 300, intervalMs: 20 }

type Resolutions = Pick<ClusterResolutions, 'isSettled' | 'current' | 'ifConfirmed' | 'confirm'>

interface Facts {
  /** The primary when the plan was made, or the last one. */
  readonly incumbent: string | null
  readonly isIncumbent: boolean
  readonly isAbandoned: boolean
}

const ELECTED: Explanation = {
  message: t`This cluster elects its own primary, and service discovery follows the election.`,
}

function objectionIn(confirmed: Resolution | null, memberId: string, name: string): Explanation | null {
  const member = confirmed?.members.find(({ id }) => id === memberId)
  if (member?.roles.includes('primary') && member.reason.key !== 'resolve.primary.followed' && !member.isStale)
    return null
  return member?.reason.key === 'resolve.member.claims'
    ? {
        message: t`The engine reports a primary other than ${name}, and would discard writes made to ${name}.`,
        advice: t`Move the primary with a switchover.`,
      }
    : {
        message: t`${name} is not responding as a primary.`,
        advice: t`Confirming does not promote a member. To promote one, plan a switchover or a failover.`,
      }
}

function consequences(name: string, { incumbent, isIncumbent, isAbandoned }: Facts) {
  const unfenced = t`Confirming a primary does not stop any other primary. Clients that bypass routes and service discovery will still be able to write to another primary.`
  const abandoned = t`${name} is on an abandoned branch of the log, and lacks every write made since that branch was abandoned.`
  const other = isIncumbent ? null : incumbent
  return {
    warnings: [...(isAbandoned ? [abandoned] : []), unfenced],
    loss: t`The writes that ${other ?? t`another primary`} has and ${name} lacks.`,
    undo: t`Confirm another member as the primary. Writes made to ${name} in the meantime will remain only on ${name}.`,
  }
}

export const confirmVerb = (resolutions: Resolutions): Verb<unknown, Facts> => ({
  id: 'confirm-primary',
  title: t`Confirm as primary`,
  description: t`Points routes and service discovery to a member that already claims to be the primary.`,
  risk: 'can-lose-data',
  inputs: { member: 'required' },
  whyNot: ({ moment }) =>
    moment.observations.some(({ groups }) =>
      groups.some(({ rule, kind = 'data' }) => kind !== 'watchers' && (rule !== 'primary' || kind !== 'data')),
    )
      ? ELECTED
      : null,
  async inspect({ signal }, cluster, { member = '' }) {
    const { id } = cluster.info
    await waitUntil(() => resolutions.isSettled(id), { ...NEXT_BATCH, timeoutMs: FIRST_POLLS_MS, signal })
    const { last = null, abandonedIds = [] } = resolutions.current(id) ?? {}
    return {
      incumbent: last && memberName(cluster, last.id),
      isIncumbent: last?.id === member,
      isAbandoned: abandonedIds.includes(member),
    }
  },
  plan(cluster, { member = '' }, facts) {
    const [{ id }, name, { canLose }] = [cluster.info, memberName(cluster, member), cluster.derivation.margin]
    const objection = (): Explanation | null => objectionIn(resolutions.ifConfirmed(id, member), member, name)
    const check = async (): Promise<Explanation | null> => {
      await waitUntil(() => objection() === null, NEXT_BATCH)
      return objection()
    }
    const send = async (): Promise<void> => {
      const refusal = await check()
      if (refusal !== null) throw new OperationError(refusal, { hadNoEffect: true })
      const saved = resolutions.confirm(id, member)
      if (!saved.ok)
        throw new OperationError({ message: asTranslations(textOf(saved.error, 'message')) }, { hadNoEffect: true })
    }
    return {
      summary: t`Point routes and service discovery to ${name} as the primary.`,
      tolerates: { during: canLose, after: canLose },
      ...consequences(name, facts),
      conditions: [
        {
          code: 'claims-primary',
          text: t`${name} claims to be the primary, and the engine reports no other primary`,
          check,
        },
      ],
      steps: [
        {
          id: 'confirm',
          memberId: null,
          title: t`Record ${name} as the primary`,
          command: '',
          isPointOfNoReturn: true,
          send,
        },
      ],
    }
  },
})
