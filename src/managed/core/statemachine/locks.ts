/**
 * Named locks, held by client sessions. Every grant has a fencing token greater than all earlier ones, so that a
 * resource can reject a former holder (Kleppmann, "How to do distributed locking", 2016; the sequencers of Burrows'
 * Chubby, OSDI 2006, section 2.4). Waiters are served in FIFO order. A lock is freed when its holder releases it or the
 * holder's session ends, both of which take a command in the log.
 *
 * `#sum` is an order-independent hash of the contents, updated with each change. `addTo` adds it to the state hash that
 * replicas compare.
 */
import type { ByteReader } from '#core/base'
import { readPackedClientId, unpackClientId } from './client-id'
import { FingerprintSum } from './fingerprint-sum'
import { Fingerprint } from './hash'
import type { LockOperation } from './operations'
import type { Reply } from './replies'
import { readSorted, type SnapshotWriter } from './snapshot'

/** Locks that one session holds or waits for. */
export const LOCKS_PER_SESSION_MAX = 1024

interface Lock {
  /** A packed client id. */
  holder: string
  token: number
  /** The waiting clients and their ticket numbers, in arrival order. */
  readonly waiting: Map<string, number>
}

export class Locks {
  readonly #locks = new Map<string, Lock>()
  /** What each client holds or waits for. */
  readonly #keysByClient = new Map<string, Set<string>>()
  readonly #sum = new FingerprintSum()
  #lastToken = 0
  #lastTicket = 0

  operate(client: string, operation: LockOperation): Reply {
    if (operation.kind === 'acquire') return this.#acquire(client, operation.key, operation.wait)
    return this.#release(client, operation.key, operation.token) ? { kind: 'done' } : { kind: 'not-held' }
  }

  describe(key: string): Reply {
    const lock = this.#locks.get(key)
    if (!lock) return { kind: 'lock', holder: null, token: 0, waiting: [] }
    return {
      kind: 'lock',
      holder: unpackClientId(lock.holder),
      token: lock.token,
      waiting: [...lock.waiting.keys()].map(unpackClientId),
    }
  }

  /** Releases a client's locks in key order, so that the new grants get the same tokens on every replica. */
  endSession(client: string): void {
    for (const key of [...(this.#keysByClient.get(client) ?? [])].sort()) this.#release(client, key, null)
  }

  #acquire(client: string, key: string, wait: boolean): Reply {
    const lock = this.#locks.get(key)
    if (lock?.holder === client) return { kind: 'granted', token: lock.token }
    if (lock?.waiting.has(client)) return { kind: 'waiting', position: positionOf(lock, client) }
    if (lock && !wait) return { kind: 'held' }
    if ((this.#keysByClient.get(client)?.size ?? 0) >= LOCKS_PER_SESSION_MAX) return { kind: 'limit-reached' }
    this.#addToClient(client, key)
    if (!lock) {
      const fresh: Lock = { holder: client, token: 0, waiting: new Map() }
      this.#locks.set(key, fresh)
      return { kind: 'granted', token: this.#grant(key, fresh, client) }
    }
    this.#wait(key, lock, client, ++this.#lastTicket)
    return { kind: 'waiting', position: lock.waiting.size }
  }

  #release(client: string, key: string, token: number | null): boolean {
    const lock = this.#locks.get(key)
    if (!lock) return false
    if (lock.holder === client && (token === null || token === lock.token)) {
      this.#removeFromClient(client, key)
      this.#sum.subtract(holderDigest(key, lock))
      this.#grantToNext(key, lock)
      return true
    }
    const ticket = token === null ? lock.waiting.get(client) : undefined
    if (ticket === undefined) return false
    this.#removeFromClient(client, key)
    this.#sum.subtract(waiterDigest(key, client, ticket))
    lock.waiting.delete(client)
    return true
  }

  #grantToNext(key: string, lock: Lock): void {
    for (const [client, ticket] of lock.waiting) {
      this.#sum.subtract(waiterDigest(key, client, ticket))
      lock.waiting.delete(client)
      this.#grant(key, lock, client)
      return
    }
    this.#locks.delete(key)
  }

  #grant(key: string, lock: Lock, client: string): number {
    lock.holder = client
    lock.token = ++this.#lastToken
    this.#sum.add(holderDigest(key, lock))
    return lock.token
  }

  #wait(key: string, lock: Lock, client: string, ticket: number): void {
    lock.waiting.set(client, ticket)
    this.#sum.add(waiterDigest(key, client, ticket))
  }

  #addToClient(client: string, key: string): void {
    const keys = this.#keysByClient.get(client)
    if (keys) keys.add(key)
    else this.#keysByClient.set(client, new Set([key]))
  }

  #removeFromClient(client: string, key: string): void {
    const keys = this.#keysByClient.get(client)
    keys?.delete(key)
    if (keys?.size === 0) this.#keysByClient.delete(client)
  }

  addTo(digest: Fingerprint): void {
    this.#sum.addTo(digest)
    digest.number(this.#locks.size)
    digest.number(this.#lastToken)
    digest.number(this.#lastTicket)
  }

  save(out: SnapshotWriter): void {
    out.varint(this.#lastToken).varint(this.#lastTicket).varint(this.#locks.size)
    for (const key of [...this.#locks.keys()].sort()) {
      const { holder, token, waiting } = this.#locks.get(key) as Lock
      out.text(key).clientId(holder).varint(token).varint(waiting.size)
      for (const [client, ticket] of waiting) out.clientId(client).varint(ticket)
    }
  }

  load(reader: ByteReader): void {
    this.#lastToken = reader.varint()
    this.#lastTicket = reader.varint()
    readSorted(reader, (key) => {
      const lock: Lock = { holder: readPackedClientId(reader), token: reader.varint(), waiting: new Map() }
      const count = reader.varint()
      if (lock.token === 0 || lock.token > this.#lastToken) reader.fail()
      this.#locks.set(key, lock)
      this.#addToClient(lock.holder, key)
      this.#sum.add(holderDigest(key, lock))
      for (let i = 0, last = 0; i < count && !reader.failed; i++) {
        const client = readPackedClientId(reader)
        const ticket = reader.varint()
        if (ticket <= last || ticket > this.#lastTicket || client === lock.holder || lock.waiting.has(client))
          reader.fail()
        last = ticket
        this.#addToClient(client, key)
        this.#wait(key, lock, client, ticket)
      }
    })
  }
}

function positionOf(lock: Lock, client: string): number {
  let position = 0
  for (const each of lock.waiting.keys()) {
    position++
    if (each === client) break
  }
  return position
}

const holderDigest = (key: string, lock: Lock): Fingerprint =>
  new Fingerprint().text(key).text(lock.holder).number(lock.token).finish()
/** The leading byte, which no length begins with, distinguishes a waiter from a holder. */
const waiterDigest = (key: string, client: string, ticket: number): Fingerprint =>
  new Fingerprint().byte(0xff).text(key).text(client).number(ticket).finish()
