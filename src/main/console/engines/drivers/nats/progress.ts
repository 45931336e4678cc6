/** The facts of progress of one server's streams and consumers. Times are by the server's clock. */
import type { GroupFacts, ProgressFacts, ReplicaFacts, StepFacts } from '#core/observation'
import type { QueueSample } from '../../polling/consumer-watch'
import type { ReportedGroup } from './raft-groups'
import type { Consumer, Stream } from './responses'

/** Each replica removes messages in its own time, so they are compared only after this long without a removal. */
const SETTLED_MS = 10_000

/** A pull consumer is connected while it has a request open. */
function deliveryOf(consumer: Consumer, { state }: Stream, nowMs: number): StepFacts | undefined {
  const { config, delivered, num_pending: pending, num_ack_pending: unacknowledged } = consumer
  const isHeldBack = consumer.paused || config?.replay_policy === 'original' || config?.priority_policy !== undefined
  if (!config || isHeldBack || (consumer.num_waiting === 0 && !consumer.push_bound)) return undefined
  // Redeliveries do not advance this position.
  const step = { position: delivered.stream_seq, activity: unacknowledged, isBehind: true }
  // A stream that lost its data starts its sequence again, and the consumer skips the new messages.
  if (state.messages > 0n && delivered.stream_seq > state.last_seq)
    return { ...step, reason: { detail: `delivered.stream_seq ${delivered.stream_seq} > last_seq ${state.last_seq}` } }
  if (pending === 0) return undefined
  const detail = `num_pending ${pending}, num_ack_pending ${unacknowledged}`
  if (config.max_ack_pending <= 0 || unacknowledged < config.max_ack_pending) return { ...step, reason: { detail } }
  const stillForMs =
    (nowMs - Date.parse(delivered.last_active) || 0) + (consumer.num_redelivered > 0 ? config.ack_wait / 1e6 : 0)
  // The application has declared how long its work may take.
  if (stillForMs < config.ack_wait / 1e6) return undefined
  return { ...step, stillForMs, reason: { detail: `${detail} = max_ack_pending` } }
}

/** A client that works on a batch has no request open, but acknowledges it within `ack_wait`. */
export function queueOf({ groupId, consumer, stream }: ReportedGroup, nowMs: number): QueueSample[] {
  if (!consumer?.config || !stream || consumer.paused) return []
  const { config, delivered, num_pending: ready, num_ack_pending: unacknowledged } = consumer
  const idleMs = nowMs - Date.parse(delivered.last_active)
  const isWorking = unacknowledged > 0 && idleMs < config.ack_wait / 1e6
  const isGrowing = nowMs - Date.parse(stream.state.last_ts) < SETTLED_MS
  // A client that polls between two samples shows only in its deliveries.
  const hasConsumers = consumer.num_waiting > 0 || consumer.push_bound || isWorking || idleMs < SETTLED_MS
  const isAbandoned = unacknowledged > 0 && isGrowing && idleMs > 0
  return [{ id: groupId, hasConsumers, ready, ...(isAbandoned && { abandonedForMs: idleMs }) }]
}

function leaderFacts({ stream, consumer, raft, replicas }: ReportedGroup, nowMs: number): GroupFacts {
  const delivered = consumer && stream && deliveryOf(consumer, stream, nowMs)
  // A lost quorum has an alert of its own.
  const hasQuorum = 2 * replicas.filter(({ offline }) => offline).length <= replicas.length
  const count =
    raft && hasQuorum ? Number(raft.pindex - raft.committed) + raft.ipq_proposal_len + raft.ipq_apply_len : 0
  const reason = raft && { detail: `pindex ${raft.pindex}, committed ${raft.committed}, applied ${raft.applied}` }
  return {
    ...(delivered && { delivered }),
    ...(raft && { waiting: [], isPassable: hasQuorum && count === 0 }),
    // The log also holds elections and removals, so it stands for commits only while entries wait.
    ...(raft && reason && count > 0 && { commits: raft.applied, waiting: [{ on: 'commit', count, reason }] }),
    ...(stream && !consumer && replicas.length > 0 && { logEnd: stream.state.last_seq }),
  }
}

/** While a stream is copied from a snapshot, its messages advance and its log does not. */
function replicaFacts({ lastSequence, raft }: ReportedGroup): ReplicaFacts | undefined {
  if (raft === undefined) return lastSequence === undefined ? undefined : { applied: { position: lastSequence } }
  const applied = { position: raft.applied, activity: lastSequence ?? 0, isBehind: raft.ipq_apply_len > 0 }
  if (lastSequence === undefined) return applied.isBehind ? { applied } : undefined
  return applied.isBehind ? { applied } : { received: { position: lastSequence, activity: raft.pindex } }
}

interface Removals {
  readonly count: bigint
  readonly changedAtMs: number
}

function removalsOf({ state, config }: Stream, before: Removals | undefined, nowMs: number): Removals {
  const count = state.last_seq - state.messages
  if (before !== undefined) return before.count === count ? before : { count, changedAtMs: nowMs }
  const expires = config?.retention !== 'limits' || config.max_age > 0 || config.allow_msg_ttl
  return { count, changedAtMs: expires || nowMs - Date.parse(state.last_ts) < SETTLED_MS ? nowMs : -Infinity }
}

/** Replicas of a busy stream are never seen at the same message, but lack equally many of those before it. */
function contentsOf({ state, cluster }: Stream, { count, changedAtMs }: Removals, nowMs: number): GroupFacts {
  if (nowMs - changedAtMs < SETTLED_MS) return {}
  const lastAtMs = Date.parse(state.last_ts)
  return {
    contents:
      nowMs - lastAtMs < SETTLED_MS
        ? { position: `around ${Math.floor(lastAtMs / SETTLED_MS)}`, counters: `removed=${count}` }
        : { position: `${cluster?.raft_group} ${state.last_seq}`, counters: `messages=${state.messages}` },
  }
}

export class StreamProgress {
  #removals = new Map<string, Removals>()

  factsOf(all: readonly ReportedGroup[], self: string, nowMs: number): ProgressFacts {
    const [groups, removals] = [new Map<string, GroupFacts>(), new Map<string, Removals>()]
    let publishedAtMs = 0
    for (const group of all) {
      const { groupId, kind, leader, stream, replicas } = group
      if (kind === 'stream' && stream && !group.isReadOnly && stream.sources.length === 0)
        publishedAtMs = Math.max(publishedAtMs, Date.parse(stream.state.last_ts) || 0)
      if (leader === '' || group.writeError !== undefined || group.fullStore !== undefined) continue
      const replica = leader === self ? undefined : replicaFacts(group)
      const facts = leader === self && kind !== 'meta' ? leaderFacts(group, nowMs) : replica && { replicas: [replica] }
      if (kind === 'stream' && stream && replicas.length > 0) {
        const removed = removalsOf(stream, this.#removals.get(groupId), nowMs)
        removals.set(groupId, removed)
        groups.set(groupId, { ...facts, ...contentsOf(stream, removed, nowMs) })
      } else if (facts && ('replicas' in facts || 'delivered' in facts || 'commits' in facts))
        groups.set(groupId, facts)
    }
    this.#removals = removals
    return { groups, commits: publishedAtMs, ...(publishedAtMs > 0 && { committedAgoMs: nowMs - publishedAtMs }) }
  }
}
