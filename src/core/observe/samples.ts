import type { Measured, NodeObservation, Position } from '../observation'
import { isUnknown, knownOr, VITAL_NAMES } from '../observation'
import type { MetricName } from './metrics'
import { mainGroup } from './survey'
import { DEFAULT_THRESHOLDS } from './thresholds'
import type { ClusterDerivation, Sample } from './types'

/** Members list first the slots that keep most. */
const SLOTS_CHARTED_MAX = 16

/** Of a silent peer a member repeats what it knew last. That is no measurement: charts show a gap. */
const isSilent = ({ silentForMs }: { readonly silentForMs: Measured<number> }): boolean => knownOr(silentForMs, 0) > DEFAULT_THRESHOLDS.staleAfterMs

/**
 * The figures of one observation, for history. What is unknown gives no sample at all. Positions above 2^53 lose precision
 * in charts; the recorded observations keep them whole.
 */
export function samplesOf(observation: NodeObservation): Sample[] {
  const { nodeId, atMs } = observation
  const samples: Sample[] = []
  const put = (metric: MetricName, value: Measured<number | bigint> | undefined, peerId?: string): void => {
    if (value === undefined || isUnknown(value)) return
    const sample = { nodeId, metric, atMs, value: Number(value) }
    samples.push(peerId === undefined ? sample : { ...sample, peerId })
  }
  const position = (metric: MetricName, at: Measured<Position>): void => put(metric, isUnknown(at) ? at : at.value)
  put('up', observation.reachability === 'ok' ? 1 : 0)
  put('rtt-ms', observation.rttMs)
  put('storage-bytes', observation.storage.usedBytes)
  for (const name of VITAL_NAMES) put(name, observation.vitals?.[name])
  const group = mainGroup(observation)
  if (group !== null) {
    put('epoch', isUnknown(group.fence) ? group.fence : group.fence.value)
    position('last-index', group.log.last)
    position('committed-index', group.log.committed)
    position('applied-index', group.log.applied)
    put('updates-on-one-disk', group.store?.onlyHere.updates)
    put('open-conflicts', group.store?.conflicts.open)
    for (const { name, keptBytes } of group.slots?.slice(0, SLOTS_CHARTED_MAX) ?? []) put('slot-kept-bytes', keptBytes, name)
    for (const peer of group.peers) {
      put('silent-ms', peer.lag.silentForMs, peer.id)
      if (isSilent(peer.lag)) continue
      put('lag-entries', peer.lag.entries, peer.id)
      put('lag-bytes', peer.lag.bytes, peer.id)
      put('lag-seconds', peer.lag.seconds, peer.id)
    }
  }
  for (const link of observation.links) {
    if (link.connected !== false && !isSilent(link)) put('link-rtt-ms', link.rttMs, link.peerId)
    put('link-bytes-per-second', link.bytesPerSecond, link.peerId)
    const kinds = Object.values(link.messagesPerSecond)
    if (kinds.length > 0) put('link-messages-per-second', kinds.reduce((sum, rate) => sum + rate, 0), link.peerId)
  }
  return samples
}

/**
 * Lag that no member reports itself (etcd): computed from two members' words, so it has no place in one observation.
 * As with reported lag, `nodeId` is the leader and `peerId` the follower. Call it once per change of the moment.
 */
export function samplesOfLag(derivation: ClusterDerivation): Sample[] {
  // Charts know members, not groups: the lag in one of a member's groups says nothing of its others.
  const inOne = new Set(derivation.totals?.members.flatMap(({ nodeId, groups }) => (groups === 1 ? [nodeId] : [])))
  const lags = derivation.totals === undefined ? derivation.lag : derivation.groups.flatMap(({ lag }) => lag.filter(({ nodeId }) => inOne.has(nodeId)))
  return lags.flatMap((lag): Sample[] => {
    if (lag.basis !== 'self-report-difference') return []
    const about = { nodeId: lag.by, peerId: lag.nodeId, atMs: lag.atMs }
    const entries: Sample[] = isUnknown(lag.entries) ? [] : [{ ...about, metric: 'lag-entries', value: Number(lag.entries) }]
    const bytes: Sample[] = isUnknown(lag.bytes) ? [] : [{ ...about, metric: 'lag-bytes', value: Number(lag.bytes) }]
    const seconds: Sample[] = isUnknown(lag.seconds) ? [] : [{ ...about, metric: 'lag-seconds', value: lag.seconds }]
    return [...entries, ...bytes, ...seconds]
  })
}
