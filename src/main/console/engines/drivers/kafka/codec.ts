/** The codecs of kafka-ts, with bounds on what a response can make them do. */
import { API, API_ERROR } from 'kafka-ts/dist/api/index.js'
import type { Api } from 'kafka-ts/dist/utils/api.js'
import { Decoder } from 'kafka-ts/dist/utils/decoder.js'
import { Encoder } from 'kafka-ts/dist/utils/encoder.js'
import { t, TextError } from '#core/base'

export { API, API_ERROR }
export type ApiName = keyof typeof API
export type RequestOf<Name extends ApiName> = Parameters<(typeof API)[Name]['request']>[1]
export type ResponseOf<Name extends ApiName> = Awaited<ReturnType<(typeof API)[Name]['response']>>
export type Codec = Api<never, unknown>

/** In all arrays of one response. A partition with three replicas has seven. */
const ELEMENTS_MAX = 2_000_000
const NO_TAGS = Object.freeze({})

export const errorName = (code: number): string =>
  Object.entries(API_ERROR).find(([, each]) => each === code)?.[0] ?? `error ${String(code)}`

/** The node refused a request as a whole. */
export class KafkaError extends Error {
  readonly errorCode: number

  constructor(errorCode: number) {
    super(errorName(errorCode))
    this.errorCode = errorCode
  }
}

/** The library's decoder trusts lengths, and reads zeros past the end. */
export class BoundedDecoder extends Decoder {
  #elements = 0

  override readUVarInt(): number {
    const value = super.readUVarInt()
    if (value < 0 || !this.canReadBytes(0)) throw new TextError(t`it is incomplete`)
    return value
  }

  override readArray<Item>(read: (decoder: Decoder) => Item): Item[] {
    return this.#repeat(this.readInt32(), read)
  }

  override readCompactArray<Item>(read: (decoder: Decoder) => Item): Item[] {
    return this.#repeat(this.readUVarInt() - 1, read)
  }

  override readTagBuffer(): Record<number, Buffer> {
    const count = this.readUVarInt()
    if (count === 0) return NO_TAGS
    return Object.fromEntries(this.#repeat(count, () => [this.readUVarInt(), this.read(this.readUVarInt())] as const))
  }

  #repeat<Item>(length: number, read: (decoder: Decoder) => Item): Item[] {
    if (length <= 0) return []
    this.#elements += length
    if (this.#elements > ELEMENTS_MAX || !this.canReadBytes(length)) throw new TextError(t`a list in it is too long`)
    const items = new Array<Item>(length)
    for (let at = 0; at < length; at++) items[at] = read(this)
    return items
  }
}

export function encodeRequest(codec: Codec, correlationId: number, request: unknown): Buffer {
  const encoder = new Encoder().writeInt32(0).writeInt16(codec.apiKey).writeInt16(codec.apiVersion)
  encoder.writeInt32(correlationId).writeString('quorate')
  if (codec.requestHeaderVersion === 2) encoder.writeTagBuffer()
  const frame = codec.request(encoder, request as never).value()
  frame.writeInt32BE(frame.length - 4)
  return frame
}

/** `body` follows the correlation id. Error codes stay in the result. */
export async function decodeResponse(codec: Codec, body: Buffer): Promise<unknown> {
  const decoder = new BoundedDecoder(body)
  try {
    if (codec.responseHeaderVersion === 1) decoder.readTagBuffer()
    return await codec.response(decoder)
  } catch (error) {
    // The library throws for the error of any one partition.
    if (error instanceof Error && 'response' in error) return error.response
    throw error instanceof RangeError ? new TextError(t`it is incomplete`) : error
  }
}
