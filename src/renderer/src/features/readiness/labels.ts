import { t } from '#core/base'

export const READINESS_AREA_LABELS = {
  durability: t`Durability`,
  logins: t.context('readiness')`Logins`,
  failover: t`Failover`,
  drift: t`Parameter drift`,
  restart: t`Restart`,
  versions: t`Versions`,
  placement: t`Placement`,
  backups: t`Backups`,
  capacity: t`Capacity`,
  certificate: t`Certificates`,
  'catches-up': t`Replication`,
  'election-timeout': t`Election timeout`,
  leader: t`Leader`,
  spread: t`Shards`,
}

export const READINESS_VERDICT_LABELS = {
  works: t`Works`,
  unsafe: t`Unsafe`,
  excluded: t.context('readiness')`Excluded`,
  blocked: t`Blocked`,
  unknown: t`Not checked`,
}

export const READINESS_FIX_LABELS = {
  certificate: t`Renew the certificate, and reload it on the member.`,
  'catches-up': t`Check the replica’s disk and network, or lower the write rate.`,
}
