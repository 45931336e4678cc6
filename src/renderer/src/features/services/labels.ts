import { t } from '#core/base'

export const SERVICE_PUBLISHER_LABELS = { dns: t.context('services')`DNS`, checks: t`HTTP checks`, consul: t`Consul` }

export const SERVICE_COLUMN_LABELS = { name: t`Name`, target: t`Points to`, why: t`Why` }

export const servicePublishingLabels = (example: string) => ({
  dns: t`Serves the “quorate” DNS zone on this address, such as ${example}.`,
  checks: t`Responds to load balancers with 200 or 503 on this address, such as ${example}.`,
  consul: t`Publishes the names to the catalog at this address, such as ${example}.`,
})

export const REGISTER_KIND_LABELS = { tcp: t`TCP check`, http: t`HTTP check`, ttl: t`Heartbeats`, none: t`No check` }
