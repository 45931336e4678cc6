/**
 * A node's network transport: one listener for peers and clients, and one outgoing link per peer, shared by all groups.
 * Writes are batched per turn of the event loop.
 *
 * A link rule is an injected network fault. An `Outbox` is a connection's send buffer, and is dirty until flushed.
 */
import type { Socket } from 'node:net'
import { ByteWriter, type Result } from '#core/base'
import type { LinkStatistics, Transport } from '../ports'
import { Listener } from '../handshake'
import { Clients } from './clients'
import { admit, refusalOf, type InboundHost } from './inbound'
import { TCP_LIMITS } from './limits'
import { PIGGYBACK_TIMESTAMP, HEAD_DATA, HEAD_GROUP, HEAD_PING, Link, type LinkHost } from './link'
import type { Outbox } from './outbox'
import type { OutgoingRule, TcpMember, TcpOptions } from './types'

export class TcpTransport implements Transport {
  private readonly options: TcpOptions
  private readonly links = new Map<string, Link>()
  private readonly dirty = new Set<Outbox>()
  private readonly listener: Listener
  private readonly peers = new Map<string, Socket>()
  private readonly clients: Clients
  private readonly linkHost: LinkHost
  private rules: readonly OutgoingRule[] = []
  private flushScheduled = false
  private pingTimer: NodeJS.Timeout | null = null

  constructor(options: TcpOptions) {
    this.options = options
    this.clients = new Clients(options.log)
    const markDirty = (outbox: Outbox): void => {
      this.scheduleFlush(outbox)
    }
    this.linkHost = {
      ...options,
      markDirty,
      onPong: (peerId) => {
        this.links.get(peerId)?.markReceived()
      },
      // While the peer's inbound connection is open, it is alive, or its last frames are still unread.
      onPortClosed: (peerId) => {
        if (!this.peers.has(peerId)) options.onGone?.(peerId)
      },
    }
    this.setMembers(options.members)
    const inbound: InboundHost = {
      ...options,
      linkTo: (peerId) => this.links.get(peerId),
      markDirty,
      clients: this.clients,
      peers: this.peers,
    }
    const { credentials, protocol, log } = options
    this.listener = new Listener({
      credentials,
      protocol,
      log,
      refusalOf: (hello) => refusalOf(hello, inbound),
      admit: (hello, socket) => admit(hello, socket, inbound),
    })
  }

  /** Listens, and starts dialling the peers. Resolves with the bound port. */
  async start(): Promise<Result<number, 'port-in-use' | 'bad-start'>> {
    const { host, port } = this.options.listen
    const listening = await this.listener.listen(host, port)
    if (!listening.ok) return listening
    for (const link of this.links.values()) link.dial()
    this.setQuiesced(false)
    return listening
  }

  /** Quiesced members ping less often. */
  setQuiesced(isQuiesced: boolean): void {
    if (this.pingTimer) clearInterval(this.pingTimer)
    this.pingTimer = setInterval(
      () => {
        for (const link of this.links.values()) link.ping()
      },
      isQuiesced ? TCP_LIMITS.quiescedPingIntervalMs : TCP_LIMITS.pingIntervalMs,
    )
  }

  get hasRules(): boolean {
    return this.rules.length > 0
  }

  /** Connections since the start that closed without completing the handshake. */
  get authFailures(): number {
    return this.listener.authFailures
  }

  send(to: string, frame: Uint8Array): void {
    this.links.get(to)?.send(HEAD_DATA, frame)
  }

  /** The transport of one group, over the shared links. This object's own `send` is for group 0. */
  forGroup(group: number): Transport {
    return group === 0
      ? this
      : {
          send: (to, frame) => {
            this.links.get(to)?.send(HEAD_GROUP, new ByteWriter().varint(group).raw(frame).bytes)
          },
          statistics: () => this.statistics(),
        }
  }

  /** Sends through the link's round-robin queues, for many busy groups. Each group's frames stay in order. */
  sendFairly(to: string, group: number, frame: Uint8Array): void {
    this.links.get(to)?.lanes.send(group, frame)
  }

  /**
   * Sends a frame that earlier versions ignore. Sent through `forGroup`, it would make them disconnect or raise an
   * alarm.
   */
  sendOptional(to: string, group: number, frame: Uint8Array): void {
    this.links.get(to)?.send(HEAD_PING, new ByteWriter().varint(PIGGYBACK_TIMESTAMP).varint(group).raw(frame).bytes)
  }

  /**
   * Sets the peers to dial and accept. Links to unchanged addresses stay; those of removed or moved peers are closed.
   */
  setMembers(members: readonly TcpMember[]): void {
    const wanted = new Map(
      members.filter(({ nodeId }) => nodeId !== this.options.credentials.name).map((member) => [member.nodeId, member]),
    )
    for (const [peerId, link] of this.links) {
      const member = wanted.get(peerId)
      if (member?.host === link.peer.host && member.port === link.peer.port) continue
      link.close()
      this.links.delete(peerId)
      this.peers.get(peerId)?.destroy()
      this.peers.delete(peerId)
    }
    for (const [peerId, member] of wanted) {
      if (this.links.has(peerId)) continue
      const link = new Link(this.linkHost, member)
      this.links.set(peerId, link)
      link.setRule(this.rules.find((rule) => rule.to === peerId) ?? null)
      if (this.pingTimer) link.dial()
    }
  }

  /** Replaces all link rules. Peers without a rule get no faults. */
  setRules(rules: readonly OutgoingRule[]): void {
    this.rules = rules
    for (const [peerId, link] of this.links) link.setRule(rules.find((rule) => rule.to === peerId) ?? null)
  }

  /** Writes the queued frames. Also runs automatically at the end of the event loop turn. */
  flush(): void {
    if (this.dirty.size === 0) return
    for (const outbox of this.dirty) {
      outbox.flush()
      this.clients.flushed(outbox)
    }
    this.dirty.clear()
  }

  statistics(): readonly LinkStatistics[] {
    return [...this.links.values()].map((link) => link.statistics())
  }

  /** Stops accepting, sends what is queued, and closes all connections. */
  close(closed: () => void): void {
    if (this.pingTimer) clearInterval(this.pingTimer)
    this.flush()
    for (const link of this.links.values()) link.close()
    this.listener.close((socket) => this.clients.has(socket), closed)
  }

  private scheduleFlush(outbox: Outbox): void {
    this.dirty.add(outbox)
    if (this.flushScheduled) return
    this.flushScheduled = true
    setImmediate(() => {
      this.flushScheduled = false
      this.flush()
    })
  }
}
