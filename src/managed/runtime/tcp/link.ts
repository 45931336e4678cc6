/** The outgoing half of a link: dials one peer, sends it frames, and measures the round trip with probes. */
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
import { Tally } from './tally'
import type { OutgoingRule, TcpMember, TcpOptions } from './types'

/** The byte before each frame between nodes. */
export const HEAD_DATA = 0
export const HEAD_PING = 1
export const HEAD_PONG = 2
/** The number of a group follows, as a varint. `HEAD_DATA` is short for group 0. */
export const HEAD_GROUP = 3
/** A piece of a group's frame follows (lanes.ts). Only members of a sharded cluster send it. */
export const HEAD_PIECE = 4
/** A probe with this time and more bytes holds the frame of a group. Earlier versions only echo it. */
export const CARRYING_PROBE = 0
/** Weight of a new measurement in the smoothed round trip; RFC 6298 uses 1/8 at a far lower rate of samples. */
const RTT_GAIN = 0.25

type State = 'down' | 'dialling' | 'up' | 'closed'

export interface LinkHost extends Pick<TcpOptions, 'credentials' | 'protocol' | 'nowMs' | 'random' | 'log'> {
  readonly markDirty: (outbox: Outbox) => void
  readonly heard: (peerId: string) => void
  readonly portClosed: (peerId: string) => void
}

export class Link {
  readonly shaper: Shaper
  readonly lanes: Lanes
  readonly peer: TcpMember
  readonly tally = new Tally()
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
  /** When the first probe since the last answer was sent; infinite if none was. */
  private askedMs = Infinity
  private lastHeardMs: number | null = null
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
      sendPiece: (bytes) => {
        this.send(HEAD_PIECE, bytes)
      },
    })
  }

  setRule(rule: OutgoingRule | null): void {
    this.shaper.setRule(rule)
  }

  /** Drops the frame where the link is down, full, or loses it by rule. */
  send(head: number, frame: Uint8Array): void {
    const { outbox } = this
    if (outbox === null) return
    this.sequence += 1
    this.shaper.pass(frame.length, () => {
      if (this.outbox === outbox && outbox.add(head, frame)) this.sent.add(frame.length + FRAME_PREFIX_BYTES + 1)
    })
  }

  /** Answers on the peer's own connection are traffic of this link too: same rules, same count. */
  sendOver(outbox: Outbox, head: number, frame: Uint8Array): void {
    this.shaper.pass(frame.length, () => {
      if (outbox.add(head, frame)) this.sent.add(frame.length + FRAME_PREFIX_BYTES + 1)
    })
  }

  /** Something came from the peer, on whichever connection. */
  heardFrom(): void {
    this.lastHeardMs = this.host.nowMs()
  }

  /** The peer has just dialled this node, so it is there: no need to wait out the pause. */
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
        this.welcomed(new Outbox(socket, TCP_LIMITS.peerQueueBytesMax, this.host.markDirty))
      },
      onFrame: (frame) => {
        this.answer(frame)
      },
      onEnd: (reason, refusal) => {
        if (refusal && reason !== this.lastRefusal)
          this.host.log.warn(
            `${this.peer.host}:${this.peer.port} is not node ${this.peer.nodeId} of this cluster: ${reason}.`,
          )
        if (refusal) this.lastRefusal = reason
        if (this.connection === connection) this.down()
        if (connection.isPortClosed && this.lastHeardMs !== null) this.host.portClosed(this.peer.nodeId)
      },
    })
    this.connection = connection
  }

  /**
   * One probe, with its time and its sequence number; also gives up a connection on which nothing is answered any more.
   */
  probe(): void {
    if (this.outbox === null) return
    const now = this.host.nowMs()
    this.askedMs = Math.min(this.askedMs, now)
    if (now - this.askedMs > TCP_LIMITS.deadAfterMs) {
      this.connection?.end('nothing was answered any more')
      return
    }
    this.send(
      HEAD_PING,
      new ByteWriter().varint(Math.max(CARRYING_PROBE + 1, Math.round(now * 1000))).varint(this.sequence + 1).bytes,
    )
  }

  statistics(): LinkStatistics {
    const now = this.host.nowMs()
    const connected = this.state === 'up' && now - this.askedMs <= TCP_LIMITS.probeTimeoutMs
    return {
      peerId: this.peer.nodeId,
      connected,
      rttMs: connected ? this.rttMs : null,
      bytesPerSecond: this.sent.perSecond(),
      silentForMs: this.lastHeardMs === null ? null : now - this.lastHeardMs,
      ...(this.state === 'up' && { keyExchange: this.keyExchange }),
      ...(this.tally.counts && { frames: this.tally.counts }),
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

  private welcomed(outbox: Outbox): void {
    this.lastRefusal = ''
    this.state = 'up'
    this.redialMs = TCP_LIMITS.redialMsMin
    this.rttMs = null
    this.askedMs = Infinity
    this.outbox = outbox
    this.sequence = 0
    this.probe()
  }

  private answer(frame: Uint8Array): void {
    if (frame[0] !== HEAD_PONG) return
    const reader = new ByteReader(frame, 1)
    const sentUs = reader.varint()
    // The sequence number comes back too.
    reader.varint()
    const now = this.host.nowMs()
    const measuredMs = now - sentUs / 1000
    if (sentUs === CARRYING_PROBE || !reader.finished || measuredMs < -1 || measuredMs > TCP_LIMITS.deadAfterMs * 2)
      return
    const rttMs = Math.max(0, measuredMs)
    this.rttMs = this.rttMs === null ? rttMs : this.rttMs + RTT_GAIN * (rttMs - this.rttMs)
    this.askedMs = Infinity
    this.host.heard(this.peer.nodeId)
  }

  private down(): void {
    this.connection = null
    this.outbox = null
    this.rttMs = null
    this.lanes.clear()
    if (this.state === 'closed') return
    // A new connection tells at once whether the peer is gone.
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
