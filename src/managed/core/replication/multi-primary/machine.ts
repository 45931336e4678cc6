/**
 * One member of a multi-primary group. Every member accepts writes locally and propagates them asynchronously, in
 * causal order. This class dispatches ticks, requests and messages, and sends heartbeats and updates at the end of each
 * turn. See docs/internals/protocols/multi-primary.md.
 */
import { covers } from '../../clock'
import {
  frameRefused,
  hostStore,
  type Control,
  type ControlOutcome,
  type StoreConfig,
  type StoreMachine,
  type StoreOutput,
  type StoreRequest,
} from '../../machine'
import type { GroupObservation, ReportedMember } from '#core/observation'
import { KeyStore, warnOfClock, warnOfStranger } from '../keys'
import { describe } from './describe'
import { Desk } from './desk'
import { forgetDeletions, forgetUpdates } from './forgetting'
import { Inbox } from './inbox'
import { Member, type MultiPrimaryOptions } from './member'
import { changeMembers } from './membership'
import { decodeMessage, type Have, type Message } from './messages'
import type { Peer } from './peer'
import { refusalOf, spokenOf } from './refusal'
import { stageOf } from './roster'
import { Transfers } from './transfer'

const CONFIRM_AFTER_BYTES = 4096

export const multiPrimaryProtocol = (options: MultiPrimaryOptions) =>
  hostStore('multi-primary', (config, out) => new MultiPrimaryMachine(config, out, options))

export class MultiPrimaryMachine extends KeyStore implements StoreMachine {
  readonly member: Member
  readonly #inbox: Inbox
  readonly #desk: Desk
  readonly #transfers: Transfers
  #beats = 0

  constructor(config: StoreConfig, out: StoreOutput, options: MultiPrimaryOptions) {
    super()
    this.member = new Member(config, out, options)
    this.#inbox = new Inbox(this.member.replica)
    this.#desk = new Desk(this.member)
    this.#transfers = new Transfers(this.member)
  }

  get members(): readonly ReportedMember[] {
    return this.member.members
  }

  start(): void {
    this.member.seat()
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
    for (const peer of member.peers.values()) peer.isOwedHave = true
    forgetUpdates(member)
    forgetDeletions(member)
  }

  request(request: StoreRequest): void {
    this.#desk.request(request)
  }

  control(control: Control): ControlOutcome {
    return changeMembers(this.member, control)
  }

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
      member.learn(message.roster)
    const peer = member.peers.get(from)
    // Messages from or about a new member may arrive before a heartbeat has introduced it.
    if (!peer) return 'stranger'
    const spoken = spokenOf(message)
    const refusal = refusalOf(member.replica, message, spoken)
    if (refusal === 'unknown-member') {
      if (message.kind !== 'have') return 'stranger'
      warnOfStranger(member.out, from)
    }
    if (refusal !== null) member.out.tell(frameRefused(from, refusal))
    else if (
      message.kind === 'have' &&
      message.run === peer.said?.run &&
      message.beat <= peer.said.beat &&
      !member.isSilent(peer)
    )
      return 'late'
    else {
      if (covers(spoken, member.next)) member.doubt()
      this.#handle(peer, message, bytes.length)
    }
    return message.kind
  }

  #handle(peer: Peer, message: Message, bytes: number): void {
    const { member } = this
    switch (message.kind) {
      case 'updates':
        peer.unconfirmedBytes += bytes
        return this.#inbox.take(message.updates)
      case 'have':
        warnOfClock(member, peer.id, message.wallMs)
        peer.heard(message, member.ticks)
        return member.learn(message.roster)
      case 'want':
        return this.#transfers.serve(peer, message)
      case 'state':
        if (this.#transfers.take(peer, message, bytes)) this.#inbox.review()
    }
  }

  endTurn(): void {
    const { member } = this
    const { replica, peers, config } = member
    for (const peer of peers.values()) peer.reach(replica.applied)
    member.settle()
    this.#desk.review()
    for (const peer of peers.values()) {
      // A heartbeat introduces its sender, so a node that has not been added yet must not send the first one.
      if (!member.isFilled && peer.said === null) continue
      // No client waits for an acknowledgement, so it is delayed until the next heartbeat unless the sender's window
      // fills.
      if (
        peer.isOwedHave ||
        peer.unconfirmedBytes >=
          Math.min(CONFIRM_AFTER_BYTES, config.limits.appendBytesMax, config.limits.inflightBytesMax)
      ) {
        member.send(peer, this.#have(peer))
        peer.isOwedHave = false
        peer.unconfirmedBytes = 0
      }
      if (peer.said === null || member.isSilent(peer) || replica.backlog.count === 0) continue
      for (const updates of peer.batches(replica, config.limits)) member.send(peer, { kind: 'updates', updates })
    }
  }

  #have({ said }: Peer): Have {
    const {
      run,
      config,
      replica: { applied, backlog, roster },
    } = this.member
    return {
      kind: 'have',
      run,
      beat: ++this.#beats,
      wallMs: config.wallMs(),
      yourRun: said?.run ?? 0,
      yourWallMs: said?.wallMs ?? 0,
      vector: applied,
      forgotten: backlog.forgotten,
      waiting: this.#inbox.highest,
      roster,
    }
  }

  describe(): GroupObservation {
    return describe(this.member)
  }
}
