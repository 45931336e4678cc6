/** Asking members that may hang, and the conditions that all verbs share. */
import type { Explanation } from '../../../../../../contract/plans'
import { joined, OperationError, text, type Condition, type VerbRequest } from '../../../../operations/verb'
import { withTimeoutOr } from '../../../../time/with-timeout'
import type { Command, RedisContext, RedisControl } from './control'
import { namesOf, type Member } from './group'

const RESPONSE_TIMEOUT_MS = 2_000
const BYSTANDERS = 'bystanders-respond'

/** Resolves to null if the member does not respond in time. Throws only an OperationError. */
export const askOrNull = <Value>(
  context: RedisContext,
  { id }: Member,
  ask: (control: RedisControl) => Promise<Value>,
): Promise<Value | null> =>
  withTimeoutOr(
    ask(context.control(id)).catch((error: unknown) => {
      if (error instanceof OperationError) throw error
      return null
    }),
    RESPONSE_TIMEOUT_MS,
    null,
  )

/** Throws an OperationError if the member does not respond in time. */
export async function askOrFail<Value>(
  context: RedisContext,
  member: Member,
  ask: (control: RedisControl) => Promise<Value>,
): Promise<Value> {
  const response = await askOrNull(context, member, async (control) => ({ value: await ask(control) }))
  if (response !== null) return response.value
  throw new OperationError({
    message: text(`${member.name} does not respond.`, `${member.name} 没有响应。`),
    advice: text('Check that it runs and can be reached, and try again.', '请确认它正在运行且可以连接，然后重试。'),
  })
}

export const mayBystandersHang = ({ waive }: VerbRequest): boolean => waive.includes(BYSTANDERS)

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

export const bystandersRespond = (bystanders: readonly Member[]): Condition<RedisControl> => ({
  code: BYSTANDERS,
  text: text('The other members respond', '其他成员均有响应'),
  canWaive: true,
  async check(context) {
    const responses = await Promise.all(bystanders.map((each) => askOrNull(context, each, (control) => control.info())))
    const silent = namesOf(bystanders.filter((_, i) => responses[i] === null))
    if (silent === '') return null
    throw new OperationError({
      message: text(`No response from ${silent}.`, `${silent} 没有响应。`),
      advice: text(
        `Bring them back, or go on without them: --waive ${BYSTANDERS}`,
        `请恢复这些成员，或在没有它们的情况下继续：--waive ${BYSTANDERS}`,
      ),
    })
  },
})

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
  code: 'privileges',
  text: text('The login for changes may run the commands', '用于变更的账号有权执行这些命令'),
  async check(context): Promise<Explanation | null> {
    const denials = await Promise.all(
      needs.map(([member, ...commands]) => askOrFail(context, member, (control) => control.whyDenied(commands))),
    )
    const all = denials.filter((denial) => denial !== null)
    if (all.length === 0) return null
    return { message: joined(...all.map(({ message }) => message)), advice: joined(...all.map(({ advice }) => advice)) }
  },
})
