/** The request that each HTTP service expects. */
import { createHmac } from 'node:crypto'
import type { ReportLanguage } from '#contract/incidents'
import { KIND_TRAITS, type ReceiverKind, type ServiceKind } from '#contract/receivers'
import { t, type Text } from '#core/base'
import { basicAuthorization } from '#main/outgoing'
import { notDelivered, refused, type Delivery } from './delivery'
import type { Endpoint } from './endpoint'
import type { HttpRequest } from './http'
import { toWebhookMessage, type Notification } from './message'
import { escaped, plainText, toPage, type Page } from './page'

/** A firing alert has no `endsAt`: Alertmanager ends it by its own clock, `resolve_timeout` after the last repeat. */
export const ALERTMANAGER = { repeatMs: 30_000 } as const

/** The rate limit of each chat, as messages per time window. */
export const PACES: Readonly<Partial<Record<ReceiverKind, { readonly count: number; readonly perMs: number }>>> = {
  slack: { count: 3, perMs: 3_000 },
  teams: { count: 3, perMs: 2_000 },
  ntfy: { count: 3, perMs: 1_000 },
  dingtalk: { count: 3, perMs: 10_000 },
  feishu: { count: 3, perMs: 2_000 },
}

interface Context {
  readonly endpoint: Endpoint
  readonly language: ReportLanguage
  /** The service's time, as far as it is known, and how far that is ahead of ours. */
  readonly nowMs: number
  readonly offsetMs: number
}
type Writer = (notifications: readonly Notification[], context: Context) => Partial<HttpRequest>

/** Only Alertmanager gets several notifications at once, and only a heartbeat none. */
const single =
  (write: (page: Page, context: Context, notification: Notification) => Partial<HttpRequest>): Writer =>
  ([notification], context) =>
    notification ? write(toPage(notification, context.language), context, notification) : {}

const iso = (atMs: number): string => new Date(atMs).toISOString()
const hmac = (key: string, text: string): string => createHmac('sha256', key).update(text).digest('base64')

/** A zero-width space keeps chat services from taking text for a mention. */
const withoutMentions = (text: string): string => text.replace(/@(?=channel|here|everyone|all|所有人)/gi, '@\u200b')

const alertmanager: Writer = (notifications, { endpoint, nowMs, offsetMs }) => {
  const url = new URL(endpoint.url)
  url.pathname = url.pathname.replace(/(\/api\/v2(\/alerts)?)?\/*$/, '/api/v2/alerts')
  const alerts = notifications.flatMap(({ letter, heard, resolvedAtMs, link }) => {
    // The id of a cluster may differ between servers.
    const { cluster_id: _id, ...labels } = letter.labels
    const alert = (severity: string | undefined, endsAtMs?: number) => ({
      labels: { ...labels, severity },
      annotations: letter.annotations,
      startsAt: iso(Math.min(letter.startsAtMs + offsetMs, endsAtMs ?? nowMs)),
      ...(endsAtMs !== undefined && { endsAt: iso(endsAtMs) }),
      ...(link !== null && { generatorURL: link }),
    })
    // Labels are an alert's identity, so a new severity ends the alert that had the old one.
    if (resolvedAtMs !== null) return [alert(heard ?? labels['severity'], Math.min(resolvedAtMs + offsetMs, nowMs))]
    const current = alert(labels['severity'])
    return heard === null || heard === labels['severity'] ? [current] : [current, alert(heard, nowMs)]
  })
  // It refuses a start in its future, and goes on firing until an end in its future.
  return { url, body: JSON.stringify(alerts), dependsOnClock: () => true }
}

const slack = single((page) => {
  const escape = (text: string): string =>
    withoutMentions(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
  const { title, lines, link } = escaped(page, escape)
  const text = [`*${title}*`, ...lines, ...(link ? [`<${escape(link.url)}|${link.text}>`] : [])].join('\n')
  return { body: JSON.stringify({ text, unfurl_links: false, unfurl_media: false }) }
})

const pagerduty = single(({ key, status, title, lines, link, startsAtMs }, { endpoint }, { letter: { labels } }) => ({
  body: JSON.stringify({
    routing_key: endpoint.secret,
    dedup_key: key,
    event_action: status === 'resolved' ? 'resolve' : 'trigger',
    ...(status !== 'resolved' && {
      payload: {
        summary: title,
        source: labels['cluster'],
        severity: status,
        timestamp: iso(startsAtMs),
        class: labels['alertname'],
        custom_details: { details: lines.join('\n') },
      },
      client: 'Quorate',
      ...(link && { client_url: link.url, links: [{ href: link.url, text: link.text }] }),
    }),
  }),
}))

const TEAMS_COLORS = { critical: 'Attention', warning: 'Warning', info: 'Default', resolved: 'Good' } as const

const teams = single(({ status, title, lines, link }) => {
  // Unlike a TextBlock, a TextRun is not read as Markdown.
  const block = (text: string, style = {}) => ({
    type: 'RichTextBlock',
    inlines: [{ type: 'TextRun', text, ...style }],
  })
  const content = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.2',
    body: [block(title, { weight: 'Bolder', color: TEAMS_COLORS[status] }), ...lines.map((line) => block(line))],
    actions: link ? [{ type: 'Action.OpenUrl', title: link.text, url: link.url }] : [],
    msteams: { width: 'Full' },
  }
  const attachments = [{ contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content }]
  return { body: JSON.stringify({ type: 'message', attachments }) }
})

const NTFY_STYLES = {
  critical: { Priority: '5', Tags: 'rotating_light' },
  warning: { Priority: '4', Tags: 'warning' },
  info: { Priority: '3', Tags: 'information_source' },
  resolved: { Priority: '3', Tags: 'white_check_mark' },
} as const

const ntfy = single(({ status, title, lines, link }) => ({
  body: lines.join('\n'),
  headers: {
    'Content-Type': 'text/plain; charset=utf-8',
    // RFC 2047. Text that only looks encoded is encoded too.
    Title: /[^\x20-\x7e]|=\?/.test(title) ? `=?UTF-8?B?${Buffer.from(title).toString('base64')}?=` : title,
    ...NTFY_STYLES[status],
    ...(link && { Click: link.url }),
  },
}))

/** The error codes of a chat bot, which mostly come with status 200. */
interface BotCodes {
  readonly service: string
  /** The fields that may hold the code. */
  readonly fields: readonly string[]
  /** For each code that passes, the pause that it asks for. */
  readonly transient: Readonly<Record<number, number>>
  readonly hints: Readonly<Record<number, Text>>
}

function codeIn(body: string, fields: readonly string[]): number | undefined {
  try {
    const response = JSON.parse(body) as Record<string, unknown>
    return fields.map((field) => response[field]).find((value) => typeof value === 'number')
  } catch {
    return undefined
  }
}

const judgeBy =
  ({ service, fields, transient, hints }: BotCodes) =>
  (body: string): Delivery => {
    const code = codeIn(body, fields)
    if (code === 0) return null
    if (code === undefined)
      return notDelivered(
        t`The response does not appear to come from ${service}.`,
        t`Check the URL and the receiver’s kind.`,
      )
    // Feishu's 9499 stands for a bad request too.
    const retryAfterMs = transient[code] ?? (/too many request|too fast|frequency limit/i.test(body) ? 0 : undefined)
    const hint = hints[code] ?? t`Check the URL and the bot.`
    return retryAfterMs === undefined
      ? { ...refused(t`${service} refused the message with code ${code}.`, hint), response: body }
      : {
          ...notDelivered(t`${service} is busy or is rate-limiting requests (code ${code}).`, t`Quorate will retry.`),
          retryAfterMs,
        }
  }

/** A signature covers the time, which must be close to the service's. */
const isSignatureInDoubt =
  (secret: string | undefined) =>
  (failure: Delivery): boolean =>
    secret !== undefined && failure?.isRefusal === true

const judgeDingTalk = judgeBy({
  service: 'DingTalk',
  fields: ['errcode'],
  transient: { [-1]: 0, 130101: 60_000, 410100: 60_000 },
  hints: { 310000: t`Check the signing secret, this machine's clock, and the bot's keywords and allowed addresses.` },
})

const dingtalk = single((page, { endpoint: { url, secret }, nowMs }) => {
  const signed = new URL(url)
  if (secret !== undefined) {
    const timestamp = String(Math.round(nowMs))
    signed.searchParams.set('timestamp', timestamp)
    signed.searchParams.set('sign', hmac(secret, `${timestamp}\n${secret}`))
  }
  const content = plainText(escaped(page, withoutMentions))
  return {
    url: signed,
    body: JSON.stringify({ msgtype: 'text', text: { content } }),
    judge: judgeDingTalk,
    dependsOnClock: isSignatureInDoubt(secret),
  }
})

const judgeFeishu = judgeBy({
  service: 'Feishu',
  fields: ['code', 'StatusCode'],
  transient: { 11232: 0 },
  hints: {
    19021: t`Check the signing secret, and this machine's clock.`,
    19022: t`Add this machine's address to the bot’s allowlist.`,
    19024: t`Add Quorate to the bot's keywords.`,
  },
})

const feishu = single((page, { endpoint: { secret }, nowMs }) => {
  const timestamp = String(Math.floor(nowMs / 1_000))
  // Feishu reads tags such as <at> in plain text.
  const text = plainText(escaped(page, (each) => withoutMentions(each).replaceAll('<', '<\u200b')))
  return {
    body: JSON.stringify({
      ...(secret !== undefined && { timestamp, sign: hmac(`${timestamp}\n${secret}`, '') }),
      msg_type: 'text',
      content: { text },
    }),
    judge: judgeFeishu,
    dependsOnClock: isSignatureInDoubt(secret),
  }
})

const WRITERS: Readonly<Record<Exclude<ServiceKind, 'email'>, Writer>> = {
  webhook: (notifications) => ({ body: notifications.map(toWebhookMessage).join('') }),
  heartbeat: () => ({}),
  alertmanager,
  slack,
  pagerduty,
  teams,
  ntfy,
  dingtalk,
  feishu,
}

export function toRequest(
  kind: keyof typeof WRITERS,
  notifications: readonly Notification[],
  context: Context,
): HttpRequest {
  const { url, user, secret, headers, ca } = context.endpoint
  const request = WRITERS[kind](notifications, context)
  const login = KIND_TRAITS[kind].secret === 'login' &&
    secret !== undefined && {
      Authorization: user === undefined ? `Bearer ${secret}` : basicAuthorization(user, secret),
    }
  return { url, ca, ...request, headers: { ...request.headers, ...login, ...headers } }
}
