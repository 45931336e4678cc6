/** The framing and the statuses of gRPC. Pure. */
import type { IncomingHttpHeaders } from 'node:http2'
import { unescape } from 'node:querystring'

export const GrpcCode = {
  CANCELLED: 1,
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  UNAUTHENTICATED: 16,
} as const

/** For the response of a proxy, or of a server that is not one of gRPC. */
const BY_HTTP_STATUS: Readonly<Record<number, number>> = {
  401: GrpcCode.UNAUTHENTICATED,
  403: GrpcCode.PERMISSION_DENIED,
  404: GrpcCode.UNIMPLEMENTED,
}
/** A flag for compression, and the length. */
const PREFIX_BYTES = 5

export class GrpcError extends Error {
  readonly code: number
  readonly details: string

  constructor(code: number, details: string) {
    super(details)
    this.code = code
    this.details = details
  }
}

/** Null for success, and undefined if these headers do not end the call. */
export function statusOf(headers: IncomingHttpHeaders): GrpcError | null | undefined {
  const [code, http] = [headers['grpc-status'], Number(headers[':status'] ?? 200)]
  if (code === '0') return null
  if (code !== undefined)
    return new GrpcError(Number(code) || GrpcCode.UNKNOWN, unescape(String(headers['grpc-message'] ?? '')))
  return http === 200 ? undefined : new GrpcError(BY_HTTP_STATUS[http] ?? GrpcCode.UNAVAILABLE, `HTTP status ${http}`)
}

export function frame(message: Buffer): Buffer {
  const framed = Buffer.allocUnsafe(PREFIX_BYTES + message.length)
  framed.writeUInt8(0)
  framed.writeUInt32BE(message.length, 1)
  framed.set(message, PREFIX_BYTES)
  return framed
}

export class MessageReader {
  readonly #bytesMax: number
  #parts: Buffer[] = []
  #missingBytes = PREFIX_BYTES

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Returns the messages that this chunk completes. Throws a GrpcError for one that is too large, or compressed. */
  read(chunk: Buffer): Buffer[] {
    const messages: Buffer[] = []
    this.#parts.push(chunk)
    if ((this.#missingBytes -= chunk.length) > 0) return messages
    let rest = this.#parts.length === 1 ? chunk : Buffer.concat(this.#parts)
    for (let end = this.#endOf(rest); end <= rest.length; end = this.#endOf(rest)) {
      messages.push(rest.subarray(PREFIX_BYTES, end))
      rest = rest.subarray(end)
    }
    this.#parts = [rest]
    this.#missingBytes = this.#endOf(rest) - rest.length
    return messages
  }

  #endOf(bytes: Buffer): number {
    if (bytes.length < PREFIX_BYTES) return PREFIX_BYTES
    const size = bytes.readUInt32BE(1)
    if (bytes[0] !== 0) throw new GrpcError(GrpcCode.INTERNAL, 'the response is not a plain gRPC message')
    if (size <= this.#bytesMax) return PREFIX_BYTES + size
    throw new GrpcError(GrpcCode.RESOURCE_EXHAUSTED, `a message is larger than max (${size} vs ${this.#bytesMax})`)
  }
}
