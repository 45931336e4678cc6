/** The values in etcd: JSON, compressed if it is long. */
import { gunzipSync, gzipSync } from 'node:zlib'
import { fromJson, toJson } from '#core/base'

const PLAIN_BYTES_MAX = 4 * 1024
/** etcd accepts requests of 1.5 MB by default. */
const VALUE_BYTES_MAX = 1024 * 1024
const JSON_BYTES_MAX = 32 * 1024 * 1024
const GZIP_FIRST_BYTE = 0x1f

/** Returns undefined if the value is too large. */
export function encode(value: unknown): Buffer | undefined {
  const json = Buffer.from(toJson(value))
  const bytes = json.length > PLAIN_BYTES_MAX ? gzipSync(json) : json
  return json.length > JSON_BYTES_MAX || bytes.length > VALUE_BYTES_MAX ? undefined : bytes
}

/** Returns undefined if the value is missing, malformed or too large. */
export function decode(bytes: Buffer | null | undefined): unknown {
  if (!bytes) return undefined
  try {
    const json = bytes[0] === GZIP_FIRST_BYTE ? gunzipSync(bytes, { maxOutputLength: JSON_BYTES_MAX }) : bytes
    return fromJson(json.toString())
  } catch {
    return undefined
  }
}
