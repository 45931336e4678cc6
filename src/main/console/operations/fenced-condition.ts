/** The condition of a failover that the old primary takes no more writes. */
import { errorText, joined, remedy, t } from '#core/base'
import { OperationError, type Condition } from './verb'

export const FENCED = 'old-primary-fenced'
const LOGIN_TIMEOUT_MS = 20_000

/** It is met if a step will stop the member, and its host accepts commands. Otherwise it is unknown. */
export const fencedCondition = <Control>(
  { id, name }: { readonly id: string; readonly name: string },
  willStop: boolean,
): Condition<Control> => ({
  code: FENCED,
  text: willStop ? t`${name} is stopped by its host command` : t`${name} is stopped or cut off from its clients`,
  ...(willStop && { command: 'true' }),
  canWaive: true,
  timeoutMs: LOGIN_TIMEOUT_MS,
  async check(context) {
    const reason = willStop ? await context.shell(id, 'true').then(() => null, errorText) : ''
    if (reason === null) return null
    throw new OperationError({
      message: joined(t`Quorate cannot tell whether clients still write to ${name}.`, reason),
      advice: t`Make sure that it is down and stays down, and confirm that with ${remedy.flag('--waive', FENCED)}. Or set its stop command ${remedy.with('cluster service')}`,
    })
  },
})
