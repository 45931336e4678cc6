/** The condition of a failover that the old primary takes no more writes, and the step that meets it. */
import type { ControlledService } from '#contract/operation-settings'
import { errorText, joined, remedy, t, type Translations } from '#core/base'
import { isDown } from '#core/observation'
import { commandFailure } from './command-failure'
import { observationOf } from './restart/readiness'
import { OperationError, type Condition, type Step } from './verb'

export const FENCED = 'old-primary-fenced'
const LOGIN_TIMEOUT_MS = 20_000
const STOP_TIMEOUT_MS = 60_000

/** It is met if a step will stop the member, and its host accepts commands. Otherwise it is unknown. */
export const fencedCondition = <Control>(
  { id, name }: { readonly id: string; readonly name: string },
  willStop: boolean,
): Condition<Control> => ({
  code: FENCED,
  text: willStop ? t`${name} will be stopped with its stop command` : t`${name} is stopped or cut off from its clients`,
  ...(willStop && { command: 'true' }),
  canWaive: true,
  timeoutMs: LOGIN_TIMEOUT_MS,
  async check(context) {
    const reason = willStop ? await context.shell(id, 'true').then(() => null, errorText) : ''
    if (reason === null) return null
    throw new OperationError({
      message: joined(t`Quorate cannot tell whether clients are still writing to ${name}.`, reason),
      advice: t`Make sure that the member is down and stays down, then confirm this with ${remedy.flag('--waive', FENCED)}. Alternatively, set its stop command ${remedy.with('cluster service')}`,
    })
  },
})

export const stopByHand = (name: string, host: string): Translations =>
  t`Stop ${name} on ${host} yourself, or kill its process if it hangs. Then plan again with ${remedy.flag('--waive', FENCED)}.`

/**
 * `foundNoServer` matches what the engine's own client prints when the server has already died. A refused poll alone
 * does not excuse a failed stop command, because a firewall refuses connections too.
 */
export function fencingStep<Control>(
  { id, name }: { readonly id: string; readonly name: string },
  service: ControlledService,
  foundNoServer: RegExp,
): Step<Control> {
  const { host, stop: command } = service
  const advice = stopByHand(name, host)
  return {
    id: 'stop-primary',
    memberId: id,
    title: t`Stop ${name}`,
    command,
    host,
    timeoutMs: STOP_TIMEOUT_MS,
    advice,
    async send(context) {
      const result = await context.shell(id, command)
      if (result.exitCode === 0) return
      const isDead =
        foundNoServer.test(result.output) && isDown(observationOf((await context.observe()).moment, id)?.reachability)
      if (!isDead) throw new OperationError({ ...commandFailure({ name, service }, result, command), advice })
    },
  }
}
