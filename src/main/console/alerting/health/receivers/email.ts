/** Delivers a page by SMTP. */
import { Socket } from 'node:net'
import { unescape } from 'node:querystring'
import { hostOf, isLoopbackHost } from '#contract/loopback'
import { errorCode, t } from '#core/base'
import { withAuthorities } from '#main/outgoing'
import { notDelivered, refused, unreachable, type Delivery, type DeliveryFailure } from './delivery'
import type { Endpoint } from './endpoint'
import { plainText, type Page } from './page'

/**
 * `smtps://` begins with TLS, and `smtp://` uses STARTTLS if it is offered. A login or an authority requires it, except
 * that a login may reach this machine in clear.
 */
export function transportOptions({
  url,
  user = unescape(url.username),
  secret = unescape(url.password),
  ca,
}: Endpoint) {
  const secure = url.protocol === 'smtps:'
  const hasLogin = user !== ''
  return {
    host: hostOf(url),
    port: Number(url.port) || (secure ? 465 : hasLogin ? 587 : 25),
    secure,
    requireTLS: ca !== undefined || (hasLogin && !isLoopbackHost(hostOf(url))),
    // A local relay usually has a self-signed certificate.
    ignoreTLS: ca === undefined && !hasLogin && isLoopbackHost(hostOf(url)),
    ...(hasLogin && { auth: { user, pass: secret } }),
    tls: withAuthorities({ ca }),
  }
}

interface SmtpError {
  readonly responseCode?: number | undefined
  readonly response?: string | undefined
  readonly recipient?: string | undefined
  readonly rejectedErrors?: readonly SmtpError[] | undefined
}

/** Exchange Online's codes for a password login that is turned off. */
const NO_PASSWORD_LOGIN = /\b5\.7\.(30|139)\b/

/** A 4xx reply to RCPT asks for a retry for that recipient (RFC 5321, 4.2.1). */
function rejectionOf(errors: readonly SmtpError[]): DeliveryFailure {
  const isDeferred = ({ responseCode = 0 }: SmtpError): boolean => responseCode < 500
  const parts = errors.map((each) =>
    isDeferred(each)
      ? t`deferred the message with status ${each.responseCode ?? 0} for ${each.recipient ?? ''}`
      : t`refused the message with status ${each.responseCode ?? 0} for ${each.recipient ?? ''}`,
  )
  const all = parts.reduce((earlier, part) => t`${earlier}, and ${part}`)
  const failure = errors.some(isDeferred) ? notDelivered : refused
  return {
    ...failure(t`The server ${all}.`, t`Check the sender and the recipients.`),
    response: errors[0]?.response ?? '',
  }
}

function failureOf(error: SmtpError): DeliveryFailure {
  const { responseCode, response = '', rejectedErrors = [] } = error
  if (rejectedErrors.length > 0) return rejectionOf(rejectedErrors)
  if (responseCode === undefined) return unreachable(error)
  if (errorCode(error) === 'ETLS')
    return notDelivered(t`The server does not offer STARTTLS.`, t`Use smtps://, or a port with STARTTLS, such as 587.`)
  if (responseCode < 500) return notDelivered(t`The server deferred the message with status ${responseCode}.`)
  const loginHint = NO_PASSWORD_LOGIN.test(response)
    ? t`The server might not accept password logins. Send through a relay instead.`
    : t`Check the user and the password.`
  return errorCode(error) === 'EAUTH' || responseCode === 530
    ? refused(t`The server refused the login with status ${responseCode}.`, loginHint)
    : refused(t`The server refused the message with status ${responseCode}.`, t`Check the sender and the recipients.`)
}

export async function sendMail(endpoint: Endpoint, page: Page, stop: AbortSignal): Promise<Delivery> {
  const { createTransport } = await import('nodemailer')
  const socket = new Socket({ signal: stop }).on('error', () => undefined)
  // Mail programs show the end of an incident in the thread of its start.
  const threadId = `<${page.key}.${page.startsAtMs}@quorate.invalid>`
  try {
    const sent: unknown = await createTransport({ ...transportOptions(endpoint), socket }).sendMail({
      from: endpoint.from,
      to: endpoint.to,
      subject: page.title,
      text: plainText(page),
      references: threadId,
      headers: { 'Auto-Submitted': 'auto-generated' },
    })
    const { rejectedErrors = [] } = sent as SmtpError
    if (rejectedErrors.length === 0) return null
    return { ...rejectionOf(rejectedErrors), missed: rejectedErrors.flatMap(({ recipient }) => recipient ?? []) }
  } catch (error) {
    return { response: (error as SmtpError).response ?? '', ...failureOf(error as SmtpError) }
  }
}
