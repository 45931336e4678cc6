import { t } from '#core/base'

export const SESSION_ROOT_LABELS = { root: t`Root blocker`, likely: t`Likely blocker` }

export const SESSION_VERB_LABELS = { terminate: t`Terminate…`, cancel: t`Cancel query…` }

export const SESSION_KIND_LABELS = {
  maintenance: t`Maintenance`,
  replay: t`Replay`,
  replication: t`Replication`,
  prepared: t`Prepared transaction`,
  internal: t`Internal`,
}

export const SESSION_STATE_LABELS = {
  active: t`Running`,
  waiting: t`Waiting`,
  'idle-in-transaction': t`Idle in transaction`,
  idle: t`Idle`,
}

export const SESSION_FIELD_LABELS = {
  client: t`Client`,
  database: t`Database`,
  transaction: t`Transaction age`,
  holds: t`Holds`,
  waitsFor: t`Waiting for`,
  blockedBy: t`Blocked by`,
  likelyBlockedBy: t`Likely blocked by`,
  statement: t`Statement`,
  lastStatement: t`Last statement`,
}

export const SESSION_BY_LABELS = { clients: t`By application`, sessions: t`By session` }
