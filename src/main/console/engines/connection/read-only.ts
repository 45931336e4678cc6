/**
 * Connections are read-only by default. Each protocol client has an allowlist of reads, and checks it in the one
 * function through which it sends. Arguments never make a changing request a read: a server may accept invalid ones.
 */
import { t, TextError } from '#core/base'
import type { ConnectionConfig } from '../engine'

export class ReadOnlyError extends TextError {}

/** Throws unless the request may be sent. `name` is quoted, so it must omit arguments that could be secret. */
export function assertMaySend({ mayChange }: Pick<ConnectionConfig, 'mayChange'>, isRead: boolean, name: string): void {
  if (!isRead && mayChange !== true) throw new ReadOnlyError(t`${name} was not sent: this connection is read-only`)
}
