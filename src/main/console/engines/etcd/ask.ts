/** One round of questions to one member, at its own endpoint. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Access, AskOutcome, Member } from '../engine'
import { orAfter } from '../../time/or-after'
import { memberAt, type KnownMember } from '../membership'
import { everyFewRounds } from '../paced'
import { timed } from '../said'
import { Stalls } from '../stalls'
import { examineTransport, explain } from '../transport'
import type { Trouble } from '../trouble'
import type { EtcdAnswer, StatusRefusal } from './answer'
import { behindIn } from './availability'
import { ETCD } from './description'
import { EtcdEndpoint, type CallOutcome } from './endpoint'
import { fromGrpc, isStaleToken, refusalOf, withoutStatus } from './failure'
import { alarmsInHealth, statusFromPages } from './fallback'
import { DIAGNOSIS_EVERY_MS, TIMEOUTS_UNTIL_REDIAL } from './limits'
import { answerOf } from './observation'
import { MemberPages } from './pages'
import { parseDebugVars, type RaftStatus } from './progress'
import { NO_LEADER, type EtcdStatus, type MemberList } from './protocol'
import { TokenHolder } from './token'
import { VitalsReader } from './vitals'

export type ReadOutcome =
  | { readonly ok: true; readonly answer: EtcdAnswer }
  | { readonly ok: false; readonly trouble: Trouble }

type FailedStatus = CallOutcome<EtcdStatus> & { ok: false }

/** The share of the rest of a round that waiting for a token, or for the first metrics, may take. */
const WAIT_SHARE = 0.6
const shareOf = (deadlineMs: number): number => WAIT_SHARE * (deadlineMs - Date.now())

export class EtcdMemberConnection implements Member {
  readonly channel: EtcdEndpoint
  readonly #access: Access
  readonly #token: TokenHolder
  readonly #pages: MemberPages
  readonly #vitals: VitalsReader
  readonly #stalls = new Stalls()
  readonly #areVitalsDue = everyFewRounds()
  readonly #areAlarmsDue = everyFewRounds()
  readonly #areMembersDue = everyFewRounds('rarely')
  /** The list of the last round; null if that round gave none. */
  #members: EtcdAnswer['members'] = null
  #clusterId: string | null = null
  /** From /health; null if it has not shown them. */
  #alarms: readonly string[] | null = null
  #hasAnswered = false
  #diagnosis: { readonly about: string; readonly trouble: Trouble; readonly atMs: number } | null = null
  #diagnosing: Promise<Trouble> | null = null
  #timeoutsInARow = 0

  constructor(endpoint: string, access: Access) {
    this.channel = new EtcdEndpoint(endpoint, access)
    this.#access = access
    this.#token = new TokenHolder(this.channel, access)
    this.#pages = new MemberPages(endpoint, access)
    this.#vitals = new VitalsReader(this.#pages)
  }

  get token(): TokenHolder {
    return this.#token
  }

  close(): void {
    this.channel.close()
    this.#vitals.close()
  }

  async ask(timeoutMs: number, known: readonly KnownMember[] = []): Promise<AskOutcome> {
    const [before, deadlineMs] = [this.#members, Date.now() + timeoutMs]
    const read = await this.read(timeoutMs, known)
    this.#members = read.ok ? read.answer.members : null
    if (!read.ok) {
      this.#vitals.forget('not-measured')
      this.#stalls.forget()
      return read
    }
    if (this.#areVitalsDue()) void this.#vitals.refresh()
    // A single look needs the quota from the first reading, and the signs of life of peers from the second.
    if (this.#vitals.readings < 2) await orAfter(this.#vitals.refresh(), shareOf(deadlineMs), undefined)
    const measured = { ...read.answer, health: this.#vitals.latest }
    const { ids: stalled, recheckInMs } = this.#stalls.after(behindIn(measured), performance.now())
    const againInMs = this.#hasAnswered ? recheckInMs : 0
    this.#hasAnswered = true
    return {
      ok: true,
      answer: {
        ...answerOf(
          { ...measured, stalled, ...(this.#vitals.hasFailed && { portWithoutMetrics: this.#pages.port }) },
          known,
        ),
        ...(before !== null && before === this.#members && { repeatsMembers: true }),
        ...(againInMs !== null && { moreToTell: delay(againInMs) }),
      },
    }
  }

  /** In etcd's own words. */
  async read(timeoutMs: number, known: readonly KnownMember[] = []): Promise<ReadOutcome> {
    const deadlineMs = Date.now() + timeoutMs
    this.#token.known = known
    const held = await this.#token.get(Date.now() + shareOf(deadlineMs))
    if (held.kind === 'rejected') return { ok: false, trouble: held.trouble }
    const { status, rttMs } = await this.#timedStatus(deadlineMs)
    if (!status.ok) {
      const refusal = refusalOf(status.error, this.#access.auth !== null)
      if (refusal !== null) return this.#readWithoutStatus(refusal, rttMs, deadlineMs, known)
      const trouble = await this.#troubleOf(status, timeoutMs, deadlineMs)
      this.#countTimeout(trouble)
      return { ok: false, trouble }
    }
    this.#timeoutsInARow = 0
    const { leader, header, raftTerm } = status.value
    this.#clusterId = header.cluster_id
    this.#pages.memberId = header.member_id
    const follows = leader !== NO_LEADER && leader !== header.member_id
    const repeated = !this.#areMembersDue(known, header.member_id, leader, raftTerm) && follows ? this.#members : null
    const [members, raft] = await Promise.all([
      repeated ?? this.#listMembers(deadlineMs).then((list) => list?.members ?? null),
      follows ? null : this.#readRaft(deadlineMs),
    ])
    this.#diagnosis = null
    return { ok: true, answer: { status: status.value, members, raft, rttMs } }
  }

  /** The refusal shows that the member is alive, and its pages need no user. */
  async #readWithoutStatus(
    refusal: StatusRefusal,
    rttMs: number,
    deadlineMs: number,
    known: readonly KnownMember[],
  ): Promise<ReadOutcome> {
    const { endpoint } = this.channel
    this.#timeoutsInARow = 0
    const list = await this.#listMembers(deadlineMs)
    this.#clusterId = list?.header?.cluster_id ?? this.#clusterId
    this.#pages.memberId = list?.header?.member_id ?? memberAt(known, endpoint)?.id ?? null
    await orAfter(this.#vitals.refresh(), shareOf(deadlineMs), undefined)
    const [raft] = await Promise.all([this.#readRaft(deadlineMs), this.#readAlarms(deadlineMs)])
    const { metrics } = this.#vitals.latest
    const status = metrics && statusFromPages(metrics, raft, this.#clusterId, this.#alarms ?? [])
    if (status === null) return { ok: false, trouble: withoutStatus(endpoint, refusal) }
    return {
      ok: true,
      answer: { status, members: list?.members ?? null, raft, rttMs, refusal, areAlarmsUnknown: this.#alarms === null },
    }
  }

  async #readAlarms(deadlineMs: number): Promise<void> {
    if (!this.#areAlarmsDue(this.#vitals.readings)) return
    this.#alarms = alarmsInHealth(
      (await this.#pages.read('/health?serializable=true', deadlineMs - Date.now()))?.text ?? '',
    )
  }

  /** Behind a load balancer the page may come from another member. */
  async #readRaft(deadlineMs: number): Promise<RaftStatus | null> {
    const raft = parseDebugVars((await this.#pages.read('/debug/vars', deadlineMs - Date.now()))?.text ?? '')
    const { memberId } = this.#pages
    return memberId === null || (raft?.id ?? memberId) === memberId ? raft : null
  }

  async #listMembers(deadlineMs: number): Promise<MemberList | null> {
    const listed = await this.#withToken((token) => this.channel.memberList(token, deadlineMs), deadlineMs)
    return listed.ok ? listed.value : null
  }

  #countTimeout(trouble: Trouble): void {
    this.#timeoutsInARow = trouble.reachability === 'timeout' ? this.#timeoutsInARow + 1 : 0
    if (this.#timeoutsInARow < TIMEOUTS_UNTIL_REDIAL) return
    this.#timeoutsInARow = 0
    this.channel.redial()
  }

  /** `rttMs` is the duration of one call on a standing connection, without any login. */
  async #timedStatus(
    deadlineMs: number,
  ): Promise<{ readonly status: CallOutcome<EtcdStatus>; readonly rttMs: number }> {
    let rttMs = 0
    const call = async (token: string | null): Promise<CallOutcome<EtcdStatus>> => {
      const stood = this.channel.connected
      const answer = await timed(() => this.channel.status(token, deadlineMs))
      rttMs = answer.rttMs
      return stood || !this.channel.connected ? answer.value : call(token)
    }
    return { status: await this.#withToken(call, deadlineMs), rttMs }
  }

  async #withToken<Value>(
    call: (token: string | null) => Promise<CallOutcome<Value>>,
    deadlineMs: number,
  ): Promise<CallOutcome<Value>> {
    const state = this.#token.state
    const token = state.kind === 'held' ? state.token : null
    const first = await call(token)
    if (first.ok || token === null || !isStaleToken(first.error)) return first
    this.#token.drop(token)
    const renewed = await this.#token.get(Date.now() + shareOf(deadlineMs))
    return renewed.kind === 'held' ? call(renewed.token) : first
  }

  /**
   * A failure whose text says too little is looked into; what is found in time is told now, else with the next round.
   */
  async #troubleOf(outcome: FailedStatus, timeoutMs: number, deadlineMs: number): Promise<Trouble> {
    const { vague, ...trouble } = fromGrpc(this.channel.endpoint, outcome.error, 'status', timeoutMs)
    if (!vague) return trouble
    const about = outcome.error.details
    const now = Date.now()
    const known = this.#diagnosis
    if (known !== null && known.about === about && Math.abs(now - known.atMs) < DIAGNOSIS_EVERY_MS) return known.trouble
    this.#diagnosing ??= this.#diagnose(about, trouble, timeoutMs).finally(() => {
      this.#diagnosing = null
    })
    return orAfter(this.#diagnosing, deadlineMs - now, trouble)
  }

  async #diagnose(about: string, grpc: Trouble, timeoutMs: number): Promise<Trouble> {
    const { endpoint } = this.channel
    const trouble = explain(ETCD, endpoint, await examineTransport(ETCD, endpoint, this.#access, timeoutMs), grpc)
    this.#diagnosis = { about, trouble, atMs: Date.now() }
    return trouble
  }
}
