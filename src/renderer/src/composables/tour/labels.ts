import { t } from '#core/base'

export const TOUR_NAME_LABELS = { failover: t`Failover`, 'lock-queue': t`Lock queue`, 'store-quorum': t`etcd outage` }

export const TOUR_ACTION_LABELS = {
  failover: t`See a failover`,
  'lock-queue': t`See a lock queue`,
  'store-quorum': t`See an etcd outage`,
}

export const TOUR_QUESTIONS = {
  failover: t`Does a failover lose writes?`,
  'lock-queue': t`Why do writes hang when no member is down?`,
  'store-quorum': t`What does Patroni do without its etcd?`,
}
