/** Joins the probes to the clusters, the events and the alerts. */
import { verdictOf, type ProbeRun } from '../../contract/probe'
import { ok } from '../../core/base'
import { consoleEvent } from './events'
import type { Health } from './health'
import type { Live } from './live'
import { Probes, type Target } from './probe'
import { NODE_FAULT, startProbeClients } from './sandbox'
import { sandboxHandlers, type SandboxHandlersOptions } from './sandbox-handlers'

/** How long the alerts of a probe's faults may outlast its load. */
const AFTERMATH_MS = 10_000

/** Faults go through the handlers of the Lab, so they have the same events and incidents. */
function targetOf(clusterId: string, options: SandboxHandlersOptions, live: Live): Target | null {
  const cluster = options.sandbox.cluster(clusterId)
  if (!cluster) return null
  const [lab, context] = [sandboxHandlers(options), { signal: new AbortController().signal }]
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
    startClients: (plan) => startProbeClients(cluster, plan),
    harm: async (fault) => {
      live.planned(clusterId)
      if (!('nodeId' in fault)) return lab['sandbox.addFault']({ clusterId, fault }, context)
      const done = await lab['sandbox.node']({ clusterId, nodeId: fault.nodeId, action: fault.kind }, context)
      return done.ok ? ok({ faultId: `${NODE_FAULT}${fault.nodeId}` }) : done
    },
    undo: async (faultId) => {
      live.planned(clusterId)
      return lab['sandbox.removeFault']({ clusterId, faultId }, context)
    },
    keep: async (file, text) => {
      // Writing would bring back the folder of a cluster that was deleted.
      const known = options.sandbox.state(clusterId)
      const written = known.ok ? await home.write(file, text) : known
      return written.ok ? ok(home.path(file)) : written
    },
  }
}

export function openProbes(options: SandboxHandlersOptions, live: Live, health: Health): Probes {
  const { nowMs, onEvent, sandbox } = options
  const onStart = ({ clusterId, settings: { consistency, model, seconds, faults } }: ProbeRun) => {
    const level = model === 'kv' ? consistency : model
    onEvent(consoleEvent('operation-probe', 'event.probe-started', { atMs: nowMs(), clusterId }, { level, seconds }))
    const quiet = { clusterId, members: [], rule: null, reason: 'A probe makes faults', fromMs: null }
    const silence =
      faults.length === 0
        ? null
        : health.handlers['silences.add']({ ...quiet, untilMs: nowMs() + seconds * 1_000 + AFTERMATH_MS })
    return (run: ProbeRun): void => {
      if (!sandbox.has(clusterId)) return
      const [verdict, untilMs] = [verdictOf(run), nowMs() + AFTERMATH_MS]
      onEvent(
        consoleEvent(
          'operation-probe',
          `event.probe-${verdict}`,
          { atMs: nowMs(), clusterId, severity: verdict === 'broken' ? 'critical' : 'info' },
          { level },
        ),
      )
      if (silence?.ok === true && silence.value.untilMs > untilMs)
        health.handlers['silences.add']({ ...quiet, untilMs, replaces: silence.value.id })
    }
  }
  return new Probes({ nowMs, onStart, target: (clusterId) => targetOf(clusterId, options, live) })
}
