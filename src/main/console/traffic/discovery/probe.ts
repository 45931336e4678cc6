/** One TCP or HTTP check. It reads no response body and follows no redirect. */
import { connect } from 'node:net'
import { parseHostPort, type ServiceCheck } from '../../../../contract/discovery'
import { formatDuration } from '../../../../core/observe'

export type ProbedCheck = Extract<ServiceCheck, { kind: 'tcp' | 'http' }>
/** Resolves with null if the check passes, else with the reason. It never rejects. */
export type Probe = (check: ProbedCheck, signal: AbortSignal) => Promise<string | null>

export const probe: Probe = async (check, signal) => {
  const http =
    check.kind === 'http' && (/^https/i.test(check.url) ? await import('node:https') : await import('node:http'))
  return new Promise((resolve) => {
    let connection: { destroy(): unknown } | undefined
    const finish = (error: string | null): void => {
      clearTimeout(timer)
      signal.removeEventListener('abort', cancel)
      connection?.destroy()
      resolve(error)
    }
    const cancel = (): void => finish('cancelled')
    const failed = ({ code, message }: NodeJS.ErrnoException): void => finish(code ?? message)
    const timer = setTimeout(finish, check.timeoutMs, `no response within ${formatDuration(check.timeoutMs)}`)
    signal.addEventListener('abort', cancel)
    if (signal.aborted) return cancel()
    try {
      if (check.kind === 'tcp')
        connection = connect(parseHostPort(check.address) ?? { port: 0 }, () => finish(null)).on('error', failed)
      else if (http)
        connection = http
          .get(check.url, { agent: false, headers: { 'User-Agent': 'Quorate' } }, (response) => {
            const { statusCode = 0 } = response.on('error', () => undefined)
            finish(statusCode >= 200 && statusCode < 300 ? null : `HTTP status ${statusCode}`)
          })
          .on('error', failed)
    } catch (error) {
      failed(error as NodeJS.ErrnoException)
    }
  })
}
