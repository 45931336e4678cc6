/** Labels of a cluster's fields, which the window and the command line share. */
import { t, type Translations } from '#core/base'
import type { TopologyNode } from '#core/observe'
import { faultKeyOf } from './roster'

export const ROLE_LABELS = {
  byzantine: t`Proven Byzantine`,
  leader: t`Leader`,
  follower: t`Follower`,
  candidate: t.context('drawing')`Candidate`,
  learner: t`Learner`,
  observer: t`Observer`,
  witness: t`Witness`,
  watcher: t`Sentinel`,
  primary: t.context('drawing')`Primary`,
  standby: t.context('drawing')`Standby`,
  replica: t`Replica`,
  deposed: t`Deposed`,
  stopped: t`Stopped`,
  killed: t`Killed`,
  down: t.context('drawing')`Down`,
  damaged: t`Damaged`,
  refilling: t`Rebuilding`,
  paused: t`Paused`,
  unknown: t`Unknown`,
  head: t`Head`,
  middle: t`Middle`,
  tail: t`Tail`,
  backup: t`Backup`,
  alone: t`Sole member`,
  joining: t`Joining`,
  'left-out': t.context('drawing')`Excluded`,
}

export const epochLabels = (value: string | number) => ({
  'raft-term': t`Term ${value}`,
  ballot: t`Ballot ${value}`,
  view: t`View ${value}`,
  configuration: t`Configuration ${value}`,
  'pg-timeline': t`Timeline ${value}`,
  'redis-epoch': t`Epoch ${value}`,
  'zab-epoch': t`Epoch ${value}`,
  'leader-epoch': t`Leader epoch ${value}`,
  'primary-term': t`Primary term ${value}`,
  writer: t`Last writer ${value}`,
})

export const ROLE_PLURALS = {
  follower: t`Followers`,
  standby: t`Standbys`,
  replica: t`Replicas`,
  watcher: t.context('state')`Watchers`,
}

/** By the key that a roster carries, also between servers. */
const MEMBER_STATES: Readonly<Record<string, Translations>> = {
  'state.members.up': t`up`,
  'state.members.degraded': t`degraded`,
  'state.members.down': t`down`,
  'state.members.unknown': t.context('state')`not observed`,
  'state.members.outOfReach': t`not reachable from here`,
  'state.members.stopped': t`stopped`,
  'state.members.joining': t.context('state')`joining`,
  'drawing.faults.lag': t`Lagging`,
  'drawing.faults.diverged': t`Diverged`,
  'drawing.faults.replay-stopped': t`Not applying`,
  'drawing.faults.syncing': t`Syncing`,
  'drawing.faults.disconnected': t`Disconnected`,
  'drawing.faults.unhealthy': t`Unhealthy`,
  'drawing.faults.stalled-unhealthy': t`Not storing`,
  'drawing.faults.stalled-syncing': t`Sync restarts`,
}

export const memberStateLabelOf = (key: string): Translations => MEMBER_STATES[key] ?? t`degraded`

export const faultLabelOf = (fault: NonNullable<TopologyNode['fault']>): Translations =>
  memberStateLabelOf(faultKeyOf(fault))
