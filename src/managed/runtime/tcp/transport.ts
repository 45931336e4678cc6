import type { Socket } from 'node:net'
import { ByteWriter, type Result } from '#core/base'
import type { LinkStatistics, Transport } from '../ports'
import { Entrance } from '../handshake'
import { Clients } from './clients'
import { admit, refusalOf, type InboundHost } from './inbound'
import { TCP_LIMITS } from './limits'
import { CARRYING_PROBE, HEAD_DATA, HEAD_GROUP, HEAD_PING, Link, type LinkHost } from './link'
import type { Outbox } from './outbox'
import type { OutgoingRule, TcpMember, TcpOptions } from './types'

export class TcpTransport implements Transport {
  private readonly options: TcpOptions
  private readonly links = new Map<string, Link>()
  private readonly dirty = new Set<Outbox>()
  private readonly entrance: Entrance
  private readonly peers = new Map<string, Socket>()
  private readonly clients: Clients
  private readonly linkHost: LinkHost
  private rules: readonly OutgoingRule[] = []
  private flushScheduled = false
  private probeTimer: NodeJS.Timeout | null = null

  constructor(options: TcpOptions) {
    this.options = options
    this.clients = new Clients(options.log)
    const markDirty = (outbox: Outbox): void => {
      this.dirtied(outbox)
    }
    this.linkHost = {
      ...options,
      markDirty,
      heard: (peerId) => {
        this.links.get(peerId)?.heardFrom()
      },
      // While the peer's own connection stands, it lives, or its last frames are still to be read.
      portClosed: (peerId) => {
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
    this.entrance = new Entrance({
      credentials,
      protocol,
      log,
      refusalOf: (hello) => refusalOf(hello, inbound),
      admit: (hello, socket) => admit(hello, socket, inbound),
    })
  }

  /** Listens, and begins to dial the peers. Gives the port. */
  async start(): Promise<Result<number, 'port-in-use' | 'bad-start'>> {
    const { host, port } = this.options.listen
    const listening = await this.entrance.listen(host, port)
    if (!listening.ok) return listening
    for (const link of this.links.values()) link.dial()
    this.setResting(false)
    return listening
  }

  /** Resting members measure their round trips less often. */
  setResting(isResting: boolean): void {
    if (this.probeTimer) clearInterval(this.probeTimer)
    this.probeTimer = setInterval(
      () => {
        for (const link of this.links.values()) link.probe()
      },
      isResting ? TCP_LIMITS.restingProbeIntervalMs : TCP_LIMITS.probeIntervalMs,
    )
  }

  get hasRules(): boolean {
    return this.rules.length > 0
  }

  /** Connections that ended without proof of who was there, since the start. */
  get strangers(): number {
    return this.entrance.strangers
  }

  send(to: string, frame: Uint8Array): void {
    this.links.get(to)?.send(HEAD_DATA, frame)
  }

  /** The same links for the frames of one group. `send` is that of group 0. */
  of(group: number): Transport {
    return group === 0
      ? this
      : {
          send: (to, frame) => {
            this.links.get(to)?.send(HEAD_GROUP, new ByteWriter().varint(group).raw(frame).bytes)
          },
          statistics: () => this.statistics(),
        }
  }

  /** Sends a frame of one of many busy groups. They take turns on the link, and each keeps its order. */
  sendInTurn(to: string, group: number, frame: Uint8Array): void {
    this.links.get(to)?.lanes.send(group, frame)
  }

  /**
   * Sends a frame that members of earlier versions ignore. A frame of `of` would make them hang up, or raise an alarm.
   */
  sendOptional(to: string, group: number, frame: Uint8Array): void {
    this.links.get(to)?.send(HEAD_PING, new ByteWriter().varint(CARRYING_PROBE).varint(group).raw(frame).bytes)
  }

  /**
   * Whom to dial and to let in from now on. A link whose peer is where it was is left alone; one that is not wanted any
   * more is closed.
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
      if (this.probeTimer) link.dial()
    }
  }

  /** Replaces all rules in force. Peers not named are left alone. */
  setRules(rules: readonly OutgoingRule[]): void {
    this.rules = rules
    for (const [peerId, link] of this.links) link.setRule(rules.find((rule) => rule.to === peerId) ?? null)
  }

  /** Writes out what this turn of the event loop queued. Happens by itself when the turn ends. */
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

  /** Refuses what is new, sends what is queued, and closes everything. */
  close(closed: () => void): void {
    if (this.probeTimer) clearInterval(this.probeTimer)
    this.flush()
    for (const link of this.links.values()) link.close()
    this.entrance.close((socket) => this.clients.has(socket), closed)
  }

  private dirtied(outbox: Outbox): void {
    this.dirty.add(outbox)
    if (this.flushScheduled) return
    this.flushScheduled = true
    setImmediate(() => {
      this.flushScheduled = false
      this.flush()
    })
  }
}
