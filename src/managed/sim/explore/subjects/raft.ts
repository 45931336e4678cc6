/**
 * Adapts Raft to the model checker.
 *
 * `expiry` says after which epoch a message can be dropped (null: never). `claims` extracts the statements that a
 * member must never contradict. `lostKinds` are never delivered.
 */
import { decodeMessage, encodeMessage, raftProtocol, type RaftMachine } from '#managed/core/raft'
import type { Subject } from '../types'

/** A response counts only in its own term, and terms never decrease. */
const RESPONSES = ['vote-response', 'append-response', 'heartbeat-response']

/** In a later term, the only effect of these requests is a rejection that carries that term. */
const REQUESTS = ['vote-request', 'append-request', 'heartbeat-request']

/**
 * With `asksFirst`, pre-votes are exchanged as real messages. Otherwise every pre-vote is granted immediately, which
 * allows more behaviours with far fewer states.
 */
export function raftSubject(options: { readonly asksFirst?: boolean } = {}): Subject<RaftMachine> {
  return {
    protocol: () => raftProtocol(),
    fingerprint: (machine, rename, ahead) => machine.inspect.fingerprint(rename, ahead),
    isSymmetric: true,
    electionTicks: 3,
    lostKinds: [],
    ...(options.asksFirst === true ? {} : { preVoteReply: grantPreVote }),
    isQuietUntilTimeout: true,
    trustsLeader: (machine) => machine.inspect.trustsLeader,
    epochOf: (term) => term,
    expiry: (kind, bytes) => {
      const getsReply = REQUESTS.includes(kind)
      const message = getsReply || RESPONSES.includes(kind) ? decodeMessage(bytes) : null
      return message && { epoch: message.term, isForCandidates: kind === 'vote-response', getsReply }
    },
    claims: (kind, to, bytes) => {
      const message = kind === 'vote-response' ? decodeMessage(bytes) : null
      return message?.kind === 'vote-response' && message.granted
        ? [{ about: `the vote of term ${message.term}`, value: to, epoch: message.term }]
        : []
    },
    leaderIsComplete: true,
    logsMatch: true,
  }
}

function grantPreVote(kind: string, bytes: Uint8Array): Uint8Array | null {
  const term = decodeMessage(bytes)?.term
  return kind !== 'pre-vote-request' || term === undefined
    ? null
    : encodeMessage({ kind: 'pre-vote-response', term, granted: true })
}
