/** Labels in the terms of a group with in-sync replicas, where it has its own. */
import { t } from '#core/base'
import type { GroupOverview } from '#core/observe'
import { findLabel, labelIn, type Labels } from '../../ui/i18n'

const CHIPS = {
  all: t`All`,
  stopped: t`No quorum`,
  edge: t`At risk`,
  reduced: t`Degraded`,
  lagging: t`Lagging`,
  unknown: t`Unknown`,
}
const MARKS = {
  leads: t`leader`,
  claims: t`claims leadership`,
  follows: t`follower`,
  apart: t`not following`,
  silent: t`not reported`,
}
const OWN_CHIPS: Readonly<Record<string, Labels>> = {
  partition: { stopped: t`No writes`, edge: t`At minimum ISR`, reduced: t`Under-replicated` },
  shard: { stopped: t`No writes`, edge: t`No spare`, reduced: t`Under-replicated` },
}
const OWN_MARKS: Readonly<Record<string, Labels>> = {
  partition: { follows: t`in sync`, apart: t`out of sync` },
  shard: {
    leads: t.context('groups')`primary`,
    claims: t`claims to be primary`,
    follows: t`in sync`,
    apart: t`out of sync`,
  },
}

export const chipText = (chip: keyof typeof CHIPS, group: GroupOverview | undefined): string =>
  findLabel(group?.isr && OWN_CHIPS[group.kind], chip) ?? labelIn(CHIPS, chip)

export const markText = (mark: keyof typeof MARKS, group: GroupOverview | undefined): string =>
  findLabel(group?.isr && OWN_MARKS[group.kind], mark) ?? labelIn(MARKS, mark)
