import { t, type Translations } from '#core/base'
import type { ShardCondition } from '#core/observe/shards/types'

export const groupStateLabels = ({
  name,
  answering,
  voters,
  count,
}: {
  name: string
  answering: string | number
  voters: string | number
  count: number
}) =>
  ({
    going: t`leader ${name}`,
    lost: count === 1 ? t`${answering} of ${voters} is responding` : t`${answering} of ${voters} are responding`,
    leaderless: t`no leader`,
    starting: t`starting`,
    stopped: t`stopped`,
    unknown: t`unknown`,
    empty: t`new`,
  }) satisfies Record<ShardCondition, Translations>

export const moveStateLabels = (share: string) => ({
  done: t`moved`,
  moving: t`${share}`,
  waiting: t.context('shards')`pending`,
  stuck: t.context('shards')`blocked`,
  'taken-back': t`rolled back`,
})

export const moveTitles = (group: string | number) => ({
  create: t`Membership change`,
  add: t`Group ${group} joins`,
  remove: t`Group ${group} leaves`,
  move: t`Slot migration`,
  balance: t`Rebalance`,
  undo: t`Rollback`,
})

export const SHARD_TABLE_LABELS = { add: t`Add a group…`, balance: t`Rebalance…` }

export const PLAN_TITLES = {
  add: t`Plan: add a group`,
  balance: t`Plan: rebalance`,
  continue: t`Plan: resume`,
  undo: t`Plan: roll back`,
}
