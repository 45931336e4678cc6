import { t } from '#core/base'
import type { GroupKind } from '#core/observation'
import type { Labels } from '../../ui/i18n'

export const PAGE_VIEW_LABELS = { consensus: t.context('shell')`Consensus`, replication: t`Replication` }

export const GROUP_PLACE_LABELS: Partial<Record<GroupKind, Labels>> = {
  partition: { last: t`Log end offset`, committed: t`High watermark` },
  shard: { last: t`Sequence number`, committed: t`Global checkpoint` },
}

export const GROUP_TAB_LABELS = {
  data: t`Groups`,
  shard: t`Shards`,
  partition: t`Partitions`,
  queue: t.context('groups')`Queues`,
  stream: t`Streams`,
  consumer: t`Consumers`,
}

export const groupNounLabels = (count: number) => ({
  data: count === 1 ? t`group` : t.context('groups')`groups`,
  shard: count === 1 ? t`shard` : t.context('groups')`shards`,
  partition: count === 1 ? t`partition` : t.context('groups')`partitions`,
  queue: count === 1 ? t`queue` : t.context('groups')`queues`,
  stream: count === 1 ? t`stream` : t.context('groups')`streams`,
  consumer: count === 1 ? t`consumer` : t.context('groups')`consumers`,
})

export const GROUP_ORDER_LABELS = { worst: t`Worst first`, name: t`Name` }
