/** Delivers a page by SMTP. */
import { Socket } from 'node:net'
import { unescape } from 'node:querystring'
import { hostOf, isLoopbackHost } from '../../../../../contract/loopback'
import { withAuthorities } from '../../../../outgoing'
import { codeOf, notDelivered, refused, unreachable, type Delivery, type DeliveryFailure } from './delivery'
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

function failureOf(error: unknown): DeliveryFailure {
  const { responseCode } = error as { responseCode?: number }
  if (responseCode === undefined) return unreachable(error)
  if (codeOf(error) === 'ETLS')
    return notDelivered('The server offers no STARTTLS.', 'Use smtps://, or a port with STARTTLS, such as 587.')
  if (responseCode < 500) return notDelivered(`The server deferred the message with status ${responseCode}.`)
  return codeOf(error) === 'EAUTH' || responseCode === 530
    ? refused(`The server refused the login with status ${responseCode}.`, 'Check the user and the password.')
    : refused(`The server refused the message with status ${responseCode}.`, 'Check the sender and the recipients.')
}

/** A message that some recipients accept is delivered: a retry would reach them twice. */
export async function sendMail(endpoint: Endpoint, page: Page, stop: AbortSignal): Promise<Delivery> {
  const { createTransport } = await import('nodemailer')
  const socket = new Socket({ signal: stop }).on('error', () => undefined)
  // Mail programs show the end of an incident in the thread of its start.
  const threadId = `<${page.key}.${page.startsAtMs}@quorate.invalid>`
  try {
    await createTransport({ ...transportOptions(endpoint), socket }).sendMail({
      from: endpoint.from,
      to: endpoint.to,
      subject: page.title,
      text: plainText(page),
      references: threadId,
      headers: { 'Auto-Submitted': 'auto-generated' },
    })
    return null
  } catch (error) {
    return failureOf(error)
  }
}
