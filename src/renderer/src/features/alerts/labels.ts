import { t } from '#core/base'

export const RULE_UNIT_LABELS = {
  ms: t`ms`,
  share: t`%`,
  entries: t`entries`,
  days: t`days`,
  changes: t`changes`,
  s: t`s`,
  min: t`min`,
  bytes: t`MiB`,
  gib: t`GiB`,
  mb: t`MB`,
  count: t`×`,
}

export const FLEET_SHOWN_LABELS = { incidents: t`Incidents`, events: t`With alerts and events` }

export const INCIDENT_LABELS = { earlier: t`Earlier`, current: t`Open incidents`, ended: t`Resolved, not acknowledged` }

export const RULE_SEVERITY_LABELS = {
  info: t.context('rules')`Info`,
  warning: t`Warning`,
  critical: t`Critical`,
  varies: t`Warning or critical`,
}

export const RULE_SET_LABELS = { none: t`Defaults`, local: t`Local`, 'same-site': t`Same site`, wan: t`WAN` }

export const RULE_COLUMN_LABELS = {
  condition: t`Condition`,
  enabled: t`Enabled`,
  limit: t`Threshold`,
  pendingForMs: t`Fires after`,
  resolveAfterMs: t`Resolves after`,
  notify: t`Notify`,
  reset: t`Reset your overrides`,
}

export const RULE_HINTS = {
  none: t`This cluster inherits the rules that apply to all clusters. Changes are saved immediately.`,
  local: t`For members on one machine: tight thresholds and short delays. Your overrides are kept.`,
  'same-site': t`For members in one data centre or region. Your overrides are kept.`,
  wan: t`For members that are far apart: loose thresholds and long delays. Your overrides are kept.`,
}

export const SILENCE_FLAW_LABELS = {
  incomplete: t`Enter a complete date and time.`,
  backwards: t`The end must be in the future, and after the start.`,
  far: t.context('silences')`A silence must end within a year.`,
}

export const SILENCE_REACH_LABELS = {
  all: t`All alerts will be excluded from the alert counts. No notification will be sent, even if writes stop.`,
  members: t`Alerts about these members will be silenced. You will still be notified if the cluster loses its quorum.`,
  rule: t`Matching alerts will be excluded from the alert counts. All other rules will still send notifications.`,
}
