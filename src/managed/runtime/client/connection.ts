/**
 * A client's connection to one node. It matches replies by request id, and batches the writes of one event loop turn.
 *
 * A consistency requirement selects the request kinds that end in `-at`.
 */
import type { Socket } from 'node:net'
import { CLIENT_LIMITS, type Connection as ConnectionPort, type OnReply, type Operation } from '../../core/client'
import type { ConsistencyRequirement } from '../../core/machine'
import { decodeReply, encodeRequest, framed } from '../../core/wire'
import { dialMember, type Dialled } from '../handshake'
import type { Credentials } from '#trust/credentials'
import type { MemberAddress } from './types'

export interface ConnectionOptions {
  readonly member: MemberAddress
  readonly credentials: Credentials
  /** Empty accepts any crash-tolerant protocol. */
  readonly protocol: string
  readonly nowMs: () => number
  readonly onEnd: (reason: string) => void
}

export class Connection implements ConnectionPort {
  readonly member: MemberAddress
  private readonly options: ConnectionOptions
  private readonly dialled: Dialled
  /** Null until the handshake is complete. */
  private socket: Socket | null = null
  private readonly pending = new Map<number, OnReply>()
  private nextId = 1
  private ended = false
  private queue: Uint8Array[] = []
  private scheduled = false
  private lastReceivedMs: number

  constructor(options: ConnectionOptions) {
    this.options = options
    this.member = options.member
    this.lastReceivedMs = options.nowMs()
    const { credentials, member, protocol, nowMs } = options
    this.dialled = dialMember({
      credentials,
      member,
      protocol,
      timeoutMs: CLIENT_LIMITS.dialTimeoutMs,
      frameBytesMax: CLIENT_LIMITS.frameBytesMax,
      onWelcome: (socket) => {
        this.socket = socket
        socket.on('data', () => {
          this.lastReceivedMs = nowMs()
        })
        this.schedule()
      },
      onFrame: (frame) => {
        this.handleReply(frame)
      },
      onEnd: (reason) => {
        this.handleClose(reason)
      },
    })
  }

  get waiting(): number {
    return this.pending.size
  }

  get isOpen(): boolean {
    return this.socket !== null
  }

  get isSilent(): boolean {
    return this.waiting > 0 && this.silentForMs() > CLIENT_LIMITS.silenceMs
  }

  silentForMs(): number {
    return this.options.nowMs() - this.lastReceivedMs
  }

  request(
    kind: Operation['kind'] | 'who-leads',
    payload: Uint8Array,
    onReply: OnReply,
    requirement?: ConsistencyRequirement,
    group = 0,
  ): void {
    if (this.ended) {
      setImmediate(() => {
        onReply(null)
      })
      return
    }
    const id = this.nextId++
    if (this.pending.size === 0) this.lastReceivedMs = this.options.nowMs()
    this.pending.set(id, onReply)
    const isAtLevel = requirement !== undefined && (kind === 'propose' || kind === 'read')
    this.queue.push(
      encodeRequest(isAtLevel ? { kind: `${kind}-at`, id, requirement, payload, group } : { kind, id, payload, group }),
    )
    this.schedule()
  }

  end(reason: string): void {
    this.dialled.end(reason)
  }

  private handleClose(reason: string): void {
    this.ended = true
    this.socket = null
    const pending = [...this.pending.values()]
    this.pending.clear()
    this.options.onEnd(reason)
    for (const each of pending) each(null)
  }

  private handleReply(frame: Uint8Array): void {
    const reply = decodeReply(frame)
    if (reply === undefined) {
      this.end('an answer that cannot be read')
      return
    }
    const onReply = this.pending.get(reply.id)
    // PBFT's tentative reply is followed by a final one.
    if (reply.code !== 'tentative') this.pending.delete(reply.id)
    onReply?.(reply)
  }

  private schedule(): void {
    if (this.scheduled || this.socket === null || this.queue.length === 0) return
    this.scheduled = true
    setImmediate(() => {
      this.scheduled = false
      const { queue } = this
      this.queue = []
      this.socket?.write(framed(queue))
    })
  }
}
