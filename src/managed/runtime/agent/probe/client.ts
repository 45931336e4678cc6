/** One client of a probe: a session that moves between the members, with one request under way at a time. */
import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ConsistencyTestPlan } from '#contract/consistency-test'
import { SessionPositions } from '#managed/core/machine'
import type { Reply, SingleOperation } from '#managed/core/statemachine'
import { atLevel, operateOnce, query, type OperationClient } from '../../client'
import type { Recording } from './record'

/** A write waits this many times as long as a read: an unknown outcome tells the checker little. */
const WRITE_PATIENCE = 3
/** No value of a probe is longer. */
const VALUE_BYTES_MAX = 64
/** How often a write is offered to a member that does not lead. */
const OFFER_EVERY_MS = 10

type Ending = 'ok' | 'fail' | 'info'

const textOf = (value: Uint8Array): string => Buffer.from(value.subarray(0, VALUE_BYTES_MAX)).toString()

interface Shown {
  readonly values: readonly string[]
  /** Replaces these values. Null unless the cluster keeps siblings. */
  readonly context: string | null
}

/** Null if the reply is no answer to a read. */
function shownIn(reply: Reply): Shown | null {
  if (reply.kind === 'versions')
    return {
      values: reply.versions.flatMap(({ value }) => (value === null ? [] : [textOf(value)])).sort(),
      context: reply.context,
    }
  if (reply.kind === 'value') return { values: [textOf(reply.value)], context: null }
  return reply.kind === 'not-found' ? { values: [], context: null } : null
}

/** Returns the members that hold the key: with shards, those of its group. */
export const holdersOf = (cluster: OperationClient, { holders }: ConsistencyTestPlan, key: string): readonly string[] =>
  cluster.shards?.membersOf(key) ?? holders

export class ProbeClient {
  readonly number: number
  private readonly cluster: OperationClient
  private readonly plan: ConsistencyTestPlan
  private readonly recording: Recording
  private readonly positions = new SessionPositions()
  /** What the last read of each key showed. */
  private readonly seen = new Map<string, Shown>()
  /** A member that gave no answer is left alone for a moment, so that the others still get load. */
  private readonly avoidedUntilMs = new Map<string, number>()
  private writes = 0
  /** Who answered the latest request. */
  private by: readonly string[] = []

  constructor(number: number, cluster: OperationClient, plan: ConsistencyTestPlan, recording: Recording) {
    this.number = number
    this.cluster = cluster
    this.plan = plan
    this.recording = recording
  }

  /** Returns null if no answer came. */
  async get(key: string, member = this.drawMember(key)): Promise<readonly string[] | null> {
    const { keepsSiblings, patienceMs } = this.plan
    const complete = this.recording.invoke(this.number, 'get', key, null)
    const outcome = await query(
      this.at(member),
      { kind: keepsSiblings ? 'versions' : 'get', key },
      this.cluster.nowMs() + patienceMs,
    )
    const shown = outcome.kind === 'answered' ? shownIn(outcome.reply) : null
    if (shown === null) this.avoid(member)
    else this.seen.set(key, shown)
    complete(shown === null ? 'fail' : 'ok', (keepsSiblings ? shown?.values : shown?.values[0]) ?? null, this.by)
    return shown?.values ?? null
  }

  /** Writes a value that no other request writes. Among siblings it replaces those that this client read last. */
  async put(
    key: string,
    send = (operation: SingleOperation) => this.change(operation, this.drawMember(key)),
  ): Promise<void> {
    const text = `${this.number}-${++this.writes}`
    const [value, { values, context } = { values: [], context: null }] = [Buffer.from(text), this.seen.get(key)]
    const recorded = this.plan.keepsSiblings ? { value: text, replaces: values } : text
    const complete = this.recording.invoke(this.number, 'put', key, recorded)
    complete(
      await send(context === null ? { kind: 'put', key, value } : { kind: 'replace', key, value, context }),
      recorded,
      this.by,
    )
  }

  /**
   * Looks for a leader that answers after it was replaced. That lasts moments, during which ordinary writers still wait
   * for it. So this write is offered to the other members for a while, and then read at the leader of before.
   */
  async challenge(key: string, leader: string): Promise<void> {
    const others = holdersOf(this.cluster, this.plan, key).filter((each) => each !== leader)
    const untilMs = this.cluster.nowMs() + this.plan.patienceMs
    await this.put(key, async (operation) => {
      for (let turn = 0; this.cluster.nowMs() < untilMs; turn++) {
        const ending = await this.changeAt(others[turn % others.length], operation)
        if (ending !== 'fail') return ending
        await sleep(OFFER_EVERY_MS)
      }
      return this.changeAt(undefined, operation)
    })
    await this.get(key, leader)
  }

  /** Not part of the history. Returns true once the key is gone. */
  async remove(key: string, member: string): Promise<boolean> {
    return (await this.change({ kind: 'delete', key }, member)) === 'ok'
  }

  /** `wanted` counts only where every member takes writes. */
  private change(operation: SingleOperation, wanted: string | undefined): Promise<Ending> {
    return this.changeAt(this.cluster.isLeaderless === true ? wanted : undefined, operation)
  }

  private async changeAt(member: string | undefined, operation: SingleOperation): Promise<Ending> {
    const outcome = await operateOnce(
      this.at(member),
      operation,
      this.cluster.nowMs() + this.plan.patienceMs * (member === undefined ? WRITE_PATIENCE : 1),
    )
    if (outcome.kind === 'answered')
      return outcome.reply.kind === 'done' || outcome.reply.kind === 'not-found' ? 'ok' : 'fail'
    this.avoid(member)
    return outcome.kind === 'failed' ? 'fail' : 'info'
  }

  private at(member: string | undefined): OperationClient {
    this.by = []
    return atLevel(this.cluster, {
      level: this.plan.settings.consistency,
      positions: this.positions,
      member,
      onSource: ({ by }) => {
        this.by = by
      },
    })
  }

  /** Now and then it names none: the client library's own choice is tried too. */
  private drawMember(key: string): string | undefined {
    const members = holdersOf(this.cluster, this.plan, key).filter(
      (each) => (this.avoidedUntilMs.get(each) ?? 0) <= this.cluster.nowMs(),
    )
    return members[randomInt(members.length + 1)]
  }

  private avoid(member: string | undefined): void {
    if (member !== undefined)
      this.avoidedUntilMs.set(member, this.cluster.nowMs() + randomInt(2 * this.plan.patienceMs))
  }
}
