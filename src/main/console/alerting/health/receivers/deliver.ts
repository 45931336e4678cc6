/** One attempt to deliver notifications to a receiver of any kind, within a time limit. */
import type { ReportLanguage } from '#contract/incidents'
import type { SecretStore } from '#contract/ports'
import { errorCode, t, textOf } from '#core/base'
import { runCommand } from './command'
import { DELIVERY_TIMEOUT_MS, notDelivered, timedOut, type Delivery } from './delivery'
import { sendMail } from './email'
import { resolveEndpoint, type Endpoint, type StoredService } from './endpoint'
import { sendRequest } from './http'
import { toWebhookMessage, type Notification } from './message'
import { toPage } from './page'
import { quote } from './quote'
import { toRequest } from './services'

/** A mail server may delay its greeting, and check a message before it accepts it. */
const MAIL_TIMEOUT_MS = 25_000
/** A `Date` header is rounded, and takes time to arrive. */
const CLOCK_TOLERANCE_MS = 5_000

export type StoredTarget = StoredService | { readonly kind: 'command'; readonly command: string[] }

export interface Attempt {
  readonly target: StoredTarget
  readonly language: ReportLanguage
  readonly notifications: readonly Notification[]
  readonly secrets: SecretStore
  readonly nowMs: () => number
}

async function sendTo(endpoint: Endpoint, attempt: Attempt, stop: AbortSignal): Promise<Delivery> {
  const [{ kind }, { language, notifications, nowMs }] = [endpoint, attempt]
  const [first] = notifications
  if (kind === 'email') return first ? sendMail(endpoint, toPage(first, language), stop) : null
  const write = (offsetMs: number) =>
    toRequest(kind, notifications, { endpoint, language, nowMs: nowMs() + offsetMs, offsetMs })
  const request = write(0)
  const { failure, offsetMs = 0 } = await sendRequest(request, nowMs, stop)
  const isMistimed = Math.abs(offsetMs) > CLOCK_TOLERANCE_MS && request.dependsOnClock?.(failure) === true
  return isMistimed ? (await sendRequest(write(offsetMs), nowMs, stop)).failure : failure
}

async function send(attempt: Attempt, stop: AbortSignal): Promise<Delivery> {
  const { target, notifications, secrets } = attempt
  if (target.kind === 'command') return runCommand(target.command, notifications.map(toWebhookMessage).join(''), stop)
  const endpoint = await resolveEndpoint(target, secrets)
  if (!endpoint.ok) return notDelivered(textOf(endpoint.error, 'message'), textOf(endpoint.error, 'hint'))
  const delivery = await sendTo(endpoint.value, attempt, stop)
  if (delivery === null) return null
  const { response = '', ...failure } = delivery
  const quoted = quote(response, endpoint.value)
  if (quoted === '') return failure
  return {
    ...failure,
    ...notDelivered(t`${textOf(failure, 'reason')} The receiver responded: "${quoted}"`, textOf(failure, 'hint')),
  }
}

export function deliver(attempt: Attempt, stop: AbortSignal): Promise<Delivery> {
  return new Promise((resolve) => {
    const timeoutMs = attempt.target.kind === 'email' ? MAIL_TIMEOUT_MS : DELIVERY_TIMEOUT_MS
    const cancellation = new AbortController()
    const cancel = (): void => {
      done(timedOut(timeoutMs))
      cancellation.abort()
    }
    const done = (delivery: Delivery): void => {
      clearTimeout(timer)
      stop.removeEventListener('abort', cancel)
      resolve(delivery)
    }
    const timer = setTimeout(cancel, timeoutMs)
    if (stop.aborted) return cancel()
    stop.addEventListener('abort', cancel)
    send(attempt, cancellation.signal).then(done, (error: unknown) =>
      done(notDelivered(t`The receiver cannot be used (${errorCode(error)}).`)),
    )
  })
}
