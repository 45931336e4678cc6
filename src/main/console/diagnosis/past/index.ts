/** Collects the evidence on a cluster's unobserved period, and finds out what happened in it. */
import { hash } from 'node:crypto'
import type { UnreadSource } from '#contract/diagnosis'
import { localize, t } from '#core/base'
import type { Claim } from '#core/leadership'
import type { ClusterMoment, NodeObservation } from '#core/observation'
import type { EnginesModule } from '../../engines/module'
import type { HostsModule } from '../../hosts/module'
import { operationSettingsCollection } from '../../operations/settings'
import type { PlatformModule } from '../../platform/module'
import { unreadOf } from '../causes/diagnose'
import type { Logs } from '../logs'
import { findClaims, findEpisodes, type Episode } from './episodes'
import { groupOf, isAbsent, witnessesOf, type PastEvidence, type Period } from './evidence'
import { findOnsets, type Onset } from './onset'
import { PastReader, type PastReaders } from './reader'

interface Needs {
  readonly platform: PlatformModule
  readonly hosts: HostsModule
  readonly engines: EnginesModule
}

/** The last polls before the period, the first ones after it, and those of a moment later. */
type Polls = Readonly<Record<'before' | 'first' | 'settled', ClusterMoment | null>>

export interface PastFindings {
  readonly episodes: readonly Episode[]
  readonly claims: readonly Claim[]
  readonly onsets: readonly Onset[]
  readonly absentIds: readonly string[]
  readonly unread: readonly UnreadSource[]
}

const CAPTURE_OFF = {
  source: 'log',
  code: 'capture-off',
  ...localize({
    message: t`No log was read, because capture is off for this cluster.`,
    hint: t`Turn capture on, or diagnose copies of the log files.`,
  }),
}

const findingsOf = (evidence: PastEvidence): PastFindings => ({
  episodes: findEpisodes(evidence),
  claims: findClaims(evidence),
  onsets: findOnsets(evidence),
  absentIds: evidence.members.flatMap(({ nodeId, after }) => (after && isAbsent(after) ? nodeId : [])),
  unread: unreadOf({ members: witnessesOf(evidence) }),
})

/** A later poll knows more, but a change since the first one has been observed. */
function pollAfter(first: NodeObservation | undefined, settled: NodeObservation | undefined) {
  if (first === undefined || first.reachability === 'unknown') return settled
  return settled?.reachability === 'ok' && groupOf(settled)?.role === groupOf(first)?.role ? settled : first
}

export class Past {
  readonly #modules: Needs
  readonly #logs: Logs
  readonly #readers: PastReaders

  constructor(modules: Needs, logs: Logs) {
    this.#modules = modules
    this.#logs = logs
    this.#readers = {
      nowMs: modules.platform.options.nowMs,
      logs: (...request) => logs.read(...request),
      hostState: (...request) => modules.hosts.members.state(...request),
    }
  }

  /** Changes whenever other logs of the cluster become readable. Empty without access to any host or pod. */
  accessTo(clusterId: string): string {
    const { engines, hosts } = this.#modules
    const observed = engines.engines.attached(clusterId)?.observed
    const sources = (observed?.expected ?? []).flatMap(({ id }) => {
      const source = hosts.members.serviceOf(clusterId, id) ?? observed?.podOf(id)?.name
      return source ? JSON.stringify(source) : []
    })
    return sources.length > 0 && this.#isCaptured(clusterId) ? hash('sha1', sources.sort().join()) : ''
  }

  /** Compares the polls on both sides of the period, and reads nothing. */
  compare(period: Period, before: ClusterMoment | null, first: ClusterMoment): PastFindings {
    return findingsOf(this.#polled(first.clusterId, period, { before, first, settled: first }))
  }

  /** `onLogs` gets what the logs alone show, if a slow host delays the result. */
  async read(
    clusterId: string,
    period: Period,
    polls: Polls,
    signal: AbortSignal,
    onLogs: (findings: PastFindings) => void,
  ): Promise<PastFindings> {
    const table = (await this.#modules.engines.engineOf(clusterId)?.loadCauses?.())?.CAUSES
    const known = { ...this.#polled(clusterId, period, polls), table }
    const polled = findingsOf(known)
    // A log that a member serves costs it a connection, which an uneventful period is not worth.
    const isWorthReading = this.accessTo(clusterId) !== '' || polled.episodes.some(({ kind }) => kind !== 'switchover')
    const everyMember = { clusterId, members: known.members.map(({ name }) => name) }
    if (!this.#isCaptured(clusterId)) return { ...polled, unread: [{ ...everyMember, ...CAPTURE_OFF }] }
    if (!isWorthReading)
      return { ...polled, unread: [{ ...everyMember, source: 'host', ...this.#logs.noHostProblem(clusterId) }] }
    return findingsOf(await new PastReader(this.#readers, known, signal).read((logged) => onLogs(findingsOf(logged))))
  }

  #isCaptured(clusterId: string): boolean {
    return this.#modules.platform.resources.of(operationSettingsCollection).get(clusterId)?.capture !== false
  }

  #polled(clusterId: string, { fromMs, toMs }: Period, { before, first, settled }: Polls): PastEvidence {
    const { engines, hosts } = this.#modules
    const attached = engines.engines.attached(clusterId)
    const members = (attached?.observed.expected ?? []).map(({ id: nodeId, name }) => {
      const pollIn = (moment: ClusterMoment | null, afterMs: number): NodeObservation | undefined =>
        moment?.observations.find((each) => each.nodeId === nodeId && each.atMs > afterMs)
      return {
        nodeId,
        name,
        host:
          hosts.members.serviceOf(clusterId, nodeId) && (hosts.members.placesOf(clusterId, nodeId)[0]?.name ?? null),
        entries: [],
        before: pollIn(before, 0),
        after: pollAfter(pollIn(first, fromMs), pollIn(settled, fromMs)),
      }
    })
    return { clusterId, engine: attached?.engine.id ?? '', table: undefined, fromMs, toMs, members }
  }
}
