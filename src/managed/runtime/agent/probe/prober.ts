/**
 * The clients' side of a probe: load until the console ends it, the last reads, the removal of the keys, the verdict.
 */
import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ToAgent } from '#contract/agent'
import {
  CONSISTENCY_TEST_LIMITS,
  type ConsistencyTestEvent,
  type ConsistencyTestPlan,
} from '#contract/consistency-test'
import { transact, type OperationClient } from '../../client'
import type { ConsoleChannel } from '../console-channel'
import { holdersOf, ProbeClient } from './client'
import { findingOf } from './finding'
import { bank, findingOfModel, listAppend, type Model, type Send } from './models'
import { Recording } from './record'

const LIMITS = {
  tellEveryMs: 200,
  /** The clients share few keys, and move on: a key that is written for ever would hide a write that was lost. */
  keysAtOnce: 3,
  keyEveryMs: 1_000,
  keysMax: 60,
  /**
   * How long the members have to come to the same values, and to remove the keys: after healing, and while somebody
   * else's faults are in force.
   */
  waitMs: { whole: 40_000, disturbed: 4_000, 'given-up': 4_000 },
  retryPauseMs: 100,
  /** A transaction waits this many times as long as a read. */
  transactionPatience: 3,
  keysPerRemoval: 200,
} as const

const MODELS = { 'list-append': listAppend, bank } as const

/** `judge` blocks for a while. */
interface Tried {
  readonly keysLeft: number
  readonly judge: () => ReturnType<typeof findingOf>
}

type Ending = Extract<ToAgent, { kind: 'end-probe' }>['cluster']

export class Prober {
  private readonly cluster: OperationClient
  private readonly plan: ConsistencyTestPlan
  private readonly channel: ConsoleChannel
  private readonly beganMs = performance.now()
  private readonly recording = new Recording(() => this.elapsedMs())
  private isLoading = true
  private ending: Ending = 'whole'
  private readonly done: Promise<void>

  constructor(cluster: OperationClient, plan: ConsistencyTestPlan, channel: ConsoleChannel) {
    this.cluster = cluster
    this.plan = plan
    this.channel = channel
    this.done = this.run()
  }

  end(ending: Ending): void {
    this.ending = ending
    this.isLoading = false
  }

  /** The console is gone: the keys are removed all the same. */
  stop(stopped: () => void): void {
    this.end('given-up')
    void this.done.then(stopped)
  }

  private tell(news: ConsistencyTestEvent): void {
    this.channel.send({ kind: 'probe-news', news })
  }

  private elapsedMs(): number {
    return performance.now() - this.beganMs
  }

  private isGivenUp(): boolean {
    return this.ending === 'given-up'
  }

  private async run(): Promise<void> {
    const timer = setInterval(() => this.tellProgress(), LIMITS.tellEveryMs)
    this.tellProgress()
    const { model } = this.plan.settings
    const { keysLeft, judge } = await (model === 'kv' ? this.tryKeys() : this.tryTransactions(MODELS[model]))
    clearInterval(timer)
    await this.cluster.shards?.settle()
    this.cluster.close()
    this.tellProgress()
    this.tell({ kind: 'cleared', keysLeft })
    if (this.isGivenUp()) return
    // Judging blocks this process.
    await new Promise<void>((flushed) => this.channel.flush(flushed))
    const { finding, smallest } = judge()
    this.tellLines('smallest', this.recording.linesOf(smallest))
    this.tell({ kind: 'judged', finding })
  }

  private async tryKeys(): Promise<Tried> {
    const { cluster, plan, recording } = this
    // In the end every member is read, by two clients at least.
    const clients = Array.from(
      { length: Math.max(plan.settings.clients, plan.holders.length, 2) },
      (_, number) => new ProbeClient(number, cluster, plan, recording),
    )
    await Promise.all(
      clients
        .slice(0, plan.settings.clients)
        .map((client) => this.load(client.number, (nowMs, isFirst) => this.askKey(client, nowMs, isFirst))),
    )
    const touched = recording
      .history()
      .operations.flatMap(({ f, outcome, key }) =>
        f === 'put' && outcome !== 'fail' && typeof key === 'string' ? [key] : [],
      )
    const keys = [...new Set(touched)]
    const silent = await this.settle(clients, keys)
    return {
      keysLeft: await this.removeKeys(keys),
      judge: () => findingOf(recording, plan, this.ending === 'whole' ? silent : []),
    }
  }

  private async tryTransactions(
    modelOf: (plan: ConsistencyTestPlan, send: Send, recording: Recording) => Model,
  ): Promise<Tried> {
    const { cluster, plan, recording } = this
    const send: Send = (parts) =>
      transact(
        cluster,
        { expect: [], read: [], write: [], ...parts },
        cluster.nowMs() + LIMITS.transactionPatience * plan.patienceMs,
      )
    const model = modelOf(plan, send, recording)
    let isPrepared = false
    while (this.isLoading && !(isPrepared = await model.prepare())) await sleep(LIMITS.retryPauseMs)
    await Promise.all(
      Array.from({ length: plan.settings.clients }, (_, client) =>
        this.load(client, () => model.step(client).then(() => 1)),
      ),
    )
    const isRead = isPrepared && !this.isGivenUp() && (await this.persist(() => model.readAll()))
    const left = [...model.keys()]
    await this.persist(async () => {
      while (
        left.length > 0 &&
        (await send({ write: left.slice(-LIMITS.keysPerRemoval).map((key) => ({ kind: 'delete', key })) })).kind ===
          'committed'
      )
        left.splice(-LIMITS.keysPerRemoval)
      return left.length === 0
    })
    return {
      keysLeft: left.length,
      judge: () => findingOfModel(model, recording.history(), isRead || this.ending !== 'whole'),
    }
  }

  /** Tries again until it succeeds, or the members have had their time. */
  private async persist(attempt: () => Promise<boolean>): Promise<boolean> {
    const sinceMs = this.elapsedMs()
    while (!(await attempt())) {
      if (this.elapsedMs() - sinceMs > LIMITS.waitMs[this.ending]) return false
      await sleep(LIMITS.retryPauseMs)
    }
    return true
  }

  /** Calls `step` at the rate of one client. `step` returns how many requests it has made. */
  private async load(client: number, step: (nowMs: number, isFirst: boolean) => Promise<number>): Promise<void> {
    const { seconds, clients, ratePerSecond } = this.plan.settings
    const everyMs = (1_000 * clients) / Math.min(ratePerSecond, CONSISTENCY_TEST_LIMITS.requestsMax / seconds)
    for (let dueMs = (everyMs * client) / clients; this.isLoading;) {
      const nowMs = this.elapsedMs()
      if (nowMs < dueMs) {
        await sleep(Math.min(dueMs - nowMs, LIMITS.retryPauseMs))
        continue
      }
      const requests = await step(nowMs, dueMs === 0)
      dueMs = this.elapsedMs() < seconds * 1_000 ? Math.max(dueMs + everyMs * requests, nowMs) : Infinity
    }
  }

  private async askKey(client: ProbeClient, nowMs: number, isFirst: boolean): Promise<number> {
    const {
      prefix,
      settings: { consistency, seconds },
    } = this.plan
    const keyEveryMs = Math.max(LIMITS.keyEveryMs, (seconds * 1_000) / LIMITS.keysMax)
    const key = `${prefix}k${Math.floor(nowMs / keyEveryMs) + randomInt(LIMITS.keysAtOnce)}`
    // Some clients rarely write: they go on reading while the others wait for a leader.
    const writes = isFirst || Math.random() < (client.number % 4 === 3 ? 0.05 : 0.45)
    const leader = consistency === 'strong' && client.number % 4 === 2 ? this.cluster.leader(key) : null
    if (leader === null) await (writes ? client.put(key) : client.get(key))
    else await client.challenge(key, leader)
    return leader === null ? 1 : 2
  }

  /**
   * Every client reads every key at a member of its own, until all read the same or the time is up. Returns the members
   * that gave no answer by then.
   */
  private async settle(clients: readonly ProbeClient[], keys: readonly string[]): Promise<readonly string[]> {
    const { holders, keepsSiblings } = this.plan
    const sinceMs = this.elapsedMs()
    const silent = new Set<string>()
    const readsAlike = async (key: string): Promise<boolean> => {
      while (!this.isGivenUp()) {
        const members = holdersOf(this.cluster, this.plan, key).filter((each) => !silent.has(each))
        if (members.length === 0) break
        const isLastRound = this.elapsedMs() - sinceMs > LIMITS.waitMs[this.ending]
        const read = await Promise.all(
          clients.map((client) => client.get(key, members[client.number % members.length])),
        )
        if (read.every((values) => values !== null && values.join() === read[0]?.join())) return true
        if (!isLastRound) await sleep(LIMITS.retryPauseMs)
        else if (!read.includes(null)) return false
        else
          for (const [at, member] of members.entries())
            if (read.some((values, client) => values === null && client % members.length === at)) silent.add(member)
      }
      return false
    }
    for (const key of keys) {
      const isAlike = await readsAlike(key)
      // Members that are kept apart owe no convergence, and a silent one may hold a sibling.
      const isFinal = silent.size === 0 ? isAlike || this.ending === 'whole' : isAlike && !keepsSiblings
      if (!isFinal) this.recording.leaveOpen(clients.length, key, keepsSiblings)
    }
    return holders.filter((each) => silent.has(each))
  }

  /**
   * Returns how many keys may be left. Without a leader each member is asked, since it removes only the versions that
   * it holds.
   */
  private async removeKeys(keys: readonly string[]): Promise<number> {
    const { cluster, plan, recording } = this
    const sinceMs = this.elapsedMs()
    const left = new Set<string>()
    const remove = async (key: string, member: string): Promise<unknown> => {
      // A session that has been elsewhere would wait for a member that is cut off.
      const client = new ProbeClient(0, cluster, plan, recording)
      while (!(await client.remove(key, member))) {
        if (this.elapsedMs() - sinceMs > LIMITS.waitMs[this.ending]) return left.add(key)
        await sleep(LIMITS.retryPauseMs)
      }
      return null
    }
    const members = cluster.isLeaderless === true ? plan.holders : plan.holders.slice(0, 1)
    for (const member of members) await Promise.all(keys.map((key) => remove(key, member)))
    return left.size
  }

  private tellProgress(): void {
    this.tellLines('history', this.recording.takeLines())
    this.tell({ kind: 'counted', atMs: Math.floor(this.elapsedMs()), counts: { ...this.recording.counts } })
  }

  private tellLines(file: 'history' | 'smallest', text: string): void {
    for (let at = 0; at < text.length; at += CONSISTENCY_TEST_LIMITS.linesCharactersMax)
      this.tell({ kind: 'lines', file, text: text.slice(at, at + CONSISTENCY_TEST_LIMITS.linesCharactersMax) })
  }
}
