/** Asking members that may hang, and the conditions that all verbs share. */
import type { Explanation } from '#contract/plans'
import { askOrFail, askOrNull, bystandersCondition, mayBystandersHang, silentAmong } from '#console/operations/members'
import { joined, t } from '#core/base'
import type { Condition, Procedure, VerbRequest } from '#console/operations/verb'
import type { Command, RedisContext, RedisControl } from './control'
import type { Member } from './group'

const PRIVILEGES = 'privileges'

/** True if `holds` for all members, apart from those that do not respond where the user has allowed that. */
export async function holdsForAll<Each extends Member>(
  context: RedisContext,
  request: VerbRequest,
  members: readonly Each[],
  holds: (control: RedisControl, member: Each) => Promise<boolean>,
): Promise<boolean> {
  const results = await Promise.all(members.map((each) => askOrNull(context, each, (control) => holds(control, each))))
  return results.every((result) => result ?? mayBystandersHang(request))
}

export const bystandersRespond = (bystanders: readonly Member[]): Condition<RedisControl> =>
  bystandersCondition((context) =>
    silentAmong(bystanders, (each) => askOrNull(context, each, (control) => control.info())),
  )

/** Invalid forms of the commands, as `whyDenied` needs them. */
export const PROBES = {
  pause: ['client', 'pause', '-'],
  unpause: ['client', 'unpause'],
  kill: ['client', 'kill', 'type', '-'],
  replicaOf: ['replicaof', '-', '-'],
  failover: ['failover', '-'],
  configSet: ['config', 'set', 'replica-priority', '-'],
  configRewrite: ['config', 'rewrite'],
  sentinelFailover: ['sentinel', 'failover', ''],
  clusterFailover: ['cluster', 'failover', '-'],
} as const satisfies Record<string, Command>

export const permitted = (needs: readonly (readonly [Member, ...Command[]])[]): Condition<RedisControl> => ({
  code: PRIVILEGES,
  text: t`The login for changes has the required permissions, as far as can be checked`,
  async check(context): Promise<Explanation | null> {
    const denials = await Promise.all(
      needs.map(([member, ...commands]) => askOrFail(context, member, (control) => control.whyDenied(commands))),
    )
    const all = denials.filter((denial) => denial !== null)
    if (all.length === 0) return null
    return { message: joined(...all.map(({ message }) => message)), advice: joined(...all.map(({ advice }) => advice)) }
  },
})

/** Tests the permissions that a plan could not read before any of `firstSteps` is sent, while nothing has changed. */
export const testingPermissions = (
  firstSteps: readonly string[],
  procedure: Procedure<RedisControl>,
): Procedure<RedisControl> => ({
  ...procedure,
  async guard(context, step) {
    const condition = procedure.conditions.find(({ code }) => code === PRIVILEGES && firstSteps.includes(step.id))
    return (await condition?.check(context)) ?? (await procedure.guard?.(context, step)) ?? null
  },
})
