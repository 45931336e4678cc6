/** Clients that ask a real cluster all the time, and the verdict on everything that they were told. */
import fs from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { HistoryRecorder, type History } from '#managed/core/checker'
import type { OperationClient } from '#managed/runtime/client'
import { checkHistory } from '#managed/sim/check-history'
import type { WorkloadPlan } from '#managed/sim/plan'
import { AskingClient } from './asking-client'
import { until } from './until'

const CLIENTS = 6
const PROGRESS_TIMEOUT_MS = 60_000

const WORKLOAD: WorkloadPlan = {
  clients: CLIENTS,
  operationsPerSecond: 0,
  mix: { register: 3, kv: 2, queue: 2, lock: 1, counter: 1 },
  readShare: 0.4,
  reads: 'leader',
  keys: 3,
  valueBytes: 24,
  deleteShare: 0.15,
  waitShare: 0,
  closeShare: 0,
  sessionsMax: 4096,
  timeoutMs: 0,
}

/** Everything that the clients did and were told. */
export interface Asked {
  readonly history: History
  readonly problems: readonly string[]
  readonly unknown: number
}

export class AskingClients {
  readonly all: readonly AskingClient[]
  private readonly recorder = new HistoryRecorder()

  /** @param connect the way to the cluster for the client with this number; it is closed when the test ends */
  constructor(seed: number, connect: (index: number) => OperationClient) {
    this.all = Array.from({ length: CLIENTS }, (_, i) => {
      const connection = connect(i)
      onTestFinished(() => {
        connection.close()
      })
      return new AskingClient(i, connection, this.recorder, WORKLOAD, seed)
    })
    for (const client of this.all) client.start()
  }

  /** Waits for this many more answers. */
  async progress(doing: string, answers: number): Promise<void> {
    const answered = (): number => this.all.reduce((sum, client) => sum + client.answered, 0)
    const before = answered()
    await until(`answers while ${doing}`, PROGRESS_TIMEOUT_MS, () => answered() >= before + answers)
  }

  async end(): Promise<Asked> {
    await Promise.all(this.all.map((client) => client.stop()))
    return {
      history: this.recorder.history(),
      problems: this.all.flatMap(({ problems }) => problems),
      unknown: this.all.reduce((sum, client) => sum + client.unknown, 0),
    }
  }
}

/**
 * One order of all operations explains every answer. `told` says what was done to the cluster meanwhile, and with which
 * seed.
 */
export function expectLinearizable(name: string, { history, problems, unknown }: Asked, told: string): void {
  expect(problems, told).toEqual([])
  const { verdict, broken } = checkHistory(history)
  if (verdict !== 'linearizable')
    throw new Error(`${broken?.message ?? verdict}\n${told}\nthe histories: ${keep(name, history)}`)
  console.log(`${name}: ${history.operations.length} operations, ${unknown} of unknown outcome, linearizable; ${told}`)
}

/** For whoever has to find out: `quorate check` reads these files, one for each kind of object. */
function keep(name: string, { operations }: History): string {
  const folder = path.resolve('test-results/histories', name)
  fs.mkdirSync(folder, { recursive: true })
  for (const model of ['register', 'kv', 'queue', 'lock']) {
    const events = operations
      .filter(({ key }) => typeof key === 'string' && key.startsWith(model.charAt(0)))
      .flatMap(({ process, f, key, input, output, outcome, invoked, completed }) => [
        { at: invoked, process, type: 'invoke', f, key, value: input },
        ...(outcome === 'unknown'
          ? []
          : [
              {
                at: completed,
                process,
                type: outcome,
                f,
                key,
                value: outcome === 'ok' && output !== null ? output : input,
              },
            ]),
      ])
      .sort((one, other) => one.at - other.at)
    fs.writeFileSync(
      path.join(folder, `${model}.ndjson`),
      events.map(({ at: _at, ...event }) => `${JSON.stringify(event)}\n`).join(''),
    )
  }
  return folder
}
