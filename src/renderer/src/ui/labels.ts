import { t } from '#core/base'

export const UNKNOWN_REASONS = {
  unreachable: t`Unknown: the member is not responding.`,
  'not-reported': t`Unknown: the member does not report it.`,
  'not-supported': t`Unknown: this engine or version does not have this metric.`,
  'not-measured': t`Unknown: not measured yet.`,
  refused: t`Unknown: the member refused the request.`,
}

export const STATE_LABELS = {
  quorate: t.context('ui')`Quorate`,
  'at-risk': t`At risk`,
  'no-quorum': t`No quorum`,
  starting: t`Starting`,
  stopping: t`Stopping`,
  stopped: t`Stopped`,
  unknown: t`Unknown`,
  behind: t`Console lagging`,
}

export type StateName = keyof typeof STATE_LABELS
