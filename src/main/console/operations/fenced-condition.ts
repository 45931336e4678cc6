/** The condition of a failover that the old primary takes no more writes. */
import { remedy, t } from '#core/base'
import { OperationError, text, type Condition } from './verb'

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
    const reason = willStop
      ? await context.shell(id, 'true').then(
          () => null,
          ({ message }: Error) => message,
        )
      : ''
    if (reason === null) return null
    throw new OperationError({
      message: text(
        `Quorate cannot tell whether clients still write to ${name}. ${reason}`.trim(),
        `Quorate 无法判断是否仍有客户端写入 ${name}。${reason}`,
      ),
      advice: t`Make sure that it is down and stays down, and confirm that with ${remedy.flag('--waive', FENCED)}. Or set its stop command with: quorate cluster service`,
    })
  },
})
