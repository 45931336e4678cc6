/** Keeps an operation from promoting a member behind the back of the cluster's manager. */
import type { Explanation } from '#contract/plans'
import { managerOf, type Manager } from '#core/observation'
import { joined, OperationError, text, type ClusterSnapshot, type Condition, type Procedure } from './verb'

const CODE = 'no-manager'

export function managedBy({ name, failsOver, command, address }: Manager): Required<Explanation> {
  const through = command === undefined ? '' : ` \`${command}\``
  return {
    message: failsOver
      ? text(
          `${name} manages this cluster, and may promote another member or reverse the change.`,
          `此集群由 ${name} 管理，它可能提升其他成员或撤销这次变更。`,
        )
      : text(
          `${name} fixes the roles: Services may still lead to the old primary, and a restart may restore its role.`,
          `${name} 固定了各成员的角色：Service 可能仍指向旧主节点，重启也可能恢复其角色。`,
        ),
    advice: joined(
      text(
        `Change the primary through ${name}${through && `:${through}`}.`,
        `请通过 ${name} 更换主节点${through && `：${through}`}。`,
      ),
      address === undefined
        ? undefined
        : text(`Or attach it as ${address}, and operate it there.`, `也可以 ${address} 接入，并在那里操作。`),
    ),
  }
}

const WAIVE = text(
  `To go on without it, pause it, see to the clients yourself, and confirm that with --waive ${CODE}.`,
  `若要绕过它，请先将其暂停并自行切换客户端，再用 --waive ${CODE} 确认。`,
)

/** With a manager the status is unknown, and so can be waived: only the user knows whether it has been paused. */
export function managerConditions({ steps }: Procedure<unknown>, { moment }: ClusterSnapshot): Condition<unknown>[] {
  if (!steps.some(({ promotes }) => promotes)) return []
  const check = (): null => {
    const manager = managerOf(moment.observations)
    if (manager === null) return null
    const { message, advice } = managedBy(manager)
    throw new OperationError({ message, advice: joined(advice, WAIVE) })
  }
  return [
    { code: CODE, text: text('No other program manages the cluster', '没有其他程序在管理集群'), canWaive: true, check },
  ]
}
