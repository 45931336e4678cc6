/**
 * Context and signing helpers shared by the Byzantine behaviours. They sign only with the faulty replica's own key.
 *
 * A _statement_ is a pre-prepare, prepare, commit or checkpoint. A _proposal_ is a pre-prepare without its batch.
 */
import type { Random } from '#core/base'
import { encodeBody, encodeStatement, encodeStatementFrame, type Unsigned } from './codec'
import type { Group } from './group'
import type { Proposal, Statement, StatementKind } from './types'

export interface ByzantineTools {
  readonly group: Group
  readonly random: Random
  /** Whether the `forge` behaviour also fabricates client commands. */
  readonly inventsCommands: boolean
  /** How often a pre-prepare was sent, by receiver, view and sequence number. */
  readonly sendCounts: Map<string, number>
}

/**
 * Returns a statement's frame. `tail` follows the signature: a pre-prepare's batch, or the primary's signature in a
 * prepare.
 */
export function signStatement(
  tools: ByzantineTools,
  kind: StatementKind,
  subject: Omit<Statement, 'kind'>,
  tail: Uint8Array | null,
): Uint8Array {
  const signed = encodeStatement(tools.group.me, {
    kind,
    view: subject.view,
    sequence: subject.sequence,
    digest: subject.digest,
  })
  return encodeStatementFrame(signed, tools.group.sign(signed), tail)
}

/** Returns the frame of any message other than a statement. */
export function signBody(tools: ByzantineTools, message: Unsigned): Uint8Array {
  const signed = encodeBody(tools.group.me, message)
  return encodeStatementFrame(signed, tools.group.sign(signed), null)
}

export function signProposal(tools: ByzantineTools, { view, sequence, digest }: Omit<Proposal, 'signature'>): Proposal {
  const signed = encodeStatement(tools.group.me, { kind: 'pre-prepare', view, sequence, digest })
  return { view, sequence, digest, signature: tools.group.sign(signed) }
}

/** A copy with one bit changed. */
export function flipBit(bytes: Uint8Array, random: Random): Uint8Array {
  const copy = bytes.slice()
  const at = random.integer(0, Math.max(1, copy.length))
  if (at < copy.length) copy[at] = (copy[at] as number) ^ (1 << random.integer(0, 8))
  return copy
}
