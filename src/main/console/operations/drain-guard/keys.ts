/**
 * The last segment of the webhook's address. An API server says neither who it is nor which Kubernetes cluster it
 * serves, and a hosted one can be given no credentials, so the address carries both: a context, and its signature.
 */
import { createHmac, timingSafeEqual } from 'node:crypto'

export const keyOf = (secret: string, context: string): string =>
  `${Buffer.from(context).toString('base64url')}.${createHmac('sha256', secret).update(context).digest('base64url')}`

/** Null unless the key was made with this secret. */
export function contextOfKey(secret: string, key: string): string | null {
  const context = Buffer.from(key.split('.', 1)[0] ?? '', 'base64url').toString()
  const [given, wanted] = [Buffer.from(key), Buffer.from(keyOf(secret, context))]
  return given.length === wanted.length && timingSafeEqual(given, wanted) ? context : null
}
