/**
 * The first frame in each direction after mutual authentication. In `Hello`, the dialler names itself and its target.
 * In `Welcome`, the listener names itself, or the reason for refusing. Each name comes with the salt under which its
 * certificate hashes it (trust/credentials.ts). A wrong node or version is a configuration error, so the reason is sent
 * for display.
 */
import { ByteReader, ByteWriter } from '#core/base'

const MAGIC = 0x51
export const PROTOCOL_VERSION = 3

/**
 * The `protocol` of a sharded cluster's members and clients. Those without shard support never send it, and are
 * refused.
 */
export const SHARDED_PROTOCOL = 'raft-shards'

export interface Hello {
  readonly kind: 'peer' | 'client'
  readonly version: number
  readonly clusterId: string
  /** The name that the dialler's certificate was issued for. */
  readonly from: string
  /** The target node; empty if a client accepts any. */
  readonly to: string
  /** The protocol that the dialler expects; empty if a client accepts any crash-tolerant one. */
  readonly protocol: string
  readonly salt: string
}

/** `stranger`: the dialler is not a known member. `refusalText` describes the others. */
export type Refusal = 'version' | 'cluster' | 'node' | 'stranger' | 'full' | 'protocol' | 'identity'

export interface Welcome {
  readonly version: number
  readonly refusal: Refusal | null
  readonly clusterId: string
  readonly nodeId: string
  /** The group's protocol. Like all these fields, it is only this member's claim. */
  readonly protocol: string
  readonly salt: string
}

const KINDS = ['peer', 'client'] as const
const REFUSALS = ['version', 'cluster', 'node', 'stranger', 'full', 'protocol', 'identity'] as const

function encode(version: number, code: number, texts: readonly string[]): Uint8Array {
  const writer = new ByteWriter().byte(MAGIC).byte(version).byte(code)
  for (const text of texts) writer.text(text)
  return writer.bytes
}

export const encodeHello = (hello: Hello): Uint8Array =>
  encode(hello.version, KINDS.indexOf(hello.kind), [hello.clusterId, hello.from, hello.to, hello.protocol, hello.salt])

export function decodeHello(frame: Uint8Array): Hello | undefined {
  const reader = new ByteReader(frame)
  const magic = reader.byte()
  const version = reader.byte()
  const kind = KINDS[reader.byte()]
  const hello = {
    version,
    clusterId: reader.text(),
    from: reader.text(),
    to: reader.text(),
    protocol: reader.text(),
    salt: reader.text(),
  }
  return magic === MAGIC && kind !== undefined && reader.finished ? { ...hello, kind } : undefined
}

export const encodeWelcome = (welcome: Welcome): Uint8Array =>
  encode(welcome.version, welcome.refusal === null ? 0 : 1 + REFUSALS.indexOf(welcome.refusal), [
    welcome.clusterId,
    welcome.nodeId,
    welcome.protocol,
    welcome.salt,
  ])

export function decodeWelcome(frame: Uint8Array): Welcome | undefined {
  const reader = new ByteReader(frame)
  const magic = reader.byte()
  const version = reader.byte()
  const code = reader.byte()
  const refusal = code === 0 ? null : REFUSALS[code - 1]
  const welcome = {
    version,
    clusterId: reader.text(),
    nodeId: reader.text(),
    protocol: reader.text(),
    salt: reader.text(),
  }
  return magic === MAGIC && refusal !== undefined && reader.finished ? { ...welcome, refusal } : undefined
}

/** Describes the refusal for an error message. */
export function refusalText(welcome: Welcome): string {
  switch (welcome.refusal) {
    case null:
      return 'accepted'
    case 'version':
      return `it speaks version ${welcome.version} of the protocol, this node version ${PROTOCOL_VERSION}`
    case 'cluster':
      return `it belongs to cluster ${welcome.clusterId}`
    case 'node':
      return `it is node ${welcome.nodeId}`
    case 'stranger':
      return 'it does not know this node as a member'
    case 'protocol':
      return `its group runs ${welcome.protocol}`
    case 'identity':
      return 'the certificate shown to it was made for another name'
    case 'full':
      return 'it has as many clients as it takes'
  }
}
