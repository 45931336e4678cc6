/** The clients' side of a probe: load until the console ends it, the last reads, the removal of the keys, the verdict. */
import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ToAgent } from '../../../contract/agent'
import { PROBE_LIMITS, type ProbeNews, type ProbePlan } from '../../../contract/probe'
import type { OperationClient } from '../../client'
import type { ConsoleChannel } from '../console-channel'
import { ProbeClient } from './client'
import { findingOf } from './finding'
import { Recording } from './record'

const LIMITS = {
  tellEveryMs: 200,
  /** The clients share few keys, and move on: a key that is written for ever would hide a write that was lost. */
  keysAtOnce: 3, keyEveryMs: 1_000, keysMax: 60,
  /** How long the members have to come to the same values, and to remove the keys: after healing, and while somebody else's faults are in force. */
  waitMs: { 'whole': 40_000, 'disturbed': 4_000, 'given-up': 4_000 },
  retryPauseMs: 100,
} as const

type Ending = Extract<ToAgent, { kind: 'end-probe' }>['cluster']

export class Prober {
  private readonly cluster: OperationClient
  private readonly plan: ProbePlan
  private readonly channel: ConsoleChannel
  private readonly beganMs = performance.now()
  private readonly recording = new Recording(() => this.elapsedMs())
  private isLoading = true
  private ending: Ending = 'whole'
  private readonly done: Promise<void>

  constructor(cluster: OperationClient, plan: ProbePlan, channel: ConsoleChannel) {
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

  private tell(news: ProbeNews): void {
    this.channel.send({ kind: 'probe-news', news })
  }

  private elapsedMs(): number {
    return performance.now() - this.beganMs
  }

  private isGivenUp(): boolean {
    return this.ending === 'given-up'
  }

  private async run(): Promise<void> {
    const { cluster, plan, recording } = this
    const timer = setInterval(() => this.tellProgress(), LIMITS.tellEveryMs)
    this.tellProgress()
    // In the end every member is read, by two clients at least.
    const clients = Array.from({ length: Math.max(plan.settings.clients, plan.holders.length, 2) }, (_, number) => new ProbeClient(number, cluster, plan, recording))
    await Promise.all(clients.slice(0, plan.settings.clients).map((client) => this.load(client)))
    const touched = recording.history().operations.flatMap(({ f, outcome, key }) => (f === 'put' && outcome !== 'fail' && typeof key === 'string' ? [key] : []))
    const keys = [...new Set(touched)]
    const silent = await this.settle(clients, keys)
    const keysLeft = await this.removeKeys(keys)
    clearInterval(timer)
    cluster.close()
    this.tellProgress()
    this.tell({ kind: 'cleared', keysLeft })
    if (this.isGivenUp()) return
    // Judging blocks this process.
    await new Promise<void>((flushed) => this.channel.flush(flushed))
    const { finding, smallest } = findingOf(recording, plan, this.ending === 'whole' ? silent : [])
    this.tellLines('smallest', recording.linesOf(smallest))
    this.tell({ kind: 'judged', finding })
  }

  private async load(client: ProbeClient): Promise<void> {
    const { prefix, settings: { consistency, seconds, clients, ratePerSecond } } = this.plan
    const everyMs = 1_000 * clients / Math.min(ratePerSecond, PROBE_LIMITS.requestsMax / seconds)
    const keyEveryMs = Math.max(LIMITS.keyEveryMs, seconds * 1_000 / LIMITS.keysMax)
    // Some clients seldom write: they go on reading while the others wait for a leader.
    const writeShare = client.number % 4 === 3 ? 0.05 : 0.45
    const challenges = consistency === 'strong' && client.number % 4 === 2
    for (let dueMs = everyMs * client.number / clients; this.isLoading;) {
      const nowMs = this.elapsedMs()
      if (nowMs < dueMs) {
        await sleep(Math.min(dueMs - nowMs, LIMITS.retryPauseMs))
        continue
      }
      const key = `${prefix}k${Math.floor(nowMs / keyEveryMs) + randomInt(LIMITS.keysAtOnce)}`
      const writes = dueMs === 0 || Math.random() < writeShare
      const leader = challenges ? this.cluster.leader() : null
      if (leader === null) await (writes ? client.put(key) : client.get(key))
      else await client.challenge(key, leader)
      dueMs = this.elapsedMs() < seconds * 1_000 ? Math.max(dueMs + everyMs * (leader === null ? 1 : 2), nowMs) : Infinity
    }
  }

  /** Every client reads every key at a member of its own, until all read the same or the time is up. Returns the members that gave no answer by then. */
  private async settle(clients: readonly ProbeClient[], keys: readonly string[]): Promise<readonly string[]> {
    const { holders, keepsSiblings } = this.plan
    const sinceMs = this.elapsedMs()
    let members = holders
    const readsAlike = async (key: string): Promise<boolean> => {
      while (members.length > 0 && !this.isGivenUp()) {
        const isLastRound = this.elapsedMs() - sinceMs > LIMITS.waitMs[this.ending]
        const read = await Promise.all(clients.map((client) => client.get(key, members[client.number % members.length])))
        if (read.every((values) => values !== null && values.join() === read[0]?.join())) return true
        if (!isLastRound) await sleep(LIMITS.retryPauseMs)
        else if (!read.includes(null)) return false
        else members = members.filter((_, at, { length }) => read.every((values, client) => values !== null || client % length !== at))
      }
      return false
    }
    for (const key of keys) {
      const isAlike = await readsAlike(key)
      // Members that are kept apart owe no convergence, and a silent one may hold a sibling.
      const isFinal = members.length === holders.length ? isAlike || this.ending === 'whole' : isAlike && !keepsSiblings
      if (!isFinal) this.recording.leaveOpen(clients.length, key, keepsSiblings)
    }
    return holders.filter((each) => !members.includes(each))
  }

  /** Returns how many keys may be left. Without a leader each member is asked, since it removes only the versions that it holds. */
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
    for (let at = 0; at < text.length; at += PROBE_LIMITS.linesCharactersMax) this.tell({ kind: 'lines', file, text: text.slice(at, at + PROBE_LIMITS.linesCharactersMax) })
  }
}
