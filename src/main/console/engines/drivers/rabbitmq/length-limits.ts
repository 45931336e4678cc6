/** The length limits at which a queue rejects publishes. Pure. */
import type { Queue, QueueStatistics } from './responses'
import type { Gauges } from './gauges'

/** Returns null if the queue drops old messages instead, or has no limit. */
function rejectionLimits(
  queue: Queue,
  policy: Queue['effective_policy_definition'] = {},
): { readonly messages: number; readonly bytes: number } | null {
  const {
    type,
    arguments: { 'x-overflow': overflow, 'x-max-length': messages = Infinity, 'x-max-length-bytes': bytes = Infinity },
  } = queue
  // For a quorum queue the policy takes precedence over the arguments, and reject-publish-dlx is not supported.
  const rejects =
    type === 'quorum'
      ? (policy.overflow ?? overflow) === 'reject-publish'
      : type === 'classic' && (overflow ?? policy.overflow)?.startsWith('reject-publish') === true
  return rejects
    ? {
        messages: Math.min(messages, policy['max-length'] ?? Infinity),
        bytes: Math.min(bytes, policy['max-length-bytes'] ?? Infinity),
      }
    : null
}

/**
 * The queue list never includes a queue's length. In older versions it also lacks the policy definition and the members
 * of a stream.
 */
export const needsStatistics = (queue: Queue): boolean =>
  queue.type === 'stream'
    ? queue.members.length === 1
    : rejectionLimits(queue, queue.effective_policy_definition) !== null ||
      (Boolean(queue.policy) && queue.effective_policy_definition === undefined)

export function isAtLengthLimit(queue: Queue, statistics: QueueStatistics | undefined, { ready }: Gauges): boolean {
  const limits = rejectionLimits(queue, queue.effective_policy_definition ?? statistics?.effective_policy_definition)
  const messages = Number(ready ?? statistics?.messages_ready)
  if (limits === null) return false
  const bytes = messages > 0 ? (statistics?.message_bytes_ready ?? 0) : 0
  // A quorum queue accepts the message that exceeds its limit. A classic queue rejects it; that message is assumed to
  // have the average size.
  return queue.type === 'quorum'
    ? messages > limits.messages || bytes > limits.bytes
    : messages >= limits.messages || bytes + bytes / messages > limits.bytes
}
