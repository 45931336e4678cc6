/** Runs the sides of a scenario in sequence, and passes their records to the checkers. */
import type { TheoryRun } from '#contract/theory'
import { fail, ok, present, t, type Failure, type Result } from '#core/base'
import {
  checkRecords,
  procedureOf,
  stagesOf,
  type Evaluation,
  type RunRecord,
  type Verdict,
  type ExecutedStep,
  type Checkpoint,
  type Lookup,
  type ProcessSide,
  type ProcessStep,
  type ConsoleSnapshot,
} from '#managed/theory'
import { RunAbortedError, type TestCluster } from './test-cluster'
import { isOperationInProgress } from '#contract/managed-change'
import type { Fault, LinkFault } from '#contract/managed'
import { leaderOf } from '#core/observe'
import { ScenarioClients } from './clients'

export { TestCluster } from './test-cluster'

/**
 * Runs a scenario, which must support real processes. `onProgress` is called at each step and after each view update.
 */
export async function runOnProcesses(
  bench: TestCluster,
  inquiry: Evaluation,
  signal: AbortSignal,
  onProgress: (run: TheoryRun) => void = () => undefined,
): Promise<Result<Verdict>> {
  const procedure = present(procedureOf(inquiry.scenario, inquiry.settings), 'the scenario runs on processes')
  const stages = stagesOf(procedure.sides)
  let [at, sinceMs] = [-1, 0]
  const reportProgress = (): void => {
    const leftMs = stages
      .slice(at)
      .reduce(
        (sum, { takesMs }, i) => sum + (i === 0 ? Math.max(0, takesMs - (performance.now() - sinceMs)) : takesMs),
        0,
      )
    const steps = stages.map(
      ({ text }, i) => ({ text, state: i < at ? 'done' : i === at ? 'running' : 'waiting' }) as const,
    )
    onProgress({ steps, leftMs: Math.round(leftMs), moment: bench.moment, verdict: null, failure: null })
  }
  const nextStage = (): void => {
    at += 1
    sinceMs = performance.now()
    reportProgress()
  }
  bench.bindRun(signal, reportProgress)
  try {
    const records: RunRecord[] = []
    for (const side of procedure.sides) {
      nextStage()
      records.push(await new SideRun(bench, side, await bench.prepare(side.cluster)).run(nextStage))
    }
    nextStage()
    return ok(inquiry.add(checkRecords(inquiry.scenario, procedure, records, inquiry.seed)))
  } catch (error) {
    if (signal.aborted) return fail('cancelled', t`The run was cancelled.`)
    if (!(error instanceof RunAbortedError)) throw error
    return fail(
      'start-failed',
      t`The step “${stages[at]?.text ?? ''}” failed: ${error.text}`,
      t`Run the scenario again. The machine may be overloaded, or its disk may be full.`,
    )
  } finally {
    bench.bindRun(signal, () => undefined)
  }
}

type StepOf<Do extends ProcessStep['do']> = Extract<ProcessStep, { readonly do: Do }>

const LOAD = { ratePerSecond: 40, valueBytes: 64, readShare: 0.25, clients: 2 }
const HEALTHY_LINK = {
  kind: 'link',
  bothWays: false,
  cut: false,
  latencyMs: 0,
  jitterMs: 0,
  loss: 0,
  bytesPerSecondMax: null,
} as const satisfies Partial<LinkFault>
const OPTION_STEP_ENTRIES = 1_000

class SideRun {
  private readonly bench: TestCluster
  private readonly side: ProcessSide
  private readonly first: ConsoleSnapshot
  private readonly clients: ScenarioClients
  private readonly checks: Checkpoint[] = []
  /** PIDs of the processes suspended without the console's knowledge, by member ID. */
  private readonly frozen = new Map<string, number>()
  private readonly lookups: Lookup[] = []
  private addedNodeId = ''
  private writing: Promise<void> | null = null
  private isOver = false

  constructor(bench: TestCluster, side: ProcessSide, first: ConsoleSnapshot) {
    this.bench = bench
    this.side = side
    this.first = first
    this.clients = new ScenarioClients(bench, first.moment.atMs)
  }

  /** Runs all steps. `onStep` is called at the start of each. */
  async run(onStep: () => void): Promise<RunRecord> {
    const { bench, clients, first, checks } = this
    const executedSteps: ExecutedStep[] = []
    const end = (): void => {
      this.isOver = true
      clients.close()
    }
    bench.stop.addEventListener('abort', end)
    try {
      for (const step of this.side.steps) {
        await bench.pause(0)
        onStep()
        const nodeId = 'node' in step ? this.idOf(step.node) : null
        const started = { step, atMs: Date.now(), afterEvent: bench.events.at(-1)?.id ?? 0 }
        const refusal =
          step.do === 'offer'
            ? await this.submitInvalidInput(step)
            : await this.execute(step, nodeId ?? '').then(() => null)
        executedSteps.push({ ...started, refusal, nodeId: step.do === 'add' ? this.addedNodeId : nodeId })
      }
      this.isOver = true
      await this.writing
      await bench.pause(0)
      const events = bench.events.map((event) => ({ ...event, key: event.sentence.key }))
      return {
        cluster: this.side.cluster,
        first,
        last: bench.sight(),
        looks: checks,
        executedSteps,
        lookups: this.lookups,
        events,
        lists: [...bench.lists],
        operations: clients.operations(),
      }
    } finally {
      bench.stop.removeEventListener('abort', end)
      end()
      for (const pid of this.frozen.values()) signal(pid, 'SIGCONT')
    }
  }

  private get leader(): string | null {
    return leaderOf(this.bench.sight().derivation)
  }

  private idOf(nodeRef: string): string {
    return nodeRef === 'new' ? this.addedNodeId : nodeRef
  }

  private async execute(step: Exclude<ProcessStep, StepOf<'offer'>>, nodeId: string): Promise<unknown> {
    const { bench } = this
    const { clusterId } = bench
    switch (step.do) {
      case 'look':
        return this.observe(step)
      case 'kill':
      case 'stop':
      case 'start':
        return bench.call('sandbox.node', { clusterId, nodeId, action: step.do })
      case 'freeze':
        return this.freeze(nodeId)
      case 'lead':
        return bench.call('sandbox.transfer', { clusterId, to: nodeId }, () => this.leader === nodeId)
      case 'add':
        return this.add()
      case 'remove':
        return bench.remove(nodeId)
      case 'heal':
        return bench.call('sandbox.healAll', { clusterId })
      case 'load':
        return bench.call('load.start', { clusterId, settings: LOAD })
      case 'stop-all':
        return bench.call('sandbox.stop', { clusterId })
      case 'start-all':
        return bench.call('sandbox.start', { clusterId })
      case 'raise-option':
        return this.raiseOption()
      case 'slow':
        return this.injectFault({ ...HEALTHY_LINK, from: step.from, to: step.to, latencyMs: step.latencyMs })
      case 'lose':
        return this.injectFault({ ...HEALTHY_LINK, from: step.from, to: step.to, loss: step.share })
      case 'double':
        return this.injectFault({ ...HEALTHY_LINK, from: step.from, to: step.to, duplication: step.share })
      case 'cut':
        return this.injectFault({
          ...HEALTHY_LINK,
          from: step.from,
          to: step.to,
          cut: true,
          bothWays: step.isOneWay !== true,
        })
      case 'partition':
        return this.injectFault({ kind: 'partition', groups: step.groups.map((group) => [...group]) })
      case 'rules':
        return this.setRules(step)
      case 'resolve':
        return this.resolve(step)
      case 'ask':
        return this.clients.runRequestStep(step)
      case 'write-on':
        return void (this.writing = this.clients.writeWhile(() => !this.isOver))
      // The record is altered later, when it is checked.
      case 'alter':
        return null
    }
  }

  /** Records an observation even if the states are not reached; the checkers report what is wrong. */
  private async observe({ name = '', until, rounds = 1 }: StepOf<'look'>): Promise<void> {
    const states = until.map((state) => ('node' in state ? { ...state, node: this.idOf(state.node) } : state))
    const { sight, afterMs } = await this.bench.waitForStates(states, rounds, this.first, new Set(this.frozen.keys()))
    this.checks.push({ ...sight, name, until, afterMs })
  }

  private async resolve({ isPinned }: StepOf<'resolve'>): Promise<void> {
    const { bench } = this
    const idsOf = async (role: 'primary' | 'replica'): Promise<string[]> =>
      (await bench.call('discovery.resolve', { clusterId: bench.clusterId, role }))?.endpoints.map(({ id }) => id) ?? []
    const { primary, replica } = (isPinned ? this.lookups[0] : undefined) ?? {
      primary: await idsOf('primary'),
      replica: await idsOf('replica'),
    }
    const dead = bench.state.nodes.flatMap(({ nodeId, state }) => (state === 'running' ? [] : [nodeId]))
    this.lookups.push({ atMs: Date.now(), primary, replica, dead })
  }

  /** Injects a fault. Waits for a partition to take effect, because clients rely on it from the next step on. */
  private async injectFault(fault: Fault): Promise<void> {
    await this.bench.call('sandbox.addFault', { clusterId: this.bench.clusterId, fault })
    if (fault.kind === 'partition') await this.bench.waitForStates([], 2, null)
  }

  private freeze(id: string): void {
    const pid = this.bench.state.nodes.find(({ nodeId }) => nodeId === id)?.pid ?? null
    if (pid === null || !signal(pid, 'SIGSTOP'))
      throw new RunAbortedError(t`This system cannot suspend the ${id} process.`)
    this.frozen.set(id, pid)
  }

  private async add(): Promise<void> {
    const { bench } = this
    const { length } = bench.state.nodes
    await bench.call(
      'sandbox.member',
      { clusterId: bench.clusterId, change: { kind: 'add' } },
      () => bench.state.nodes.length > length,
    )
    await bench.waitUntil(() => bench.state.nodes.length > length)
    this.addedNodeId = bench.state.nodes.at(-1)?.nodeId ?? ''
  }

  /** An interrupted change resumes when it is requested again. */
  private async raiseOption(): Promise<void> {
    const { bench } = this
    const options = {
      snapshotAfterEntries:
        present(bench.state.options.snapshotAfterEntries, 'every protocol takes snapshots') + OPTION_STEP_ENTRIES,
    }
    const isDone = (): boolean =>
      [bench.state.options, ...bench.state.nodes.flatMap(({ runsWith }) => runsWith ?? [])].every(
        (each) => each.snapshotAfterEntries === options.snapshotAfterEntries,
      )
    for (let tries = 0; tries < bench.state.nodes.length && !isDone(); tries++) {
      await bench.call('sandbox.setOptions', { clusterId: bench.clusterId, options }, isDone)
      await bench.waitUntil(() => !isOperationInProgress(bench.state.operation))
    }
  }

  private async setRules({ codes, isOff, limit }: StepOf<'rules'>): Promise<void> {
    for (const code of codes) {
      this.bench.changedRules.add(code)
      await this.bench.call('health.setRule', {
        clusterId: this.bench.clusterId,
        code,
        resolveAfterMs: 0,
        ...(isOff && { enabled: false }),
        ...(limit !== undefined && { limit }),
      })
    }
  }

  /** Returns the error, or null if the console accepted the input. */
  private async submitInvalidInput({ flaw }: StepOf<'offer'>): Promise<Failure | null> {
    const { client, clusterId } = this.bench
    const response =
      flaw === 'port'
        ? await client.call('sandbox.create', { name: 'Port 0', nodes: 1, port: 0 })
        : await client.call('sandbox.member', {
            clusterId,
            change: flaw === 'id' ? { kind: 'promote', nodeId: '' } : { kind: 'add', host: { name: '' } },
          })
    return response.ok ? null : response.error
  }
}

function signal(pid: number, name: 'SIGSTOP' | 'SIGCONT'): boolean {
  try {
    return process.kill(pid, name)
  } catch {
    return false
  }
}
