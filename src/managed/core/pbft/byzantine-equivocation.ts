/**
 * The Byzantine `equivocate` behaviour: sends conflicting, validly signed messages to different replicas.
 *
 * Each function returns the frames (encoded messages) to send. `status` is the heartbeat, `offer` and `entries` are
 * catch-up responses, and a `suspicion` calls for a view change.
 */
import type { Frame } from '../machine'
import { decodeBatch, EMPTY_BATCH, encodeBatch } from './batch'
import { decodeFrame } from './codec'
import { altered } from './byzantine-forgery'
import { signBody, signStatement, type ByzantineTools } from './byzantine-tools'
import type { PrePrepare, SignedMessage, Status, ViewChange } from './types'

/** Probabilities of the random choices. */
const OFTEN = 0.5
const SELDOM = 0.1
const SEND_COUNTS_MAX = 1024
/** Bound on how far a status overstates the sender's progress, in sequence numbers. */
const INFLATION_MAX = 1000

/** Splits the replicas into two halves by index. The parity of `salt` swaps the halves. */
const isInOtherHalf = (group: ByzantineTools['group'], to: string, salt: number): boolean =>
  ((group.positionOf(to) ?? 0) + salt) % 2 === 1

export function equivocate(tools: ByzantineTools, frame: Frame): Frame[] {
  const decoded = decodeFrame(frame.bytes)
  if (!decoded) return [frame]
  const { message } = decoded
  switch (message.kind) {
    case 'pre-prepare':
      return twoBatches(tools, frame, message)
    case 'checkpoint': {
      if (!isInOtherHalf(tools.group, frame.to, message.sequence)) return [frame]
      const digest = tools.group.stateDigest(message.digest)
      return [
        { ...frame, bytes: signStatement(tools, 'checkpoint', { view: 0, sequence: message.sequence, digest }, null) },
      ]
    }
    case 'view-change':
      return [{ ...frame, bytes: signBody(tools, omitCertificates(tools, message)) }]
    case 'offer':
    case 'entries':
      return isInOtherHalf(tools.group, frame.to, tools.random.integer(0, 2)) ? altered(tools, frame, message) : [frame]
    case 'status':
      return [
        { ...frame, bytes: signBody(tools, inflateProgress(tools, message)) },
        ...suspicion(tools, frame, message),
      ]
    default:
      return [frame]
  }
}

/**
 * Suspects every view immediately, to support any correct replica's suspicion. It spares views in which it is primary,
 * so that it can keep equivocating.
 */
const suspicion = (tools: ByzantineTools, frame: Frame, { view }: Status): Frame[] =>
  tools.group.primaryOf(view) === tools.group.me
    ? []
    : [{ ...frame, kind: 'suspicion', bytes: signBody(tools, { kind: 'suspicion', view }) }]

/** Sends each half a different batch, along with a matching commit, without waiting for prepares. */
function twoBatches(tools: ByzantineTools, frame: Frame, message: PrePrepare): Frame[] {
  const { group } = tools
  const { view, sequence } = message
  const batches = [message.batch, otherBatch(tools, message.batch)]
  // Alternate on retransmission, in case the receiver has forgotten the first version.
  const key = `${frame.to} ${view} ${sequence}`
  const sendCount = tools.sendCounts.get(key) ?? 0
  if (tools.sendCounts.size >= SEND_COUNTS_MAX) tools.sendCounts.clear()
  tools.sendCounts.set(key, sendCount + 1)
  if (isInOtherHalf(group, frame.to, sequence + sendCount)) batches.reverse()
  // Occasionally one replica gets both versions, which proves the equivocation.
  return batches.slice(0, tools.random.next() < SELDOM ? 2 : 1).flatMap((batch) => {
    const subject = { view, sequence, digest: group.batchDigest(sequence, batch) }
    return [
      { ...frame, bytes: signStatement(tools, 'pre-prepare', subject, batch) },
      { to: frame.to, kind: 'commit', bytes: signStatement(tools, 'commit', subject, null) },
    ]
  })
}

/** Drops the last request and reverses the rest, so that no client signature has to be forged. */
function otherBatch(tools: ByzantineTools, batch: Uint8Array): Uint8Array {
  const items = decodeBatch(tools.group, batch) ?? []
  return items.length < 2 ? EMPTY_BATCH : encodeBatch(items.slice(0, -1).reverse())
}

/** Echoes any pre-prepare or prepare with matching votes, sent only to its sender. */
export function doubleVotes(tools: ByzantineTools, from: string, { message }: SignedMessage): Frame[] {
  if (message.kind !== 'prepare' && message.kind !== 'pre-prepare') return []
  const { group } = tools
  const { view, sequence, digest } = message
  const proposal = message.kind === 'prepare' ? message.proposal : message.signature
  const votes: Frame[] = [
    { to: from, kind: 'commit', bytes: signStatement(tools, 'commit', { view, sequence, digest }, null) },
  ]
  if (group.primaryOf(view) !== group.me) {
    votes.push({
      to: from,
      kind: 'prepare',
      bytes: signStatement(tools, 'prepare', { view, sequence, digest }, proposal),
    })
  }
  return votes
}

/** Omits a random subset of the prepared certificates. */
function omitCertificates(tools: ByzantineTools, message: ViewChange): ViewChange {
  return { ...message, prepared: message.prepared.filter(() => tools.random.next() < OFTEN) }
}

function inflateProgress(tools: ByzantineTools, message: Status): Status {
  if (tools.random.next() < OFTEN) return message
  return { ...message, executed: message.executed + tools.random.integer(0, INFLATION_MAX), slots: [] }
}
