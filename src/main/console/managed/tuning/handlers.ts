/** Joins tuning to the history, the engines' guidance and the managed clusters. */
import { needsApproval } from '#contract/approvals'
import { CHANGE_CALL, isOperationInProgress } from '#contract/managed-change'
import type { Mode } from '#contract/operation-settings'
import type { Tuning, TuningAction, TuningAdvice, tuningContract } from '#contract/tuning'
import { bySurface, fail, ok, t, textOf, type Result } from '#core/base'
import type { LoadedGroup } from '#core/foresight'
import { derive, isMoveFinished, leaderOf, placementIn } from '#core/observe'
import { optionNames, supported } from '#managed/core/protocols'
import { slotsIn } from '#core/observation/slots'
import { channelPair, type Channel } from '#wire/channel'
import { clientOver } from '#wire/client'
import type { Caller, Handlers } from '#wire/handlers'
import type { Recorder } from '../../clusters'
import type { OpenDocument } from '../../platform/data-directory'
import { engineOf } from '../../engines'
import type { Live } from '../../clusters/live'
import type { ManagedClusters } from '..'
import { timingOf } from '../node-config'
import { groupOfEntry, respondingNodes } from '../shards/groups'
import type { Registry } from '../../clusters/registry'
import { every } from '../../platform/time/beat'
import { leaderAdvice } from './leader'
import { Measurements } from './measurements'
import { Rebalancer, rebalancingSchema } from './rebalancer'
import { attachedTimeoutAdvice, managedTimeoutAdvice, reportedTimeoutMs, TOO_EARLY } from './timeout'

interface Sources {
  readonly nowMs: () => number
  readonly document: OpenDocument
  readonly registry: Registry
  readonly live: Live
  readonly recorder: Recorder
  readonly managed: ManagedClusters
  readonly modeOf: (clusterId: string) => Mode
  /** False on a standby server, and in a console that was opened for one command. */
  readonly mayAct: () => boolean
  /** Serves a caller through the guard, which checks and audits its calls. */
  readonly connect: (channel: Channel, caller: Caller) => void
}

export interface Tuner {
  readonly handlers: Handlers<typeof tuningContract>
  forget(clusterId: string): void
  close(): void
}

const SAMPLE_EVERY_MS = 1_000
const unknownTimeout = (reason: TuningAdvice['text']): TuningAdvice => ({
  topic: 'election-timeout',
  verdict: 'unknown',
  text: reason,
})
const NO_GUIDANCE = unknownTimeout(t`Quorate has no timeout recommendations for this kind of cluster.`)
const NOT_RUN = unknownTimeout(t`Tuning advice for a managed cluster is available only from the console that runs it.`)
const ALONE = unknownTimeout(t`This cluster has a single voter, so there are no elections to tune.`)

function settledGroups({ managed, live }: Sources, clusterId: string): readonly LoadedGroup[] | null {
  const [state, view] = [managed.cluster(clusterId)?.state(), live.lastPublishedView(clusterId)]
  if (!state || isOperationInProgress(state.operation) || !view) return null
  const { observations } = view.moment
  const isResponding = (id: string): boolean => respondingNodes(observations).includes(id)
  if (view.derivation.state === 'behind' || !state.nodes.every(({ nodeId }) => isResponding(nodeId))) return null
  const table = placementIn(observations)?.table
  if (!table?.moves.every(isMoveFinished)) return null
  const groups = table.groups.flatMap((entry) => {
    const { leaderId, agreeing, observations: reports } = groupOfEntry(observations, entry)
    const writesPerSecond = reports[0]?.groups[0]?.shard?.writesPerSecond ?? 0
    return leaderId === null || entry.isLeaving
      ? []
      : { id: entry.id, leaderId, voters: agreeing, slots: slotsIn(entry.slots), writesPerSecond }
  })
  return groups.length === table.groups.length ? groups : null
}

async function delayAdvice(sources: Sources, clusterId: string, engineId: string): Promise<TuningAdvice[]> {
  const [nowMs, file] = [sources.nowMs(), sources.managed.cluster(clusterId)?.file]
  const engine = engineOf({ engine: engineId })
  // A console that only reads the history does not load managed clusters.
  if (!file && !engine) return [NOT_RUN]
  const past = sources.live.lastPublishedView(clusterId) ? null : sources.recorder.past(clusterId, nowMs)
  const moment = past?.ok ? past.value : sources.live.lastPublishedView(clusterId)?.moment
  if (!moment) return [{ topic: 'election-timeout', verdict: 'too-early', text: TOO_EARLY }]
  const derivation = sources.live.lastPublished(clusterId) ?? derive(moment, moment.atMs)
  const { nodes } = derivation.topology
  const voters = nodes.filter(({ voter }) => voter)
  const guidance = file ? undefined : engine?.timeoutGuidance
  const measured = new Measurements(sources.recorder.series(Measurements.query(clusterId, nowMs)))
  const leader = (): TuningAdvice => leaderAdvice(voters, leaderOf(derivation), measured)
  if (file) {
    const { protocol, tickMs } = file
    if (!optionNames(protocol).includes('electionTimeoutMs')) return [NO_GUIDANCE]
    if (voters.length === 1) return [ALONE]
    const least = timingOf(tickMs === undefined ? {} : { tickMs })
    const timing = { protocol, timing: timingOf(file), minMs: least.tickMs * least.electionTicks }
    const mayChoose = file.shards === undefined && supported(protocol, 'transfer-leadership').ok
    const ids = voters.map(({ id }) => id)
    return [
      await managedTimeoutAdvice(timing, ids, measured),
      ...(mayChoose && measured.has('link-rtt-ms') ? [leader()] : []),
    ]
  }
  const currentMs = guidance ? reportedTimeoutMs(guidance, moment.observations) : null
  if (!guidance || (guidance.reportedAs !== undefined && currentMs === null)) return [NO_GUIDANCE]
  if (nodes.length === 1) return [ALONE]
  const ids = nodes.map(({ id }) => id)
  return [
    attachedTimeoutAdvice(guidance, currentMs, ids, measured),
    ...(engine?.metrics?.includes('flush-p99-ms') ? [leader()] : []),
  ]
}

async function perform({ connect }: Sources, clusterId: string, action: TuningAction): Promise<Result<unknown>> {
  const [near, far] = channelPair()
  connect(far, { name: 'automatic rebalancing', access: 'operate', channel: 'api' })
  const client = clientOver(near)
  try {
    if (action.kind === 'move') return await client.call('shards.change', { clusterId, change: action }, CHANGE_CALL)
    if (action.kind !== 'switchover') return ok(null)
    return await client.call('sandbox.transfer', { clusterId, to: action.to, group: Number(action.group) }, CHANGE_CALL)
  } finally {
    near.close()
  }
}

export function openTuner(sources: Sources): Tuner {
  const { nowMs, registry, managed } = sources
  const rebalancer = new Rebalancer({
    nowMs,
    stored: sources.document('rebalancing.json', rebalancingSchema, []),
    groupsOf: (clusterId) => settledGroups(sources, clusterId),
    perform: (clusterId, action) => perform(sources, clusterId, action),
    whyHeld: (clusterId) => {
      const info = registry.get(clusterId)
      if (sources.modeOf(clusterId) !== 'operate') return t`the cluster is read-only.`
      if (info && needsApproval(info)) return t`changes to this cluster need approval.`
      return sources.mayAct() ? null : t`it needs a running, active console.`
    },
  })
  const close = every(SAMPLE_EVERY_MS, () => void rebalancer.tick())
  const isSharded = (clusterId: string): boolean => managed.cluster(clusterId)?.file.shards !== undefined
  const noCluster = fail('not-found', t`There is no such cluster.`, t`The cluster may have been removed.`)
  /** Callers that ask at the same time share one replay. */
  const pending = new Map<string, Promise<TuningAdvice[]>>()
  return {
    handlers: {
      'tuning.advise': async ({ clusterId }) => {
        const info = registry.get(clusterId)
        if (info === null) return noCluster
        const advice =
          pending.get(clusterId) ?? delayAdvice(sources, clusterId, info.kind).finally(() => pending.delete(clusterId))
        pending.set(clusterId, advice)
        return ok<Tuning>(
          isSharded(clusterId)
            ? { advice: [...(await advice), rebalancer.advice(clusterId)], rebalancing: rebalancer.status(clusterId) }
            : { advice: await advice, rebalancing: null },
        )
      },
      'tuning.setRebalancing': ({ clusterId, everyMs }) => {
        if (registry.get(clusterId) === null) return noCluster
        if (!isSharded(clusterId))
          return fail(
            'not-sharded',
            t`Only a managed cluster with shards is rebalanced automatically.`,
            bySurface(
              'For any other, `quorate tune` names the change, and you apply it.',
              t`For other clusters, the Readiness tab recommends a change for you to apply.`,
            ),
          )
        const saved = rebalancer.set(clusterId, everyMs)
        return saved.ok ? ok(rebalancer.status(clusterId)) : fail('internal', textOf(saved.error, 'message'))
      },
    },
    forget: (clusterId) => rebalancer.forget(clusterId),
    close,
  }
}
