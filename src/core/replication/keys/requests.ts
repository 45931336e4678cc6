/**
 * The commands of clients as one member reads them. The member keeps the replies to the writes that it took, so a retry at the same member is applied
 * once. Other members know nothing of them. A session opens with its first write.
 */
import type { ByteReader } from '../../base'
import {
  BARE, decodeCommand, decodeQuery, packClientId, SESSION_LIMITS, Sessions, unpackClientId, type Operation, type Query, type SnapshotWriter,
} from '../../statemachine'
import type { StoreOperation } from './change'

/** Names one write of one client. */
interface Numbered {
  readonly by: string
  readonly sequence: number
  readonly lowestOutstanding: number
}

export interface Write extends Numbered {
  readonly kind: 'write'
  readonly operation: StoreOperation
}

type Request = Write | { readonly kind: 'query'; readonly query: Query } | { readonly kind: 'reply'; readonly reply: Uint8Array }

const WITHOUT_AGREEMENT = new Set<string>(['put', 'delete', 'replace', 'add', 'set-add', 'set-remove'] satisfies StoreOperation['kind'][])
const isStoreOperation = (operation: Operation): operation is StoreOperation => WITHOUT_AGREEMENT.has(operation.kind)
const replied = (kind: keyof typeof BARE): Request => ({ kind: 'reply', reply: BARE[kind] })

export class Requests {
  readonly #sessions = new Sessions(SESSION_LIMITS, () => undefined)

  static ofQuery(bytes: Uint8Array): Request {
    const query = decodeQuery(bytes)
    return query === null ? replied('malformed') : { kind: 'query', query }
  }

  static ofCommand(bytes: Uint8Array): Request {
    const command = decodeCommand(bytes)
    if (command === null) return replied('malformed')
    if (command.kind === 'ask') return Requests.ofQuery(command.query)
    if (command.kind !== 'operate' && command.kind !== 'once') return replied('done')
    const { clientId, operation } = command
    if (!isStoreOperation(operation)) return replied('needs-agreement')
    const { sequence, lowestOutstanding } = command.kind === 'once' ? { sequence: 1, lowestOutstanding: 1 } : command
    return { kind: 'write', by: unpackClientId(clientId), sequence, lowestOutstanding, operation }
  }

  /** Carries a write out unless this member has done so before, and returns its reply. */
  once({ by, sequence, lowestOutstanding }: Numbered, carryOut: () => Uint8Array): Uint8Array {
    const clientId = packClientId(by)
    this.#sessions.open(clientId, null)
    const answer = this.#sessions.admit(clientId, sequence, lowestOutstanding)
    if (answer.kind === 'answered') return answer.reply
    if (answer.kind !== 'fresh') return BARE[answer.kind]
    const reply = carryOut()
    answer.session.keep(sequence, reply)
    return reply
  }

  save(out: SnapshotWriter): void {
    this.#sessions.save(out)
  }

  load(reader: ByteReader): void {
    this.#sessions.load(reader)
  }
}
