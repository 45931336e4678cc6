/** One TCP or HTTP check. It reads no response body, follows no redirect and uses no proxy. */
import { parseServiceAddress, type ServiceCheck } from '#contract/discovery'
import { t, type Text } from '#core/base'
import { formatDuration } from '#core/observe'
import { DeadlineError, openConnection, reasonOf, send } from '#main/outgoing'

export type ProbedCheck = Extract<ServiceCheck, { kind: 'tcp' | 'http' }>
/** Resolves with null if the check passes, else with the reason. It never rejects. */
export type Probe = (check: ProbedCheck, signal: AbortSignal) => Promise<Text | null>

export const probe: Probe = async (check, signal) => {
  const deadline = { timeoutMs: check.timeoutMs, signal }
  try {
    if (check.kind === 'http')
      return await send(new URL(check.url), { ...deadline, isDirect: true }, ({ statusCode = 0 }) =>
        statusCode >= 200 && statusCode < 300 ? null : `HTTP status ${statusCode}`,
      )
    const socket = await openConnection(
      parseServiceAddress(check.address) ?? { host: 'localhost', port: 0 },
      null,
      deadline,
    )
    socket.destroy()
    return null
  } catch (error) {
    if (signal.aborted) return 'cancelled'
    return error instanceof DeadlineError ? t`no response within ${formatDuration(check.timeoutMs)}` : reasonOf(error)
  }
}
