/** A cluster's status from its view alone, and the wait for the first polls. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import type { Status } from '#contract/ranking'
import { withStaleness } from '#core/observe'
import type { Live } from './live'
import type { Registry } from './registry'

/** For this long after its start, a console waits for the first polls before it reports. */
const FIRST_POLL_TIMEOUT_MS = 8_000
const RECHECK_MS = 25

export interface StatusSources {
  readonly registry: Registry
  readonly live: Live
  readonly nowMs: () => number
  readonly startedAtMs: number
}

/** A cluster whose directory is unreadable is paused too, but has no members, and nobody stopped it. */
const isStoppedOnPurpose = ({ paused }: ClusterInfo, { moment }: ClusterView): boolean =>
  paused && moment.expected.length > 0

const isPolled = ({ moment: { expected, observations }, derivation }: ClusterView): boolean =>
  expected.length > 0 &&
  derivation.state !== 'starting' &&
  !derivation.entryPoints?.some(({ result }) => result === 'unchecked') &&
  expected.every(({ id }) => observations.some(({ nodeId }) => nodeId === id))

/** Observations carry the state of the cluster's dependency, which is unknown until that has been polled too. */
const hasCurrentDependency = ({ moment }: ClusterView, live: Live): boolean =>
  moment.observations.every(({ dependency }) => {
    if (dependency === undefined) return true
    const { writes, margin } = live.view(dependency.clusterId).derivation
    return dependency.writes === writes && dependency.canLose === margin.canLose
  })

export async function waitForFirstPolls({ registry, live, nowMs, startedAtMs }: StatusSources): Promise<void> {
  const isReady = ({ id, paused }: ClusterInfo): boolean => {
    const view = live.recentView(id)
    return paused || (isPolled(view) && hasCurrentDependency(view, live))
  }
  while (Math.abs(nowMs() - startedAtMs) < FIRST_POLL_TIMEOUT_MS && !registry.list().every(isReady))
    await sleep(RECHECK_MS)
}

export function derivedStatus(cluster: ClusterInfo, view: ClusterView, atMs: number): Status {
  if (isStoppedOnPurpose(cluster, view)) {
    const sentence = { key: 'state.stopped', parameters: { voters: view.derivation.margin.voters } }
    return { state: 'stopped', need: 'well', writes: 'refused', sentence }
  }
  const status = withStaleness(view.derivation, atMs, view.thresholds)
  return status.state === 'behind' && status.need === 'well' ? { ...status, need: 'watch' } : status
}
