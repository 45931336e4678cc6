/**
 * The Byzantine `forge` behaviour: impersonates other replicas and tampers with signed content. Signature and digest
 * checks must reject all of it.
 *
 * A _statement_ is a pre-prepare, prepare, commit or checkpoint. A _proposal_ is a pre-prepare without its batch. The
 * _request window_ (`window`) holds the ids of recently executed requests, to skip duplicates. It is part of each
 * checkpoint.
 */
import type { Frame } from '../machine'
import { EMPTY_BATCH, encodeBatch, ID_BYTES, makeItem } from './batch'
import { decodeFrame, encodeStatement, encodeStatementFrame } from './codec'
import { flipBit, signProposal, signBody, signStatement, type ByzantineTools } from './byzantine-tools'
import { decodeSnapshotMeta, encodeSnapshotMeta } from './snapshot-meta'
import type { CheckpointCertificate, CommittedEntry, Message, Proposal, SignatureOf } from './types'

/** Probabilities of the random choices. */
const OFTEN = 0.5
const SELDOM = 0.1
const INVENTED_BYTES = 6
/** A multiple of every default checkpoint interval, and so a plausible checkpoint. */
const INVENTED_SEQUENCE = 64

/** Catch-up responses. Their forgeries replace the genuine message instead of accompanying it. */
const RESPONSE_KINDS = ['entries', 'offer', 'chunk', 'batch', 'stable']

/** Returns the frames to send in place of `frame`. */
export function forge(tools: ByzantineTools, frame: Frame): Frame[] {
  const decoded = decodeFrame(frame.bytes)
  if (!decoded) return [frame]
  if (tools.inventsCommands && tools.random.next() < SELDOM)
    return [frame, ...inventedCommand(tools, frame, decoded.message)]
  if (RESPONSE_KINDS.includes(frame.kind))
    return tools.random.next() < OFTEN ? [frame] : altered(tools, frame, decoded.message)
  const forged =
    tools.random.next() < OFTEN ? impersonate(tools, frame, decoded.message) : altered(tools, frame, decoded.message)
  return tools.random.next() < OFTEN ? [frame, ...forged] : [...forged, frame]
}

/** The same kind of statement with another content, as if another replica had signed it. */
function impersonate(tools: ByzantineTools, frame: Frame, message: Message): Frame[] {
  const { group, random } = tools
  if (
    message.kind !== 'pre-prepare' &&
    message.kind !== 'prepare' &&
    message.kind !== 'commit' &&
    message.kind !== 'checkpoint'
  )
    return []
  const frames: Frame[] = []
  for (const other of group.replicas.keys()) {
    if (other === group.me || random.next() < OFTEN) continue
    const { sequence } = message
    const view = message.kind === 'checkpoint' ? 0 : message.view
    const digest =
      message.kind === 'checkpoint' ? group.stateDigest(message.digest) : group.batchDigest(sequence, EMPTY_BATCH)
    const signed = encodeStatement(other, { kind: message.kind, view, sequence, digest })
    const signature = group.sign(signed)
    const tail = message.kind === 'pre-prepare' ? EMPTY_BATCH : message.kind === 'prepare' ? signature : null
    frames.push({ to: frame.to, kind: message.kind, bytes: encodeStatementFrame(signed, signature, tail) })
  }
  return frames
}

/** A validly signed message whose content does not match its embedded signatures or digests. */
export function altered(tools: ByzantineTools, frame: Frame, message: Message): Frame[] {
  const withBytes = (bytes: Uint8Array): Frame[] => [{ ...frame, bytes }]
  const { group, random } = tools
  switch (message.kind) {
    case 'view-change': {
      if (random.next() < OFTEN)
        return withBytes(
          signBody(tools, { ...message, stable: inventedCheckpoint(tools, message.stable), prepared: [] }),
        )
      const prepared = message.prepared.map((each) => ({
        ...each,
        digest: group.batchDigest(each.sequence, EMPTY_BATCH),
      }))
      return withBytes(signBody(tools, { ...message, prepared }))
    }
    case 'new-view': {
      if (random.next() < OFTEN)
        return withBytes(signBody(tools, { ...message, viewChanges: message.viewChanges.slice(0, -1) }))
      const proposals = message.proposals.map((each): Proposal =>
        signProposal(tools, { ...each, digest: group.batchDigest(each.sequence, EMPTY_BATCH) }),
      )
      return withBytes(signBody(tools, { ...message, proposals }))
    }
    case 'entries':
      return withBytes(
        signBody(tools, { ...message, entries: message.entries.map((entry) => alteredEntry(tools, entry)) }),
      )
    case 'stable': {
      const certificate = { ...message.certificate, sequence: message.certificate.sequence * 2 }
      return withBytes(signBody(tools, { ...message, certificate }))
    }
    case 'chunk':
      return withBytes(signBody(tools, { ...message, data: flipBit(message.data, random) }))
    case 'offer':
      return withBytes(signBody(tools, { ...message, meta: alteredMeta(message.meta, random) }))
    case 'batch':
      return withBytes(signBody(tools, { ...message, batch: EMPTY_BATCH }))
    case 'pre-prepare':
      return withBytes(signStatement(tools, 'pre-prepare', message, EMPTY_BATCH))
    case 'fetch':
      return forgedEntries(tools, frame, message.from)
    default:
      return []
  }
}

/** A command from no client, sent as a request or in a pre-prepare. */
function inventedCommand(tools: ByzantineTools, frame: Frame, message: Message): Frame[] {
  const { group, random } = tools
  const item = makeItem(
    group,
    'command',
    Uint8Array.from({ length: INVENTED_BYTES }, () => random.integer(0, 256)),
  )
  const batch = encodeBatch([item])
  if (message.kind !== 'pre-prepare')
    return [{ to: frame.to, kind: 'request', bytes: signBody(tools, { kind: 'request', items: batch }) }]
  const { view, sequence } = message
  return [
    {
      ...frame,
      bytes: signStatement(tools, 'pre-prepare', { view, sequence, digest: group.batchDigest(sequence, batch) }, batch),
    },
  ]
}

/** Retains the certificate, but drops the last id from the request window, as if it had not been executed. */
function alteredMeta(bytes: Uint8Array, random: ByzantineTools['random']): Uint8Array {
  const meta = decodeSnapshotMeta(bytes)
  if (meta === null || random.next() < SELDOM) return flipBit(bytes, random)
  return encodeSnapshotMeta({ ...meta, window: meta.window.subarray(0, Math.max(0, meta.window.length - ID_BYTES)) })
}

/** A later checkpoint certificate, with this replica's signatures under every replica's name. */
function inventedCheckpoint({ group }: ByzantineTools, known: CheckpointCertificate | null): CheckpointCertificate {
  const sequence = known === null ? INVENTED_SEQUENCE : known.sequence * 2
  const digest = group.stateDigest(EMPTY_BATCH)
  const signatures = group.replicas.map((_, replica): SignatureOf => {
    return {
      replica,
      signature: group.sign(encodeStatement(replica, { kind: 'checkpoint', view: 0, sequence, digest })),
    }
  })
  return { sequence, digest, signatures }
}

function alteredEntry(tools: ByzantineTools, entry: CommittedEntry): CommittedEntry {
  return { ...entry, batch: EMPTY_BATCH, digest: tools.group.batchDigest(entry.sequence, EMPTY_BATCH) }
}

/**
 * An unsolicited entry that the receiver may need next. Its commit certificate has this replica's signatures under
 * every replica's name.
 */
function forgedEntries(tools: ByzantineTools, frame: Frame, sequence: number): Frame[] {
  const { group } = tools
  const subject = { view: 0, sequence, digest: group.batchDigest(sequence, EMPTY_BATCH) }
  const commits = group.replicas.map((_, replica): SignatureOf => {
    return { replica, signature: group.sign(encodeStatement(replica, { kind: 'commit', ...subject })) }
  })
  return [
    {
      to: frame.to,
      kind: 'entries',
      bytes: signBody(tools, { kind: 'entries', entries: [{ ...subject, commits, batch: EMPTY_BATCH }] }),
    },
  ]
}
