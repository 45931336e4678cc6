/** Holds the latest consistency test of each cluster and implements the `probe.*` calls. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isOperationInProgress } from '#contract/managed-change'
import type {
  consistencyTestContract,
  ConsistencyTestErrorCode,
  ConsistencyTestRun,
  ConsistencyTestInput,
} from '#contract/consistency-test'
import { bySurface, fail, listed, ok, t, type Result } from '#core/base'
import { offersLevel, PROTOCOLS } from '#managed/core/protocols'
import type { Handlers } from '#wire/handlers'
import { ConsistencyTestRunner } from './run'
import type { ConsistencyTestTarget } from './target'
import { STATE_NAMES } from '../process-texts'

/** How long shutdown waits for running tests to remove their faults. */
const CLOSE_TIMEOUT_MS = 1_500

export interface ConsistencyTestsOptions {
  readonly target: (clusterId: string) => ConsistencyTestTarget | null
  readonly nowMs: () => number
  /** Called when a test starts. The returned function is called when it finishes. */
  readonly onStart: (run: ConsistencyTestRun) => (run: ConsistencyTestRun) => void
}

export class ConsistencyTests {
  private readonly options: ConsistencyTestsOptions
  private readonly runs = new Map<string, ConsistencyTestRunner>()
  private readonly watchers = new Set<{
    readonly clusterId: string
    readonly push: (run: ConsistencyTestRun) => void
  }>()

  constructor(options: ConsistencyTestsOptions) {
    this.options = options
  }

  readonly handlers: Handlers<typeof consistencyTestContract> = {
    'probe.start': (request) => {
      const run = this.start(request)
      return run.ok ? ok(null) : run
    },
    'probe.run': async (request, { signal }) => {
      const run = this.start(request)
      if (!run.ok) return run
      signal.addEventListener('abort', () => run.value.cancel())
      return ok(await run.value.ended)
    },
    'probe.cancel': ({ clusterId }) => {
      this.runs.get(clusterId)?.cancel()
      return ok(null)
    },
    'probe.watch': ({ clusterId }, { push }) => {
      const watcher = { clusterId, push }
      push(this.runs.get(clusterId)?.state ?? null)
      this.watchers.add(watcher)
      return ok(() => void this.watchers.delete(watcher))
    },
  }

  isRunning(clusterId: string): boolean {
    return (this.runs.get(clusterId)?.state.phase ?? 'done') !== 'done'
  }

  async close(): Promise<void> {
    for (const run of this.runs.values()) run.cancel()
    await Promise.race([
      Promise.all([...this.runs.values()].map(({ ended }) => ended)),
      sleep(CLOSE_TIMEOUT_MS, null, { ref: false }),
    ])
  }

  private start({
    clusterId,
    settings,
    isConfirmed,
  }: ConsistencyTestInput): Result<ConsistencyTestRunner, ConsistencyTestErrorCode> {
    const { nowMs, onStart } = this.options
    const target = this.options.target(clusterId)
    if (target === null)
      return fail('not-a-sandbox', t`Quorate does not manage this cluster.`, t`Run the test on a managed cluster.`)
    const { phase, protocol, options, nodes, operation } = target.state()
    if (settings.model !== 'kv' && PROTOCOLS[protocol].leaderless === true)
      return fail(
        'needs-agreement',
        t`Transactions need consensus, which this protocol does not provide.`,
        t`Run the test with the kv model.`,
      )
    if (settings.model !== 'kv' && settings.consistency !== 'strong')
      return fail(
        'level-refused',
        t`Transactions can be tested only at the strong consistency level.`,
        t`Choose the strong consistency level, or use the kv model.`,
      )
    const offered = offersLevel(protocol, settings.consistency, options, nodes.length)
    if (!offered.ok) return offered
    if (phase !== 'running')
      return fail('not-running', t`The cluster is ${STATE_NAMES[phase]}.`, t`Run the test once the cluster is running.`)
    if (isOperationInProgress(operation))
      return fail('wrong-state', t`The cluster is being changed.`, t`Run the test once the change has finished.`)
    if (this.isRunning(clusterId))
      return fail(
        'wrong-state',
        t`A consistency test of this cluster is already running.`,
        t`Wait for the test to finish, or cancel it.`,
      )
    const hosts = [...new Set(nodes.flatMap(({ host }) => host ?? []))]
    if (hosts.length > 0 && settings.faults.length > 0 && !isConfirmed) {
      return fail(
        'needs-yes',
        t`The consistency test would disrupt members on ${listed(hosts)}.`,
        bySurface(
          'Confirm with --yes, or test with --faults none.',
          t`Confirm that you accept the disruption, or run the test without faults.`,
        ),
      )
    }
    for (const known of this.runs.keys()) if (this.options.target(known) === null) this.runs.delete(known)
    const run = new ConsistencyTestRunner(target, settings, nowMs, (state) => this.publish(state))
    this.runs.set(clusterId, run)
    this.publish(run.state)
    void run.ended.then(onStart(run.state))
    return ok(run)
  }

  private publish(run: ConsistencyTestRun): void {
    for (const { clusterId, push } of this.watchers) if (clusterId === run.clusterId) push(run)
  }
}
