/**
 * Adapts Multi-Paxos to the model checker. Ballots order the members, so symmetry reduction would be unsound.
 *
 * `expiry` says after which epoch a message can be dropped (null: never). `claims` extracts the statements that a
 * member must never contradict. `lostKinds` are never delivered.
 */
import { toHex } from '#core/base'
import { decodeMessage, encodeMessage, paxosProtocol, roundOf, type PaxosMachine } from '#managed/core/paxos'
import type { InboundMessage, Subject } from '../types'

/** Acceptors' responses, which are ignored once their ballot is superseded. */
const RESPONSES = ['promise', 'accepted']

export function paxosSubject(): Subject<PaxosMachine> {
  return {
    protocol: () => paxosProtocol({ alpha: 8 }),
    fingerprint: (machine, rename) => machine.inspect.fingerprint(rename),
    isSymmetric: false,
    electionTicks: 2,
    // Heartbeats only decide who may campaign, and the search lets any member campaign at any time.
    lostKinds: ['heartbeat'],
    campaignMessages,
    isQuietUntilTimeout: false,
    trustsLeader: (machine) => machine.inspect.trustsLeader,
    epochOf: roundOf,
    expiry: (kind, bytes) => {
      if (!RESPONSES.includes(kind)) return null
      const message = decodeMessage(bytes)
      return message !== null && 'ballot' in message
        ? { epoch: roundOf(message.ballot), isForCandidates: false, getsReply: false }
        : null
    },
    claims: (kind, _to, bytes) => {
      const message = kind === 'accept' ? decodeMessage(bytes) : null
      if (message?.kind !== 'accept') return []
      return message.entries.map(({ slot, ballot, kind: what, data }) => ({
        about: `slot ${slot} in ballot ${ballot}`,
        value: `${what} ${toHex(data)}`,
        epoch: roundOf(ballot),
      }))
    },
    leaderIsComplete: true,
    logsMatch: false,
  }
}

/** Heartbeats in which every peer reports that it reaches this member and follows no leader, so that it campaigns. */
function campaignMessages(ids: readonly string[], nodeId: string): InboundMessage[] {
  const bytes = encodeMessage({
    kind: 'heartbeat',
    leads: 0,
    isQuorumConnected: true,
    trustsLeader: false,
    hearsYou: true,
    leader: 0,
    chosen: 0,
    last: 0,
  })
  return ids.filter((id) => id !== nodeId).map((from) => ({ from, bytes }))
}
