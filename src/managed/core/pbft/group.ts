/**
 * A PBFT replica set: numbering, quorum sizes, digests, and verification of signatures and certificates. Every
 * signature is bound to the group's id.
 *
 * A _statement_ is a pre-prepare, prepare, commit or checkpoint. A _proposal_ is a pre-prepare without its batch. The
 * `is…` methods return true if the signatures are valid and sufficient.
 */
import { assert, ByteWriter, utf8Encode } from '#core/base'
import type { Signer } from '../machine'
import { ByzantineQuorum } from '#core/quorum'
import { encodeBody, encodeStatement, REPLICAS_MAX } from './codec'
import type {
  CheckpointCertificate,
  CommitCertificate,
  PreparedCertificate,
  Proposal,
  SignatureOf,
  SignedMessage,
  Statement,
  StatementKind,
} from './types'

const DOMAIN = utf8Encode('quorate pbft 1')
/** Domain separation tags, so that a batch's digest can never pass for a state's. */
const DIGEST_OF = { batch: 1, item: 2, checkpoint: 3 } as const
/** Signing buffers up to this size are reused. Votes and most status messages fit. */
const REUSED_BYTES_MAX = 128

export class Group {
  /** Sorted by id. The primary of view v is replica v mod n. */
  readonly replicas: readonly string[]
  readonly quorum: ByzantineQuorum
  /** This node's replica number. */
  readonly me: number
  readonly #signer: Signer
  readonly #context: Uint8Array
  readonly #positions: ReadonlyMap<string, number>
  /** Reusable buffers that start with the signing context, by payload length. */
  readonly #buffers = new Map<number, Uint8Array>()

  constructor(groupId: string, nodeId: string, voters: readonly string[], signer: Signer) {
    this.quorum = new ByzantineQuorum(voters)
    this.replicas = this.quorum.voters
    assert(this.replicas.length <= REPLICAS_MAX, `a group has at most ${REPLICAS_MAX} replicas`)
    this.#positions = new Map(this.replicas.map((id, i) => [id, i]))
    const me = this.#positions.get(nodeId)
    assert(me !== undefined, 'a node is one of the voters')
    this.me = me
    this.#signer = signer
    this.#context = new ByteWriter().raw(DOMAIN).text(groupId).bytes
  }

  /** The replica number of `id`; null for a non-member. */
  positionOf(id: string): number | null {
    return this.#positions.get(id) ?? null
  }

  idOf(replica: number): string {
    return this.replicas[replica] ?? `replica ${replica}`
  }

  primaryOf(view: number): number {
    return view % this.replicas.length
  }

  sign(signed: Uint8Array): Uint8Array {
    return this.#signer.sign(this.#inContext(signed))
  }

  verify(replica: number, signed: Uint8Array, signature: Uint8Array): boolean {
    const id = this.replicas[replica]
    return id !== undefined && this.#signer.verify(id, this.#inContext(signed), signature)
  }

  isSigned(frame: SignedMessage): boolean {
    return this.verify(frame.sender, frame.signed, frame.signature)
  }

  isStatement(replica: number, statement: Statement, signature: Uint8Array): boolean {
    return this.verify(replica, encodeStatement(replica, statement), signature)
  }

  isProposal(proposal: Proposal): boolean {
    return this.isStatement(this.primaryOf(proposal.view), { ...proposal, kind: 'pre-prepare' }, proposal.signature)
  }

  isPrepared(certificate: PreparedCertificate): boolean {
    const { view, sequence, digest, prepares } = certificate
    const primary = this.primaryOf(view)
    if (prepares.some(({ replica }) => replica === primary)) return false
    return (
      this.isProposal({ view, sequence, digest, signature: certificate.proposal }) &&
      this.#areSigned('prepare', certificate, prepares, this.quorum.size - 1)
    )
  }

  isCommitted(certificate: CommitCertificate): boolean {
    return this.#areSigned('commit', certificate, certificate.commits, this.quorum.size)
  }

  /** Verifies a checkpoint certificate of at least `size` signers: a quorum if stable, f + 1 to trust a state. */
  isCheckpoint(certificate: CheckpointCertificate, size: number): boolean {
    return this.#areSigned('checkpoint', { ...certificate, view: 0 }, certificate.signatures, size)
  }

  /** True if all are valid suspicions of `view` from distinct replicas. */
  areSuspicions(view: number, suspicions: readonly SignatureOf[]): boolean {
    return suspicions.every(
      ({ replica, signature }, i) =>
        suspicions.findIndex((each) => each.replica === replica) === i &&
        this.verify(replica, encodeBody(replica, { kind: 'suspicion', view }), signature),
    )
  }

  #areSigned(
    kind: StatementKind,
    subject: Omit<Statement, 'kind'>,
    signatures: readonly SignatureOf[],
    size: number,
  ): boolean {
    if (new Set(signatures.map(({ replica }) => replica)).size < size) return false
    const { view, sequence, digest } = subject
    return signatures.every(({ replica, signature }) =>
      this.isStatement(replica, { kind, view, sequence, digest }, signature),
    )
  }

  /** Binds a batch to its sequence number; the view is bound by every signature over the digest. */
  batchDigest(sequence: number, batch: Uint8Array): Uint8Array {
    return this.#digest(DIGEST_OF.batch, sequence, [batch])
  }

  itemDigest(kind: number, data: Uint8Array): Uint8Array {
    return this.#digest(DIGEST_OF.item, kind, [data])
  }

  stateDigest(state: Uint8Array): Uint8Array {
    return this.#signer.digest(state)
  }

  /** A checkpoint covers the state, and the window of recently executed requests. */
  checkpointDigest(sequence: number, stateDigest: Uint8Array, window: Uint8Array): Uint8Array {
    return this.#digest(DIGEST_OF.checkpoint, sequence, [stateDigest, window])
  }

  #digest(tag: number, number: number, parts: readonly Uint8Array[]): Uint8Array {
    const writer = new ByteWriter().byte(tag).varint(number)
    for (const part of parts) writer.raw(part)
    return this.#signer.digest(writer.bytes)
  }

  /** Prefixes the signing context. The result is valid only until the next call. */
  #inContext(signed: Uint8Array): Uint8Array {
    let bytes = this.#buffers.get(signed.length)
    if (bytes === undefined) {
      bytes = new Uint8Array(this.#context.length + signed.length)
      bytes.set(this.#context)
      if (signed.length <= REUSED_BYTES_MAX) this.#buffers.set(signed.length, bytes)
    }
    bytes.set(signed, this.#context.length)
    return bytes
  }
}

export function isSame(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false
  return true
}
