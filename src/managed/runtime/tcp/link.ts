/**
 * The outgoing half of a link: dials one peer, redials with backoff, sends frames, and measures the RTT with pings.
 *
 * A link rule is an injected network fault, which the `Shaper` applies. `Lanes` shares the link fairly between groups,
 * and the `Outbox` is the send buffer. The welcome is the peer's reply that completes the handshake.
 */
import { nextBackoff, assert, ByteReader, ByteWriter } from '#core/base'
import type { KeyExchange } from '#core/observation'
import type { LinkStatistics } from '../ports'
import { FRAME_PREFIX_BYTES } from '../../core/wire'
import { dialMember, type Dialled } from '../handshake'
import { keyExchangeOf } from '#trust/key-exchange'
import { Lanes } from './lanes'
import { TCP_LIMITS } from './limits'
import { Outbox } from './outbox'
import { RateMeter } from './rate'
import { Shaper } from './shaper'
import { FrameCounter } from './frame-counter'
import type { OutgoingRule, TcpMember, TcpOptions } from './types'

/** The type byte that precedes each frame between nodes. */
export const HEAD_DATA = 0
export const HEAD_PING = 1
export const HEAD_PONG = 2
/** The number of a group follows, as a varint. `HEAD_DATA` is short for group 0. */
export const HEAD_GROUP = 3
/** A fragment of a group's frame follows (lanes.ts). Only members of a sharded cluster send it. */
export const HEAD_FRAGMENT = 4
/** A ping with this timestamp and further bytes carries a group's frame. Earlier versions only echo it. */
export const PIGGYBACK_TIMESTAMP = 0
/** Weight of a new measurement in the smoothed round trip; RFC 6298 uses 1/8 at a far lower rate of samples. */
const RTT_GAIN = 0.25

type State = 'down' | 'dialling' | 'up' | 'closed'

export interface LinkHost extends Pick<TcpOptions, 'credentials' | 'protocol' | 'nowMs' | 'random' | 'log'> {
  readonly markDirty: (outbox: Outbox) => void
  readonly onPong: (peerId: string) => void
  readonly onPortClosed: (peerId: string) => void
}

export class Link {
  readonly shaper: Shaper
  readonly lanes: Lanes
  readonly peer: TcpMember
  readonly frameCounter = new FrameCounter()
  private readonly host: LinkHost
  private readonly sent: RateMeter
  private state: State = 'down'
  private connection: Dialled | null = null
  private outbox: Outbox | null = null
  private redialMs: number = TCP_LIMITS.redialMsMin
  private redialTimer: NodeJS.Timeout | null = null
  private dialledMs = 0
  /** How many frames were sent on this connection, those that a rule lost included. */
  private sequence = 0
  private rttMs: number | null = null
  /** When the oldest unanswered ping was sent; infinite if there is none. */
  private oldestPingMs = Infinity
  private lastReceivedMs: number | null = null
  private lastRefusal = ''
  private keyExchange: KeyExchange = null

  constructor(host: LinkHost, peer: TcpMember) {
    this.host = host
    this.peer = peer
    this.sent = new RateMeter(host.nowMs)
    this.shaper = new Shaper({ nowMs: host.nowMs, random: host.random, heldBytesMax: TCP_LIMITS.peerQueueBytesMax })
    this.lanes = new Lanes({
      isFull: () =>
        (this.outbox?.unread ?? 0) > TCP_LIMITS.backlogBytesMax || this.shaper.backlogMs > TCP_LIMITS.backlogMsMax,
      bytesPerSecondMax: () => this.shaper.bytesPerSecondMax,
      sendWhole: (bytes) => {
        this.send(HEAD_GROUP, bytes)
      },
      sendFragment: (bytes) => {
        this.send(HEAD_FRAGMENT, bytes)
      },
    })
  }

  setRule(rule: OutgoingRule | null): void {
    this.shaper.setRule(rule)
  }

  /** Drops the frame if the link is down or full, or if a link rule loses it. */
  send(head: number, frame: Uint8Array): void {
    const { outbox } = this
    if (outbox === null) return
    this.sequence += 1
    this.shaper.pass(frame.length, () => {
      if (this.outbox === outbox && outbox.add(head, frame)) this.sent.add(frame.length + FRAME_PREFIX_BYTES + 1)
    })
  }

  /** Sends a response on the peer's inbound connection, under this link's rules and byte count. */
  sendOver(outbox: Outbox, head: number, frame: Uint8Array): void {
    this.shaper.pass(frame.length, () => {
      if (outbox.add(head, frame)) this.sent.add(frame.length + FRAME_PREFIX_BYTES + 1)
    })
  }

  /** Records that a frame arrived from the peer, on either connection. */
  markReceived(): void {
    this.lastReceivedMs = this.host.nowMs()
  }

  /** The peer has just dialled this node, so it is up: skip the backoff. */
  peerAppeared(): void {
    this.redialMs = TCP_LIMITS.redialMsMin
    if (this.redialTimer !== null) this.dial()
  }

  dial(): void {
    if (this.state === 'closed') return
    if (this.redialTimer) clearTimeout(this.redialTimer)
    this.redialTimer = null
    this.state = 'dialling'
    this.dialledMs = this.host.nowMs()
    const { credentials, protocol } = this.host
    const connection = dialMember({
      credentials,
      protocol,
      member: this.peer,
      timeoutMs: TCP_LIMITS.dialTimeoutMs,
      frameBytesMax: TCP_LIMITS.frameBytesMax,
      onWelcome: (socket) => {
        this.keyExchange = keyExchangeOf(socket)
        this.handleWelcome(new Outbox(socket, TCP_LIMITS.peerQueueBytesMax, this.host.markDirty))
      },
      onFrame: (frame) => {
        this.handlePong(frame)
      },
      onEnd: (reason, refusal) => {
        if (refusal && reason !== this.lastRefusal)
          this.host.log.warn(
            `${this.peer.host}:${this.peer.port} is not node ${this.peer.nodeId} of this cluster: ${reason}.`,
          )
        if (refusal) this.lastRefusal = reason
        if (this.connection === connection) this.handleClose()
        if (connection.isPortClosed && this.lastReceivedMs !== null) this.host.onPortClosed(this.peer.nodeId)
      },
    })
    this.connection = connection
  }

  /** Sends a ping with a timestamp and a sequence number, or closes a connection that has stopped responding. */
  ping(): void {
    if (this.outbox === null) return
    const now = this.host.nowMs()
    this.oldestPingMs = Math.min(this.oldestPingMs, now)
    if (now - this.oldestPingMs > TCP_LIMITS.deadAfterMs) {
      this.connection?.end('nothing was answered any more')
      return
    }
    this.send(
      HEAD_PING,
      new ByteWriter().varint(Math.max(PIGGYBACK_TIMESTAMP + 1, Math.round(now * 1000))).varint(this.sequence + 1)
        .bytes,
    )
  }

  statistics(): LinkStatistics {
    const now = this.host.nowMs()
    const connected = this.state === 'up' && now - this.oldestPingMs <= TCP_LIMITS.pingTimeoutMs
    return {
      peerId: this.peer.nodeId,
      connected,
      rttMs: connected ? this.rttMs : null,
      bytesPerSecond: this.sent.perSecond(),
      silentForMs: this.lastReceivedMs === null ? null : now - this.lastReceivedMs,
      ...(this.state === 'up' && { keyExchange: this.keyExchange }),
      ...(this.frameCounter.counts && { frames: this.frameCounter.counts }),
    }
  }

  close(): void {
    this.state = 'closed'
    if (this.redialTimer) clearTimeout(this.redialTimer)
    this.shaper.clear()
    this.lanes.clear()
    this.connection?.end('the link was closed')
    this.outbox = null
  }

  private handleWelcome(outbox: Outbox): void {
    this.lastRefusal = ''
    this.state = 'up'
    this.redialMs = TCP_LIMITS.redialMsMin
    this.rttMs = null
    this.oldestPingMs = Infinity
    this.outbox = outbox
    this.sequence = 0
    this.ping()
  }

  private handlePong(frame: Uint8Array): void {
    if (frame[0] !== HEAD_PONG) return
    const reader = new ByteReader(frame, 1)
    const sentUs = reader.varint()
    // The sequence number comes back too.
    reader.varint()
    const now = this.host.nowMs()
    const measuredMs = now - sentUs / 1000
    if (
      sentUs === PIGGYBACK_TIMESTAMP ||
      !reader.finished ||
      measuredMs < -1 ||
      measuredMs > TCP_LIMITS.deadAfterMs * 2
    )
      return
    const rttMs = Math.max(0, measuredMs)
    this.rttMs = this.rttMs === null ? rttMs : this.rttMs + RTT_GAIN * (rttMs - this.rttMs)
    this.oldestPingMs = Infinity
    this.host.onPong(this.peer.nodeId)
  }

  private handleClose(): void {
    this.connection = null
    this.outbox = null
    this.rttMs = null
    this.lanes.clear()
    if (this.state === 'closed') return
    // Redial immediately, to find out whether the peer's process has exited.
    if (this.state === 'up' && this.host.nowMs() - this.dialledMs >= TCP_LIMITS.redialMsMin) return this.dial()
    this.state = 'down'
    assert(this.redialTimer === null, 'one pause at a time')
    const pauseMs = this.redialMs * (0.5 + this.host.random())
    this.redialMs = nextBackoff(this.redialMs, TCP_LIMITS.redialMsMax)
    this.redialTimer = setTimeout(() => {
      this.dial()
    }, pauseMs)
  }
}
