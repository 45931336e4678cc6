/** The clients of one run. They send requests as those of a consistency test do, and record the operation history. */
import { randomBytes } from 'node:crypto'
import { textOf } from '#core/base'
import { HistoryRecorder, type Value } from '#managed/core/checker'
import { SessionPositions, type Level } from '#managed/core/machine'
import { levelsOf } from '#managed/core/protocols'
import type { Reply } from '#managed/core/statemachine'
import { atLevel, connectCluster, operateOnce, query, type OperationClient } from '#managed/runtime/client'
import { readCredentials } from '#trust/credentials'
import { SHORT_TIMEOUT_MS, type RequestStep, type RealOperation } from '#managed/theory'
import { TEST_CLUSTER_LIMITS, RunAbortedError, type TestCluster } from './test-cluster'
import { sleep } from '../../platform/time/wait'

/** Delay between repeated requests of a client. */
const RETRY_DELAY_MS = 50

/** Returns null for a key without a value, and a list for siblings. */
function valueOf(reply: Reply): Value {
  const number = (bytes: Uint8Array | null): Value => bytes && Number(Buffer.from(bytes).toString())
  if (reply.kind === 'versions') return reply.versions.map(({ value }) => number(value))
  return reply.kind === 'value' ? number(reply.value) : null
}

export class ScenarioClients {
  private readonly bench: TestCluster
  private readonly cluster: OperationClient
  private readonly strongestLevel: Level
  private readonly startedAtMs: number
  /** Runs that share a cluster do not see each other's keys. */
  private readonly prefix = `${randomBytes(4).toString('hex')}/`
  private readonly recorder = new HistoryRecorder()
  private readonly nodes: string[] = []
  private readonly sessions = new Map<string, SessionPositions>()
  private written = 0

  constructor(bench: TestCluster, startedAtMs: number) {
    const { nodes, protocol, options, credentialsFile } = bench.state
    const credentials = readCredentials(credentialsFile)
    if (!credentials.ok) throw new RunAbortedError(textOf(credentials.error, 'message'))
    this.bench = bench
    this.startedAtMs = startedAtMs
    this.strongestLevel = levelsOf(protocol, options, nodes.length)[0] ?? 'eventual'
    this.cluster = connectCluster({
      credentials: credentials.value,
      protocol,
      members: nodes.map(({ nodeId, address, port }) => ({ nodeId, host: address, port })),
    })
  }

  operations(): readonly RealOperation[] {
    return this.recorder
      .history()
      .operations.map((operation) => ({ ...operation, node: this.nodes[operation.index] ?? '?' }))
  }

  /** Aborts the requests in flight. */
  close(): void {
    this.cluster.close()
  }

  /** Sends the requests of a step. One that must succeed is retried, for example after an election. */
  async runRequestStep(step: RequestStep): Promise<void> {
    for (const key of step.keys) {
      for (
        const endMs = performance.now() + TEST_CLUSTER_LIMITS.patienceMs;
        performance.now() < endMs;
        await this.bench.pause(RETRY_DELAY_MS)
      ) {
        const value = await this.request(step, key)
        if (step.mayFail === true || (value !== undefined && (value !== null || step.untilFound !== true))) break
      }
    }
  }

  /** Writes one value after another. No write is retried. */
  async writeWhile(shouldContinue: () => boolean): Promise<void> {
    while (shouldContinue()) {
      await this.request({ do: 'ask', client: 'Ann', f: 'write', keys: [] }, 'x')
      await sleep(RETRY_DELAY_MS)
    }
  }

  /** Returns undefined if there was no response. */
  private async request(
    { client, f, at, level = this.strongestLevel, hasSession = true, mayFail = false }: RequestStep,
    key: string,
  ): Promise<Value | undefined> {
    const positions = (hasSession && this.sessions.get(client)) || new SessionPositions()
    if (hasSession) this.sessions.set(client, positions)
    const input = f === 'write' ? ++this.written : null
    const index = this.recorder.invoke(client, f, key, input, Date.now() - this.startedAtMs)
    if (at !== undefined) this.nodes[index] = at
    const view = atLevel(this.cluster, {
      level,
      positions,
      member: at,
      onSource: ({ by }) => {
        this.nodes[index] = by.join(', ')
      },
    })
    const deadlineMs = view.nowMs() + (mayFail ? SHORT_TIMEOUT_MS : TEST_CLUSTER_LIMITS.patienceMs)
    const outcome =
      input === null
        ? await query(
            view,
            { kind: this.bench.state.options.conflicts === 'siblings' ? 'versions' : 'get', key: this.prefix + key },
            deadlineMs,
          )
        : await operateOnce(
            view,
            { kind: 'put', key: this.prefix + key, value: Buffer.from(String(input)) },
            deadlineMs,
          )
    const value = outcome.kind === 'answered' ? valueOf(outcome.reply) : undefined
    const completion = value !== undefined ? 'ok' : input === null || outcome.kind === 'failed' ? 'fail' : 'info'
    this.recorder.complete(index, completion, input === null ? value : null, Date.now() - this.startedAtMs)
    return value
  }
}
