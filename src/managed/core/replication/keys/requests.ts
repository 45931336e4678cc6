/**
 * Decodes client requests for a leaderless group, and rejects operations that need consensus. Such a group has no
 * session table to deduplicate writes, so clients never resend a write.
 */
import {
  BARE_REPLIES,
  decodeCommand,
  decodeQuery,
  unpackClientId,
  type Operation,
  type Query,
} from '../../statemachine'
import type { LeaderlessOperation } from './change'

export interface Write {
  readonly kind: 'write'
  /** The id of the client. */
  readonly by: string
  readonly operation: LeaderlessOperation
}

type Request =
  | Write
  | { readonly kind: 'query'; readonly query: Query }
  | { readonly kind: 'reply'; readonly reply: Uint8Array }

const LEADERLESS_OPERATIONS = new Set<string>([
  'put',
  'delete',
  'replace',
  'add',
  'set-add',
  'set-remove',
] satisfies LeaderlessOperation['kind'][])
const isLeaderlessOperation = (operation: Operation): operation is LeaderlessOperation =>
  LEADERLESS_OPERATIONS.has(operation.kind)
const immediateReply = (kind: keyof typeof BARE_REPLIES): Request => ({ kind: 'reply', reply: BARE_REPLIES[kind] })

/** Decodes a request into a write, a query, or a `reply` to send at once. */
export function readRequest(kind: 'command' | 'query', bytes: Uint8Array): Request {
  if (kind === 'query') {
    const query = decodeQuery(bytes)
    return query === null ? immediateReply('malformed') : { kind, query }
  }
  const command = decodeCommand(bytes)
  if (command === null) return immediateReply('malformed')
  // `ask` wraps a query in a command.
  if (command.kind === 'ask') return readRequest('query', command.query)
  // Only `operate` and `once` carry an operation. The other commands manage sessions, and are no-ops here.
  if (command.kind !== 'operate' && command.kind !== 'once') return immediateReply('done')
  const { clientId, operation } = command
  return isLeaderlessOperation(operation)
    ? { kind: 'write', by: unpackClientId(clientId), operation }
    : immediateReply('needs-agreement')
}
