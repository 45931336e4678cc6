/** Keeps an operation from promoting a member behind the back of the cluster's manager. */
import type { Explanation } from '#contract/plans'
import { managerOf, type Manager } from '#core/observation'
import { joined, remedy, t } from '#core/base'
import { OperationError, type ClusterSnapshot, type Condition, type Procedure } from './verb'

const CODE = 'no-manager'

export function managedBy({
  name,
  failsOver,
  command,
  address,
}: Manager): Required<Pick<Explanation, 'message' | 'advice'>> {
  return {
    message: failsOver
      ? t`${name} manages this cluster, and may promote another member or reverse the change.`
      : t`${name} assigns fixed roles: Services may still point to the old primary, and a restart may restore its role.`,
    advice: joined(
      command === undefined
        ? t`Change the primary through ${name}.`
        : t`Change the primary through ${name}: \`${command}\`.`,
      address === undefined ? undefined : t`Or attach the cluster as ${address}, and run the operation there.`,
    ),
  }
}

const WAIVE = t`To bypass the cluster manager, pause it, redirect the clients yourself, and confirm that with ${remedy.flag('--waive', CODE)}.`

/** With a manager the status is unknown, and so can be waived: only the user knows whether it has been paused. */
export function managerConditions({ steps }: Procedure<unknown>, { moment }: ClusterSnapshot): Condition<unknown>[] {
  if (!steps.some(({ promotes }) => promotes)) return []
  const check = (): null => {
    const manager = managerOf(moment.observations)
    if (manager === null) return null
    const { message, advice } = managedBy(manager)
    throw new OperationError({ message, advice: joined(advice, WAIVE) })
  }
  return [{ code: CODE, text: t`No other program manages the cluster`, canWaive: true, check }]
}
