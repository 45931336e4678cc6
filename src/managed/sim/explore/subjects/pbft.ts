/**
 * Adapts PBFT to the model checker. The order of member ids determines the primary, and frames contain ids and
 * signatures, so symmetry reduction would be unsound.
 *
 * `expiry` says after which epoch a message can be dropped (null: never). `claims` extracts the statements that a
 * member must never contradict. `lostKinds` are never delivered.
 */
import { toHex } from '#core/base'
import { decodeFrame, encodeBody, encodeStatementFrame, pbftProtocol, type PbftMachine } from '#managed/core/pbft'
import { SimulatedKeys } from '../../signer'
import type { InboundMessage, Subject } from '../types'

/** The messages that a replica ignores once it is in a later view. */
const VIEW_BOUND = ['pre-prepare', 'prepare', 'commit', 'view-change', 'new-view']
const STATEMENTS = ['pre-prepare', 'prepare', 'commit']
const KEYS_SEED = 1
/** Enough to distinguish the few digests of a search. */
const DIGEST_DIGITS = 8

export function pbftSubject(): Subject<PbftMachine> {
  const keys = new SimulatedKeys(KEYS_SEED)
  return {
    protocol: (nodeId) => pbftProtocol({ signer: keys.signerOf(nodeId), isWatched: false }),
    fingerprint: (machine) => machine.fingerprint,
    isSymmetric: false,
    electionTicks: 2,
    // Status messages only trigger retransmission, and the model can redeliver any message anyway.
    lostKinds: ['status'],
    campaignMessages,
    isQuietUntilTimeout: false,
    trustsLeader: () => false,
    // Views count from 0.
    epochOf: (view) => view + 1,
    expiry: (kind, bytes) => {
      if (!VIEW_BOUND.includes(kind)) return null
      const message = decodeFrame(bytes)?.message
      return message !== undefined && 'view' in message
        ? { epoch: message.view + 1, isForCandidates: false, getsReply: false }
        : null
    },
    claims: (kind, _to, bytes) => {
      if (!STATEMENTS.includes(kind)) return []
      const message = decodeFrame(bytes)?.message
      if (message === undefined || !('digest' in message && 'view' in message)) return []
      const { view, sequence, digest } = message
      return [
        {
          about: `the ${kind} of view ${view}, sequence number ${sequence}`,
          value: toHex(digest).slice(0, DIGEST_DIGITS),
          epoch: view + 1,
        },
      ]
    },
    leaderIsComplete: false,
    logsMatch: false,
  }
}

/**
 * A frame from every peer: a replica that receives nothing suspects its own connection instead of the primary. The
 * frames are unsigned, so they have no other effect.
 */
function campaignMessages(ids: readonly string[], nodeId: string): InboundMessage[] {
  return ids.flatMap((from, sender) =>
    from === nodeId
      ? []
      : [
          {
            from,
            bytes: encodeStatementFrame(encodeBody(sender, { kind: 'fetch', from: 0 }), new Uint8Array(0), null),
          },
        ],
  )
}
