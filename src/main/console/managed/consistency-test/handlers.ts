/** Connects consistency tests to clusters, events and alerts. */
import { verdictOf, type ConsistencyTestRun } from '#contract/consistency-test'
import { ok } from '#core/base'
import type { Health } from '../../alerting/health'
import type { Live } from '../../clusters/live'
import { ConsistencyTests, type ConsistencyTestTarget } from '.'
import { startConsistencyTestClients } from '..'
import { managedClusterHandlers, type ManagedHandlersOptions } from '../handlers'
import { consoleEvent } from '../../clusters'
import { NODE_FAULT_PREFIX } from '../lab'

/** How long alerts caused by a test's faults stay silenced after its load stops. */
const SILENCE_GRACE_MS = 10_000

const TEST_CALLER = { name: 'consistency test', access: 'operate', channel: 'window' } as const

/**
 * Returns the test target for a cluster. Faults go through the Lab handlers, so they produce the same events and
 * incidents.
 */
function targetOf(clusterId: string, options: ManagedHandlersOptions, live: Live): ConsistencyTestTarget | null {
  const cluster = options.managed.cluster(clusterId)
  if (!cluster) return null
  const [lab, context] = [
    managedClusterHandlers(options),
    { signal: new AbortController().signal, caller: TEST_CALLER },
  ]
  const { home } = cluster.options
  return {
    state: () => cluster.state(),
    leader: () => {
      const leaders = cluster
        .moment()
        .observations.flatMap(({ nodeId, groups }) =>
          groups.filter(({ leaderId, purpose }) => purpose === undefined && leaderId === nodeId).map(() => nodeId),
        )
      return leaders[Math.floor(Math.random() * leaders.length)] ?? null
    },
    startClients: (plan) => startConsistencyTestClients(cluster, plan),
    injectFault: async (fault) => {
      live.markPlannedChange(clusterId)
      if (!('nodeId' in fault)) return lab['sandbox.addFault']({ clusterId, fault }, context)
      const done = await lab['sandbox.node']({ clusterId, nodeId: fault.nodeId, action: fault.kind }, context)
      return done.ok ? ok({ faultId: `${NODE_FAULT_PREFIX}${fault.nodeId}` }) : done
    },
    removeFault: async (faultId) => {
      live.markPlannedChange(clusterId)
      return lab['sandbox.removeFault']({ clusterId, faultId }, context)
    },
    saveFile: async (file, text) => {
      // Writing would recreate the folder of a deleted cluster.
      const known = options.managed.state(clusterId)
      const written = known.ok ? await home.write(file, text) : known
      return written.ok ? ok(home.path(file)) : written
    },
  }
}

export function openConsistencyTests(options: ManagedHandlersOptions, live: Live, health: Health): ConsistencyTests {
  const { nowMs, onEvent, managed } = options
  const onStart = ({ clusterId, settings: { consistency, model, seconds, faults } }: ConsistencyTestRun) => {
    const level = model === 'kv' ? consistency : model
    onEvent(consoleEvent('operation-probe', 'event.probe-started', { atMs: nowMs(), clusterId }, { level, seconds }))
    const silenceFields = {
      clusterId,
      members: [],
      rule: null,
      reason: 'A consistency test injects faults',
      fromMs: null,
    }
    const silence =
      faults.length === 0
        ? null
        : health.handlers['silences.add']({ ...silenceFields, untilMs: nowMs() + seconds * 1_000 + SILENCE_GRACE_MS })
    return (run: ConsistencyTestRun): void => {
      if (!managed.has(clusterId)) return
      const [verdict, untilMs] = [verdictOf(run), nowMs() + SILENCE_GRACE_MS]
      onEvent(
        consoleEvent(
          'operation-probe',
          `event.probe-${verdict}`,
          { atMs: nowMs(), clusterId, severity: verdict === 'broken' ? 'critical' : 'info' },
          { level },
        ),
      )
      if (silence?.ok === true && silence.value.untilMs > untilMs)
        health.handlers['silences.add']({ ...silenceFields, untilMs, replaces: silence.value.id })
    }
  }
  return new ConsistencyTests({ nowMs, onStart, target: (clusterId) => targetOf(clusterId, options, live) })
}
