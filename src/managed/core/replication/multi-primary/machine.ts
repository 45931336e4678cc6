/**
 * One member of a multi-primary group. Every member accepts writes locally and propagates them asynchronously, in
 * causal order. This class dispatches ticks, requests and messages, and sends heartbeats and updates at the end of each
 * turn. See docs/internals/protocols/multi-primary.md.
 *
 * A _turn_ is one batch of inputs, after which their effects are executed. On the wire, `have` is the heartbeat, `want`
 * requests a chunk of a state transfer, and `state` carries one. The _roster_ is the membership list, in which each id
 * has a stage: `member`, `leaving` or `removed`. A _run_ is a random id of one process start, which peers' heartbeats
 * echo as `yourRun`. `beat` numbers the heartbeats within a run. The _backlog_ holds the applied updates that some peer
 * may still lack.
 */
import { covers } from '../../clock'
import {
  frameRefused,
  hostLeaderless,
  type Control,
  type ControlOutcome,
  type LeaderlessConfig,
  type LeaderlessMachine,
  type LeaderlessOutput,
  type LeaderlessRequest,
} from '../../machine'
import type { GroupObservation, ReportedMember } from '#core/observation'
import { KeyStore, checkClockSkew, warnUnknownMember } from '../keys'
import { describe } from './describe'
import { ClientRequests } from './client-requests'
import { purgeTombstones, purgeUpdates } from './purge'
import { Inbox } from './inbox'
import { Member, type MultiPrimaryOptions } from './member'
import { changeMembers } from './membership'
import { decodeMessage, type Heartbeat, type Message } from './messages'
import type { Peer } from './peer'
import { validateMessage, referencedUpdates } from './validate'
import { stageOf } from './roster'
import { Transfers } from './transfer'

const ACK_AFTER_BYTES = 4096

export const multiPrimaryProtocol = (options: MultiPrimaryOptions) =>
  hostLeaderless('multi-primary', (config, out) => new MultiPrimaryMachine(config, out, options))

export class MultiPrimaryMachine extends KeyStore implements LeaderlessMachine {
  readonly member: Member
  readonly #inbox: Inbox
  readonly #requests: ClientRequests
  readonly #transfers: Transfers
  #heartbeats = 0

  constructor(config: LeaderlessConfig, out: LeaderlessOutput, options: MultiPrimaryOptions) {
    super()
    this.member = new Member(config, out, options)
    this.#inbox = new Inbox(this.member.replica)
    this.#requests = new ClientRequests(this.member)
    this.#transfers = new Transfers(this.member)
  }

  get members(): readonly ReportedMember[] {
    return this.member.members
  }

  start(): void {
    this.member.syncPeers()
    this.endTurn()
  }

  tick(): void {
    const { member } = this
    const { electionTicks } = member.config.timing
    if (++member.ticks % electionTicks === 0) {
      for (const peer of member.peers.values()) peer.retry(member.replica)
      this.#transfers.retry()
    }
    // Missed heartbeats trigger no election, so two per election timeout are enough.
    if (member.ticks % Math.ceil(electionTicks / 2) !== 0) return
    for (const peer of member.peers.values()) peer.isHeartbeatDue = true
    purgeUpdates(member)
    purgeTombstones(member)
  }

  request(request: LeaderlessRequest): void {
    this.#requests.request(request)
  }

  control(control: Control): ControlOutcome {
    return changeMembers(this.member, control)
  }

  /**
   * Returns a label for metrics: the message kind, `stranger` if it involves an unknown member, or `late` for an
   * outdated heartbeat. Null if it is malformed.
   */
  receive(from: string, bytes: Uint8Array): string | null {
    const { member } = this
    const message = decodeMessage(bytes)
    if (message === null) return null
    // Accept the roster of an unknown sender: every known peer may have been replaced while this member was offline.
    if (
      message.kind === 'have' &&
      stageOf(member.replica.roster, from) === undefined &&
      stageOf(message.roster, from) !== undefined
    )
      member.mergeRoster(message.roster)
    const peer = member.peers.get(from)
    // Messages from or about a new member may arrive before a heartbeat has introduced it.
    if (!peer) return 'stranger'
    const referenced = referencedUpdates(message)
    const refusal = validateMessage(member.replica, message, referenced)
    if (refusal === 'unknown-member') {
      if (message.kind !== 'have') return 'stranger'
      warnUnknownMember(member.out, from)
    }
    if (refusal !== null) member.out.emit(frameRefused(from, refusal))
    else if (
      message.kind === 'have' &&
      message.run === peer.lastHeartbeat?.run &&
      message.beat <= peer.lastHeartbeat.beat &&
      !member.isSilent(peer)
    )
      return 'late'
    else {
      // The peer knows an update with the id that this member would use next, so the local disk may be an old copy.
      if (covers(referenced, member.next)) member.suspectStaleDisk()
      this.#handle(peer, message, bytes.length)
    }
    return message.kind
  }

  #handle(peer: Peer, message: Message, bytes: number): void {
    const { member } = this
    switch (message.kind) {
      case 'updates':
        peer.unackedBytes += bytes
        return this.#inbox.receive(message.updates)
      case 'have':
        checkClockSkew(member, peer.id, message.wallMs)
        peer.handleHeartbeat(message, member.ticks)
        return member.mergeRoster(message.roster)
      case 'want':
        return this.#transfers.serve(peer, message)
      case 'state':
        if (this.#transfers.receive(peer, message, bytes)) this.#inbox.recheck()
    }
  }

  endTurn(): void {
    const { member } = this
    const { replica, peers, config } = member
    for (const peer of peers.values()) peer.updateCaughtUp(replica.applied)
    member.advanceStartup()
    this.#requests.recheck()
    for (const peer of peers.values()) {
      // A heartbeat introduces its sender, so a node that has not been added yet must not send the first one.
      if (!member.isInitialized && peer.lastHeartbeat === null) continue
      // No client waits for an acknowledgement, so it is delayed until the next heartbeat unless the sender's window
      // fills.
      if (
        peer.isHeartbeatDue ||
        peer.unackedBytes >= Math.min(ACK_AFTER_BYTES, config.limits.appendBytesMax, config.limits.inflightBytesMax)
      ) {
        member.send(peer, this.#heartbeatFor(peer))
        peer.isHeartbeatDue = false
        peer.unackedBytes = 0
      }
      if (peer.lastHeartbeat === null || member.isSilent(peer) || replica.backlog.count === 0) continue
      for (const updates of peer.batches(replica, config.limits)) member.send(peer, { kind: 'updates', updates })
    }
  }

  #heartbeatFor({ lastHeartbeat }: Peer): Heartbeat {
    const {
      run,
      config,
      replica: { applied, backlog, roster },
    } = this.member
    return {
      kind: 'have',
      run,
      beat: ++this.#heartbeats,
      wallMs: config.wallMs(),
      yourRun: lastHeartbeat?.run ?? 0,
      yourWallMs: lastHeartbeat?.wallMs ?? 0,
      vector: applied,
      purged: backlog.purged,
      waiting: this.#inbox.highest,
      roster,
    }
  }

  describe(): GroupObservation {
    return describe(this.member)
  }
}
