/** The clients of one run: they ask the cluster as those of a probe do, and keep the history. */
import { randomBytes } from 'node:crypto'
import { HistoryRecorder, type Value } from '../../../core/checker'
import { SessionPositions, type Level } from '../../../core/machine'
import { levelsOf } from '../../../core/protocols'
import type { Reply } from '../../../core/statemachine'
import { atLevel, connectCluster, operateOnce, query, type OperationClient } from '../../../runtime/client'
import { readCredentials } from '../../../runtime/trust'
import { SHORT_PATIENCE_MS, type Ask, type RealOperation } from '../../../theory'
import { BENCH_LIMITS, Halt, type Bench } from './bench'

/** Between two requests of a client that repeats them. */
const PAUSE_MS = 50

/** Null for a key that holds nothing, and a list for siblings. */
function valueOf(reply: Reply): Value {
  const number = (bytes: Uint8Array | null): Value => bytes && Number(Buffer.from(bytes).toString())
  if (reply.kind === 'versions') return reply.versions.map(({ value }) => number(value))
  return reply.kind === 'value' ? number(reply.value) : null
}

export class Clients {
  private readonly bench: Bench
  private readonly cluster: OperationClient
  private readonly strongest: Level
  private readonly startedAtMs: number
  /** Runs that share a cluster do not see each other's keys. */
  private readonly prefix = `${randomBytes(4).toString('hex')}/`
  private readonly recorder = new HistoryRecorder()
  private readonly nodes: string[] = []
  private readonly sessions = new Map<string, SessionPositions>()
  private written = 0

  constructor(bench: Bench, startedAtMs: number) {
    const { nodes, protocol, options, credentialsFile } = bench.state
    const credentials = readCredentials(credentialsFile)
    if (!credentials.ok) throw new Halt(credentials.error.message)
    this.bench = bench
    this.startedAtMs = startedAtMs
    this.strongest = levelsOf(protocol, options, nodes.length)[0] ?? 'eventual'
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

  /** Ends the requests that are under way. */
  close(): void {
    this.cluster.close()
  }

  /** A request that has to be answered is repeated if it was not, for example because an election came between. */
  async ask(ask: Ask): Promise<void> {
    for (const key of ask.keys) {
      for (
        const endMs = performance.now() + BENCH_LIMITS.patienceMs;
        performance.now() < endMs;
        await this.bench.pause(PAUSE_MS)
      ) {
        const value = await this.request(ask, key)
        if (ask.mayFail === true || (value !== undefined && (value !== null || ask.untilFound !== true))) break
      }
    }
  }

  /** Writes one value after the other. No write is repeated. */
  async writeWhile(goesOn: () => boolean): Promise<void> {
    while (goesOn()) {
      await this.request({ do: 'ask', client: 'Ann', f: 'write', keys: [] }, 'x')
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
    }
  }

  /** Returns undefined if no answer came. */
  private async request(
    { client, f, at, level = this.strongest, hasSession = true, mayFail = false }: Ask,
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
    const deadlineMs = view.nowMs() + (mayFail ? SHORT_PATIENCE_MS : BENCH_LIMITS.patienceMs)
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
    const ending = value !== undefined ? 'ok' : input === null || outcome.kind === 'failed' ? 'fail' : 'info'
    this.recorder.complete(index, ending, input === null ? value : null, Date.now() - this.startedAtMs)
    return value
  }
}
