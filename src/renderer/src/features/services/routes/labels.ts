import { t } from '#core/base'

export const routeTargetLabels = (cluster: string) => ({
  primary: t`primary of ${cluster}`,
  replica: t`replicas of ${cluster}`,
  any: t`any member of ${cluster}`,
})

export const TRAFFIC_COLUMN_LABELS = {
  connections: t.context('routes')`Connections`,
  errors: t`Errors`,
  latency: t`Latency`,
}

export const FORM_ROLE_LABELS = {
  none: t`Not in the mesh`,
  serve: t`Accept only callers in the mesh`,
  call: t`Call through the mesh`,
}

export const ROUTE_RULE_LABELS = {
  subject: t`Attach a cluster or register a service first.`,
  listen: t`Enter a port, or an IP address with a port.`,
  name: t`Use up to 40 lower-case letters, digits or dashes.`,
  maxLag: t`Enter a value with a unit: 5s, 16MB or 1000entries.`,
  split: t`Enter a whole-number percentage for each tag, such as v2=5, v3=10. The total must not exceed 100.`,
}
