/** What keeps a retired member away: what Quorate checks, and what it has to leave to the user. */
import type { ControlledService } from '#contract/operation-settings'
import type { Explanation } from '#contract/plans'
import { joined, remedy, t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { isReached } from '../gate/replication'
import type { Named } from '../repair/hook'
import { responds } from '../restart/readiness'
import { unitOf } from '../restart/transition'
import { argumentFor, OperationError, type ClusterSnapshot, type Condition, type Context } from '../verb'
import type { Retirement } from './hook'

const STAYS_STOPPED = 'stays-stopped'

export const forgetCommand = ({ info }: ClusterSnapshot, member: string): string =>
  `quorate cluster forget ${argumentFor(info)} ${member}`

const cameBack = ({ name }: Named): Explanation => ({
  message: t`${name} is running again, so something has started it.`,
  advice: t`Disable what starts the member, or give it a stop command that goes through its supervisor. Then make a new plan.`,
})

export async function whyBack<Control>(context: Context<Control>, member: Named): Promise<Explanation | null> {
  return responds((await context.observe()).moment, member.id) ? cameBack(member) : null
}

/** For a member that Quorate cannot stop. It may be only the console that has lost it. */
export const unreachedCondition = <Control>({ member: { id, name } }: Retirement): Condition<Control> => ({
  code: 'member-down',
  text: t`Neither Quorate nor another member reaches ${name}`,
  timeoutMs: 15_000,
  async check(context) {
    if (!isReached((await context.observe()).moment, id)) return null
    return {
      message: t`Another member still reaches ${name}, and Quorate cannot stop it.`,
      advice: t`Stop the member yourself, or restore the console’s access to its host.`,
      mayPass: true,
    }
  },
})

export function restartPolicyConditions<Control>({ deployment }: ControlledService): Condition<Control>[] {
  if (deployment === undefined) return []
  const { name, file, startsAtBoot } = deployment
  const check = (): null => {
    if (!startsAtBoot) return null
    throw new OperationError({
      message: t`The restart policy of ${name} would bring it back whenever its container runtime starts.`,
      advice: joined(
        file === null
          ? undefined
          : t`In the service ${name} of ${file}, ${t`replace \`${'restart: always'}\` with \`${'restart: unless-stopped'}\``}.`,
        t`Change the container’s policy with its runtime’s command \`${'update --restart unless-stopped CONTAINER'}\`.`,
        t`To continue: ${remedy.waive(STAYS_STOPPED)}`,
      ),
    })
  }
  return [{ code: STAYS_STOPPED, text: t`No restart policy brings ${name} back`, canWaive: true, check }]
}

function disabling({ name }: Named, service: ControlledService): Translations {
  const { host, deployment } = service
  if (deployment?.file)
    return t`Remove the service ${deployment.name} from ${deployment.file}, and from the other services’ depends_on. Its volumes keep its data.`
  if (deployment) return t`Remove the container ${deployment.name} once you no longer need its data.`
  const unit = unitOf(service)
  return unit === undefined
    ? t`Disable the service of ${name} on ${host}, or the next boot may start it again.`
    : t`Disable the service of ${name} on ${host}, or the next boot may start it again: \`${`systemctl disable ${shellQuote(unit)}`}\`.`
}

/** `service` is undefined if Quorate cannot stop the member. */
export function remindersOf({ cluster, member }: Retirement, service: ControlledService | undefined): Translations[] {
  const { name } = member
  const untouched =
    member.id in cluster.services
      ? t`The host or container of ${name} cannot be reached, so Quorate neither stops the member nor reads its files.`
      : t`${name} has no host commands, so Quorate neither stops the member nor checks that it stays down.`
  return [
    service
      ? disabling(member, service)
      : joined(untouched, t`If its host is ever used again, disable the member’s service first.`),
    ...(cluster.info.isDeclared
      ? [t`Remove the address and the host settings of ${name} from Quorate’s configuration file.`]
      : []),
  ]
}
