import { t } from '#core/base'

export const OVERVIEW_FIGURE_LABELS = { writes: t`Client writes`, latency: t`Write latency`, lag: t`Replication lag` }

export const COMPARISON_UNIT_LABELS = { seconds: t`Seconds`, bytes: t`Bytes`, entries: t`Entries` }

export const OVERVIEW_COMPARE_LABELS = { chart: t`Chart`, table: t`Table` }

export const OVERVIEW_KIND_LABELS = { noLeader: t.context('overview')`no leader`, waits: t`writes blocked` }

export const overviewPresentLabels = (value: string) => ({
  writes: t`${value} across all members, including reads, monitoring and replication`,
  lag: t`${value} at the replica that is furthest behind`,
})

export const OVERVIEW_HINTS = {
  writes: t`Sort by the highest rate of client writes in the time bar’s range`,
  latency: t`Sort by the highest write latency in the time bar’s range`,
  lag: t`Sort by the highest lag of any replica in the time bar’s range. Lag in bytes or entries is listed apart.`,
}

export const OVERVIEW_BY_LABELS = {
  need: t`By severity`,
  group: t`By group`,
  site: t`By site`,
  name: t`By name`,
  writes: t`By peak of writes`,
  latency: t`By peak of latency`,
  lag: t`By peak of lag`,
}

export const OVERVIEW_MISSED_LABELS = {
  closed: t`While Quorate was closed`,
  'out-of-sight': t`While Quorate was not watching`,
  unattached: t`Before Quorate was attached`,
}
