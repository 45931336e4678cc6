import { t, type Translations } from '#core/base'
import type { ReplicationRoute, SyncState } from '#core/observation'

export const LIMIT_LABELS = { members: t.context('route')`Data members`, 'configuration-group': t`Configuration group` }

export const REPLICATION_STANDING_LABELS = {
  leads: t`current leader; its earlier lag is shown below`,
  level: t`in sync with the leader`,
  behind: t`lagging, steady`,
}

export const REPLICATION_UNIT_LABELS = { entries: t`Entries`, bytes: t`Bytes`, seconds: t`Seconds` }

export const REPLICATION_STAGE_LABELS = {
  sent: t`by sent position`,
  written: t`by written position`,
  flushed: t`by flushed position`,
  applied: t`by applied position`,
}

export const REPLICATION_BASIS_LABELS = {
  'leader-progress': t`tracked by the leader`,
  'self-report-difference': t`difference between two members`,
  'server-computed': t`computed by the engine`,
}

export const ROUTE_HEADINGS = { line: t`The chain`, star: t`Primary and backups` } satisfies Record<
  ReplicationRoute,
  Translations
>

export const ROUTE_NOTES = {
  line: t`A write enters at the head, and is committed at the tail.`,
  star: t`A write is committed once all members store it.`,
} satisfies Record<ReplicationRoute, Translations>

export const slotKindLabels = (database: string) => ({
  physical: t`physical`,
  logical: t`logical, database ${database}`,
})

export const SLOT_STATE_LABELS = { lost: t`required WAL is lost`, 'at-risk': t`about to lose required WAL` }

export const standbyCourseLabels = ({ rate, eta }: { rate: string; eta: string }) => ({
  steady: t`steady`,
  falling: t`growing by ${rate}/s`,
  gaining: t`in sync in ${eta}`,
})

export const STANDBY_SYNC_LABELS = {
  sync: t`synchronous`,
  quorum: t`quorum synchronous`,
  potential: t`potential synchronous`,
  async: t`asynchronous`,
} satisfies Record<SyncState, Translations>

export const standbyNotes = (fence: string) => ({
  silent: t`not responding`,
  'left-behind': t`still on ${fence}`,
  detached: t`not replicating from the primary`,
  rival: t`also accepts writes`,
})

export const STANDBY_STAGE_LABELS = {
  sent: t.context('standbys')`Sent`,
  written: t.context('standbys')`Written`,
  flushed: t`Flushed`,
  applied: t`Replayed`,
}
