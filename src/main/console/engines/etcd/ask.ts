/** One round of questions to one member, at its own endpoint. */
import type { Access, AskOutcome, Member } from '../engine'
import { orAfter } from '../../time/or-after'
import { PageReader } from '../http'
import type { KnownMember } from '../membership'
import { everyFewRounds } from '../paced'
import { examineTransport, explain } from '../transport'
import type { Trouble } from '../trouble'
import { ETCD } from './description'
import { EtcdEndpoint, type CallOutcome } from './endpoint'
import { fromGrpc, isStaleToken } from './failure'
import { DIAGNOSIS_EVERY_MS, TIMEOUTS_UNTIL_REDIAL } from './limits'
import { answerOf, type EtcdAnswer } from './observation'
import { parseDebugVars } from './progress'
import { NO_LEADER, type EtcdStatus } from './protocol'
import { TokenHolder } from './token'
import { VitalsReader } from './vitals'

export type ReadOutcome = { readonly ok: true; readonly answer: EtcdAnswer } | { readonly ok: false; readonly trouble: Trouble }

type FailedStatus = CallOutcome<EtcdStatus> & { ok: false }
type TimedStatus = FailedStatus | { readonly ok: true; readonly value: EtcdStatus; readonly rttMs: number }

/** The share of a round that waiting for a token may take. */
const TOKEN_SHARE = 0.6

export class EtcdMemberConnection implements Member {
  readonly channel: EtcdEndpoint
  readonly #access: Access
  readonly #token: TokenHolder
  readonly #progress: PageReader
  readonly #vitals: VitalsReader
  readonly #areVitalsDue = everyFewRounds()
  readonly #areMembersDue = everyFewRounds('rarely')
  /** The list of the last round; null if that round gave none. */
  #members: EtcdAnswer['members'] = null
  #diagnosis: { readonly about: string; readonly trouble: Trouble; readonly atMs: number } | null = null
  #diagnosing: Promise<Trouble> | null = null
  #timeoutsInARow = 0

  constructor(endpoint: string, access: Access) {
    this.channel = new EtcdEndpoint(endpoint, access)
    this.#access = access
    this.#token = new TokenHolder(this.channel, access.auth)
    this.#progress = new PageReader(endpoint, access)
    this.#vitals = new VitalsReader(new PageReader(endpoint, access, { handshake: 'each-time' }))
  }

  get token(): TokenHolder {
    return this.#token
  }

  close(): void {
    this.channel.close()
    this.#progress.close()
    this.#vitals.close()
  }

  async ask(timeoutMs: number, known: readonly KnownMember[] = []): Promise<AskOutcome> {
    const before = this.#members
    const read = await this.read(timeoutMs, known)
    this.#members = read.ok ? read.answer.members : null
    if (!read.ok) {
      this.#vitals.forget('not-measured')
      return read
    }
    if (this.#areVitalsDue()) void this.#vitals.refresh()
    return { ok: true, answer: { ...answerOf({ ...read.answer, health: this.#vitals.latest }), ...(before !== null && before === this.#members && { repeatsMembers: true }) } }
  }

  /** In etcd's own words. */
  async read(timeoutMs: number, known: readonly KnownMember[] = []): Promise<ReadOutcome> {
    const deadlineMs = Date.now() + timeoutMs
    const held = await this.#token.get(Date.now() + timeoutMs * TOKEN_SHARE)
    if (held.kind === 'rejected') return { ok: false, trouble: held.trouble }
    const status = await this.#timedStatus(deadlineMs)
    if (!status.ok) {
      const trouble = await this.#troubleOf(status, timeoutMs, deadlineMs)
      this.#countTimeout(trouble)
      return { ok: false, trouble }
    }
    this.#timeoutsInARow = 0
    const { leader, header, raftTerm } = status.value
    const follows = leader !== NO_LEADER && leader !== header.member_id
    const repeated = !this.#areMembersDue(known, header.member_id, leader, raftTerm) && follows ? this.#members : null
    const [members, page] = await Promise.all([repeated ?? this.#listMembers(deadlineMs), follows ? null : this.#progress.read('/debug/vars', deadlineMs - Date.now())])
    const raft = parseDebugVars(page?.text ?? '')
    this.#diagnosis = null
    return { ok: true, answer: { status: status.value, members, raft, rttMs: status.rttMs } }
  }

  async #listMembers(deadlineMs: number): Promise<EtcdAnswer['members']> {
    const listed = await this.#withToken((token) => this.channel.memberList(token, deadlineMs), deadlineMs)
    return listed.ok ? listed.value : null
  }

  #countTimeout(trouble: Trouble): void {
    this.#timeoutsInARow = trouble.reachability === 'timeout' ? this.#timeoutsInARow + 1 : 0
    if (this.#timeoutsInARow < TIMEOUTS_UNTIL_REDIAL) return
    this.#timeoutsInARow = 0
    this.channel.redial()
  }

  /** The duration of a Status call on a standing connection. */
  async #timedStatus(deadlineMs: number): Promise<TimedStatus> {
    for (;;) {
      const stood = this.channel.connected
      const startedMs = performance.now()
      const outcome = await this.#withToken((token) => this.channel.status(token, deadlineMs), deadlineMs)
      if (!outcome.ok) return outcome
      const rttMs = Math.round((performance.now() - startedMs) * 1_000) / 1_000
      if (stood || !this.channel.connected) return { ok: true, value: outcome.value, rttMs }
    }
  }

  async #withToken<Value>(call: (token: string | null) => Promise<CallOutcome<Value>>, deadlineMs: number): Promise<CallOutcome<Value>> {
    const state = this.#token.state
    const token = state.kind === 'held' ? state.token : null
    const first = await call(token)
    if (first.ok || token === null || !isStaleToken(first.error)) return first
    this.#token.drop(token)
    const renewed = await this.#token.get(deadlineMs)
    return renewed.kind === 'held' ? call(renewed.token) : first
  }

  /** A failure whose text says too little is looked into; what is found in time is told now, else with the next round. */
  async #troubleOf(outcome: FailedStatus, timeoutMs: number, deadlineMs: number): Promise<Trouble> {
    const { vague, ...trouble } = fromGrpc(this.channel.endpoint, outcome.error, 'status', timeoutMs)
    if (!vague) return trouble
    const about = outcome.error.details
    const now = Date.now()
    const known = this.#diagnosis
    if (known !== null && known.about === about && Math.abs(now - known.atMs) < DIAGNOSIS_EVERY_MS) return known.trouble
    this.#diagnosing ??= this.#diagnose(about, trouble, timeoutMs).finally(() => { this.#diagnosing = null })
    return orAfter(this.#diagnosing, deadlineMs - now, trouble)
  }

  async #diagnose(about: string, grpc: Trouble, timeoutMs: number): Promise<Trouble> {
    const { endpoint } = this.channel
    const trouble = explain(ETCD, endpoint, await examineTransport(ETCD, endpoint, this.#access, timeoutMs), grpc)
    this.#diagnosis = { about, trouble, atMs: Date.now() }
    return trouble
  }
}
