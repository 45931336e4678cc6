/** An open recording, and the reads that it answers. It lives and ends with its worker. */
import type { ClusterInfo } from '#contract/clusters'
import type { ConsoleContract } from '#contract/console'
import { affectedClusterIds } from '#contract/incidents'
import { recordedId, type OpenRecording, type TimedPatch } from '#contract/recordings'
import { diff, fail, ok, present, t, type Result } from '#core/base'
import { DEFAULT_THRESHOLDS, derive, INITIAL_DERIVATION_STATE, type Thresholds } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import { engineLimits } from '../alerting/health/rules'
import { NO_INCIDENT } from '../alerting/incidents/incidents'
import { groupHandlers } from '../clusters/group-handlers'
import { historyHandlers } from '../clusters/history'
import { expandAllGroups } from '../clusters/history/group-compaction'
import { momentAt } from '../clusters/history/observation-reader'
import { activityHandlers, activityReader } from '../diagnosis/activity/handlers'
import { engineOf } from '../engines/driver-table'
import { mapIds } from '../platform/routing/ids'
import type { RecordedCluster } from './format/entries'
import { damaged } from './format/file'
import { hullOf, inStores } from './history-entries'
import { loadRecording, type LoadCode, type LoadedRecording, type LoadOptions } from './load'
import { evidenceHandlers } from './saved-evidence'

export interface Replay extends Pick<LoadedRecording, 'bytes'> {
  readonly description: Omit<OpenRecording, 'name' | 'shipped' | 'openedAtMs'>
  /** They take and return the ids of the file. */
  readonly handlers: Partial<Handlers<ConsoleContract>>
  readonly incidents: () => readonly (readonly TimedPatch[])[]
}

/** The rules are this release's, and their limits the recording's. */
function thresholdsOf({ kind, thresholds, engineLimits: limits }: RecordedCluster): Thresholds {
  const rules = (engineOf({ engine: kind })?.rules ?? [])
    .filter(({ code }) => Object.hasOwn(limits, code))
    .map((rule) =>
      rule.limit ? { ...rule, limit: { ...rule.limit, value: limits[rule.code] ?? rule.limit.value } } : rule,
    )
  return { ...DEFAULT_THRESHOLDS, ...thresholds, ...engineLimits(rules) }
}

type ReplayedCluster = ClusterInfo & { readonly thresholds: Thresholds }

function clusterOf(cluster: RecordedCluster, recording: string, createdAtMs: number): ReplayedCluster {
  const { id, name, kind, engine } = cluster
  const inert = { isManaged: false, critical: false, group: null, paused: false }
  return { id, name, kind, engine, ...inert, createdAtMs, recording, thresholds: thresholdsOf(cluster) }
}

/** The history's own handlers. Throws if the last moment of a cluster cannot be derived. */
function pastHandlers(
  { history, contents }: LoadedRecording,
  clusters: readonly ReplayedCluster[],
): Replay['handlers'] {
  const { toMs } = hullOf(contents.spans)
  const get = (clusterId: string): ClusterInfo | null => clusters.find(({ id }) => id === clusterId) ?? null
  const ends = new Map(
    clusters.map(({ id, thresholds }) => {
      const moment = inStores(history, ({ observations }) => momentAt(observations, id, toMs, expandAllGroups))
      derive(moment, toMs, thresholds)
      return [id, { moment, thresholds, prior: INITIAL_DERIVATION_STATE }]
    }),
  )
  return {
    ...historyHandlers(history, {
      cluster: (clusterId) => get(clusterId)?.name,
      member: (clusterId, nodeId) => ends.get(clusterId)?.moment.expected.find(({ id }) => id === nodeId)?.name,
    }),
    ...groupHandlers({
      registry: { get },
      live: { whole: (clusterId) => present(ends.get(clusterId), 'each cluster has a last moment') },
      read: history.read,
    }),
    ...activityHandlers(
      activityReader({
        read: history.read,
        exists: (clusterId) => get(clusterId) !== null,
        recent: () => [],
        metrics: (clusterId) =>
          engineOf({ engine: get(clusterId)?.kind ?? '' })?.metrics?.filter((each) => typeof each !== 'string') ?? [],
        hosts: () => [],
        rules: (clusterId) => engineOf({ engine: get(clusterId)?.kind ?? '' })?.rules ?? [],
      }),
    ),
    'health.at': ({ clusterId, atMs }) => ok(history.alerts.at(clusterId, atMs)),
  }
}

function recordHandlers({ contents, revisions, evidence, lostCommits, runs }: LoadedRecording): Replay['handlers'] {
  const incidents = [...revisions.values()]
    .flatMap((each) => each.at(-1)?.incident ?? [])
    .sort((one, other) => other.sinceMs - one.sinceMs)
  const saved = [...evidence.values()].flatMap(({ members }) => members)
  return {
    ...evidenceHandlers(saved, hullOf(contents.spans).toMs),
    'incidents.list': ({ clusterId, fromMs, toMs, limit }) =>
      ok(
        incidents
          .filter((each) => affectedClusterIds(each).includes(clusterId ?? ''))
          .filter(({ sinceMs, untilMs }) => (untilMs ?? Infinity) >= fromMs && sinceMs <= (toMs ?? Infinity))
          .slice(0, limit),
      ),
    'incidents.get': ({ incidentId }) => {
      const found = incidents.find(({ id }) => id === incidentId)
      return found ? ok(found) : NO_INCIDENT
    },
    'incidents.evidence': ({ incidentId }) => ok(evidence.get(incidentId) ?? { members: [], unrecognisedIds: [] }),
    'incidents.lostCommits': ({ incidentId, member }) => {
      const whole = incidents.find(({ accounts }) => accounts?.some(({ id }) => id === incidentId))
      const found = lostCommits.get(whole?.id ?? incidentId)
      return found && found.member === (member ?? found.member)
        ? ok(found)
        : fail('unavailable', t`This recording does not include the lost commits.`)
    },
    'operations.verbs': () => ok([]),
    'operations.list': ({ clusterId }) => ok(runs.filter(({ plan }) => plan.clusterId === clusterId)),
    'operations.get': ({ id }) => {
      const run = runs.find(({ plan }) => plan.id === id)
      return run ? ok({ plan: run.plan, run }) : fail('not-found', t`This recording has no such operation.`)
    },
  }
}

function replayOf(id: string, loaded: LoadedRecording): Replay {
  const { contents, incident, revisions, evidence } = loaded
  const qualify = (own: string): string => recordedId(id, own)
  const hull = hullOf(contents.spans)
  const clusters = contents.clusters.map((each) => clusterOf(each, id, hull.fromMs))
  return {
    description: {
      ...contents,
      ...hull,
      id,
      incidentId: qualify(incident.id),
      clusterId: qualify(incident.clusterId),
      clusters: clusters.map((each) => ({ ...each, id: qualify(each.id) })),
      savedSessions: [...evidence.values()]
        .flatMap(({ members }) => members)
        .flatMap(({ clusterId, nodeId, sessions }) => (sessions ? { clusterId: qualify(clusterId), nodeId } : [])),
    },
    handlers: { ...pastHandlers(loaded, clusters), ...recordHandlers(loaded) },
    incidents: () =>
      [...revisions.values()].map((all) => {
        // Revisions share most of their memory, but their copies do not, so only two copies exist at a time.
        let card: unknown
        return all.map((revision): TimedPatch => {
          const previous = card
          card = mapIds(revision.incident, qualify)
          return [revision.atMs, diff(previous, card) ?? {}]
        })
      }),
    bytes: loaded.bytes,
  }
}

export async function openReplay(id: string, file: Buffer, options: LoadOptions): Promise<Result<Replay, LoadCode>> {
  const loaded = await loadRecording(file, options)
  if (!loaded.ok) return loaded
  try {
    return ok(replayOf(id, loaded.value))
  } catch {
    return damaged(t`The recorded observations do not describe a cluster.`)
  }
}
