import { t, type Translations } from '#core/base'
import type { ReplicationRoute } from '#core/observation'
import type { MatrixColumn } from '#core/observe/types'

export const CONSENSUS_KIND_LABELS = {
  leading: t`leader`,
  following: t`follower`,
  candidate: t`candidate`,
  learning: t`learner`,
  stopped: t`stopped`,
  unreachable: t`unreachable`,
  unknown: t`unknown`,
}

export const consensusMarkLabels = ({ name, epoch }: { name: string; epoch: string }) => ({
  'election-started': t`${name} started an election in ${epoch}`,
  'leader-elected': t`${name} became leader in ${epoch}`,
  'leader-lost': t`${name} lost leadership in ${epoch}`,
})

export const ROUTE_FIRST_LABELS = { line: t`Head`, star: t.context('route')`Primary` } satisfies Record<
  ReplicationRoute,
  Translations
>

export const MATRIX_COLUMN_LABELS = {
  leader: t`Leader`,
  fence: t`Epoch`,
  members: t`Members`,
  last: t.context('consensus')`Last`,
  committed: t`Committed`,
  applied: t`Applied`,
  age: t`Last seen`,
} satisfies Record<MatrixColumn, Translations>

export const CONSENSUS_POSITION_LABELS = {
  firstAvailable: t`first retained`,
  applied: t`applied`,
  committed: t`committed`,
  persisted: t`persisted`,
  last: t`last`,
}

export const POSITION_UNIT_LABELS = { entries: t`entries`, bytes: t`bytes` }
