import { t } from '#core/base'

export const RECEIVER_HINTS = {
  webhook: t`Receives the Alertmanager webhook format, version 4.`,
  alertmanager: t`The address of Alertmanager itself.`,
  slack: t`An incoming webhook.`,
  pagerduty: t`Leave empty unless your PagerDuty account is in a non-default region.`,
  teams: t`A webhook from the Teams Workflows app.`,
  ntfy: t`The address of the topic.`,
  dingtalk: t`A custom bot's webhook.`,
  feishu: t`A custom bot's webhook.`,
  email: t`The mail server: smtp://HOST:PORT, or smtps:// for implicit TLS.`,
  heartbeat: t`Quorate calls this URL regularly as long as polling is working, so the service can detect when Quorate stops.`,
}

export const receiverBadMailLabels = ({ example, max }: { example: string; max: number }) => ({
  from: t`Enter one address, such as ${example}.`,
  to: t`Enter 1 to ${max} addresses, such as ${example}.`,
})

export const RECEIVER_SECRET_LABELS = {
  login: t`Password, or a bearer token`,
  password: t`Password`,
  routingKey: t`Routing key`,
  signing: t`Signing secret, if the bot has one`,
}
