/**
 * The last segment of the webhook's address. An API server says neither who it is nor which Kubernetes cluster it
 * serves, and a hosted one can be given no credentials, so the address carries both: a context, and its signature.
 */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto'

export const keyOf = (secret: string, context: string): string =>
  `${Buffer.from(context).toString('base64url')}.${createHmac('sha256', secret).update(context).digest('base64url')}`

/** Helm's templates have no HMAC. The secret comes last, so the hash cannot be extended to another context. */
const chartKeyOf = (secret: string, context: string): string =>
  `${Buffer.from(context).toString('base64url')}.${createHash('sha256').update(`${context}:${secret}`).digest('hex')}`

/** Null unless the key was made with this secret. In the path of a Service, it is spelled in hexadecimal. */
export function contextOfKey(secret: string, key: string): string | null {
  const given = /^[\da-f/]+$/.test(key) ? Buffer.from(key.replaceAll('/', ''), 'hex') : Buffer.from(key)
  const context = Buffer.from(String(given).split('.', 1)[0] ?? '', 'base64url').toString()
  const wanted = [keyOf, chartKeyOf].map((make) => Buffer.from(make(secret, context)))
  return wanted.some((each) => given.length === each.length && timingSafeEqual(given, each)) ? context : null
}
