/** The condition of a failover that the old primary takes no more writes. */
import { OperationError, text, type Condition } from './verb'

export const FENCED = 'old-primary-fenced'
const LOGIN_TIMEOUT_MS = 20_000

/** It is met if a step will stop the member, and its host accepts commands. Otherwise it is unknown. */
export const fencedCondition = <Control>(
  { id, name }: { readonly id: string; readonly name: string },
  willStop: boolean,
): Condition<Control> => ({
  code: FENCED,
  text: willStop
    ? text(`${name} is stopped by its host command`, `${name} 将由其主机命令停止`)
    : text(`${name} is stopped or cut off from its clients`, `${name} 已停止，或已与其客户端隔离`),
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
      advice: text(
        `Make sure that it is down and stays down, and confirm that with --waive ${FENCED}. Or set its stop command with: quorate cluster service`,
        `请确认它已停止且不会重启，并用 --waive ${FENCED} 确认。或用 quorate cluster service 设置其停止命令。`,
      ),
    })
  },
})
