import { t } from '#core/base'

export const RECEIVER_KIND_LABELS = {
  webhook: t`Webhook`,
  service: t`Service`,
  command: t`Command`,
  dingtalk: t`DingTalk`,
  feishu: t`Feishu`,
  email: t`E-mail`,
  heartbeat: t`Heartbeat`,
  alertmanager: t`Alertmanager`,
  slack: t`Slack`,
  pagerduty: t`PagerDuty`,
  teams: t`Microsoft Teams`,
  ntfy: t`ntfy`,
}

export const RECEIVER_SEVERITY_LABELS = {
  info: t`All severities`,
  warning: t`Warning and critical`,
  critical: t`Critical only`,
}

export const FLEET_STATE_LABELS = {
  all: t`All states`,
  open: t`Open`,
  unacknowledged: t`Not acknowledged`,
  acknowledged: t`Acknowledged`,
  silenced: t`Silenced`,
  resolved: t`Resolved`,
}

export const INCIDENT_STANDING_LABELS = {
  critical: t`Critical`,
  warning: t`Warning`,
  info: t`Note`,
  silenced: t`Silenced`,
  over: t`Resolved`,
  unobserved: t`No longer observed`,
}

export const READINESS_SEVERITY_LABELS = {
  critical: t`Critical`,
  warning: t`Warning`,
  info: t`Note`,
  accepted: t`Accepted`,
  unchecked: t`Not checked`,
}
