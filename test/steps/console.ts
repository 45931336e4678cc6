/** The product's own path from polls and files to the next step: derivation, resolver, history, gate and judge. */
import type { CauseLink } from '#contract/diagnosis'
import type { NextStep, TakenAction } from '#contract/judgement'
import { fromJson, toJson } from '#core/base'
import { EMPTY_HISTORY, recordOf, unreadHolderIds, withEvidence, type LeadershipHistory } from '#core/leadership'
import type { ClusterMoment } from '#core/observation'
import {
  DEFAULT_THRESHOLDS,
  derive,
  INITIAL_DERIVATION_STATE,
  resolveCluster,
  type Derivation,
  type Resolution,
} from '#core/observe'
import { momentOf, NOW } from '#core/observe/cluster.fixture'
import { createPendingAlert } from '#console/alerting/health/alerts'
import { createStop } from '#console/alerting/incidents/write-stops'
import { createDraftRecord } from '#console/alerting/incidents/incident-record'
import { judge } from '#console/alerting/incidents/judge'
import { gatherFacts } from '#console/alerting/incidents/judge/gather'
import { collectSymptoms, toDiagnosis } from '#console/alerting/incidents/symptoms'
import { parseHistory, storedFormOf } from '#console/clusters/leadership/stored'
import type { Situation } from '#console/operations/gate/situation'
import { rivalIssues } from '#console/traffic/discovery/issues'
import { claimsPromotion, withRivalMark } from '#console/clusters/resolver/rival-mark'
import { expectedIn, filesOf, pollsOf } from './reports'
import { ENGINES, IDS, memberIn, type World } from './world'

const INFO = { id: 'c1', name: 'orders' }
const POLL_MS = 1_000

/** All that a console knows. Each function returns a new one. */
export interface Console {
  /** The members whose hosts it cannot reach. */
  readonly unreadIds: readonly string[]
  readonly history: LeadershipHistory
  readonly resolution: Resolution | null
  readonly moment: ClusterMoment
  /** Of its last poll. */
  readonly atMs: number
  readonly actions: readonly TakenAction[]
}

export const newConsole = (unreadIds: readonly string[]): Console => ({
  unreadIds,
  history: EMPTY_HISTORY,
  resolution: null,
  moment: momentOf([], [], NOW),
  atMs: NOW,
  actions: [],
})

/** Thousands of paths pass through the same moment. */
const moments = new Map<string, ClusterMoment>()
const resolutions = new Map<ClusterMoment, Map<string, Resolution>>()
const derivations = new Map<ClusterMoment, Derivation>()

function cached<Key, Value>(cache: Map<Key, Value>, key: Key, compute: () => Value): Value {
  if (!cache.has(key)) cache.set(key, compute())
  return cache.get(key) as Value
}

export function resolved(known: Console, designation?: object): Console {
  const { moment, resolution: before } = known
  const subject = { moment, thresholds: DEFAULT_THRESHOLDS, prior: INITIAL_DERIVATION_STATE, isManaged: false }
  const key = toJson([before?.authority, before?.last, before?.abandonedIds, designation])
  const ofMoment = cached(resolutions, moment, () => new Map())
  const resolution = cached(ofMoment, key, () => resolveCluster({ ...subject, ...designation }, null, before))
  return { ...known, resolution }
}

/** Only the history is told how time passes. */
export function polled(known: Console, world: World): Console {
  const { resolution, moment: before } = known
  const observations = pollsOf(world, NOW).map((each) =>
    resolution && claimsPromotion(each) ? withRivalMark(each, resolution, before) : each,
  )
  const servers = world.members.map(({ state, canStart: _, ...rest }) => (state === 'running' ? rest : state))
  const marks = observations.map(({ rivalOf, isCopy }) => [rivalOf, isCopy])
  const key = JSON.stringify([{ ...world, members: servers }, marks])
  const moment = cached(moments, key, () => momentOf(observations, expectedIn(world), NOW))
  const atMs = known.atMs + POLL_MS
  const timed = { ...moment, atMs, observations: observations.map((each) => ({ ...each, atMs })) }
  return resolved({ ...known, atMs, moment, history: withEvidence(known.history, { kind: 'poll', moment: timed }) })
}

/** Goes through the stored form. The reports of members that responded come from the recorded observations. */
export function restarted(known: Console, world: World): Console {
  const stored = withEvidence(parseHistory(fromJson(toJson(storedFormOf(known.history)))), { kind: 'gap' })
  const history = known.moment.observations
    .filter(
      ({ nodeId, reachability }) =>
        reachability === 'ok' && (memberIn(world, nodeId)?.state ?? 'running') !== 'running',
    )
    .reduce((each, report) => withEvidence(each, { kind: 'recorded', report }), stored)
  return { ...known, history }
}

export function examined(known: Console, world: World): Console {
  let { history } = known
  for (const memberId of unreadHolderIds(known.moment, history)) {
    const member = memberIn(world, memberId)
    const reportedCount = recordOf(history.members, memberId).lastReport?.persistence?.logBytes
    const files = member && filesOf(world, member, (id) => known.unreadIds.includes(id), reportedCount)
    if (files) history = withEvidence(history, { kind: 'files', memberId, files })
  }
  return { ...known, history }
}

/** Leaves out the times, since only their order matters. */
export function knowledgeOf({ unreadIds, history, resolution, actions }: Console): string {
  const members = Object.values(history.members).map(({ lastReport, ...record }) => {
    const { role, fence, leaderId, log, forkedAt } = lastReport?.groups[0] ?? {}
    return [record, role, fence, leaderId, log?.last, forkedAt, lastReport?.rivalOf]
  })
  const { last, abandonedIds, rivalIds } = resolution ?? {}
  const failedIds = [...new Set(actions.map(({ subject }) => subject))].sort()
  return JSON.stringify([unreadIds, history.terms, members, last, abandonedIds, rivalIds, failedIds], (key, value) =>
    key.endsWith('Ms') ? undefined : typeof value === 'bigint' ? Number(value) : value,
  )
}

export function situationOf({ moment, resolution, history }: Console): Situation {
  const derivation = cached(derivations, moment, () => derive(moment, NOW))
  const { members = [], last, abandonedIds = [] } = resolution ?? {}
  const primaryIds = members.flatMap(({ id, roles, isStale }) => (roles.includes('primary') && !isStale ? id : []))
  const lastResponses = Object.values(history.members).flatMap(({ lastReport, fate }) =>
    lastReport && fate !== 'responding' ? lastReport : [],
  )
  const succession = { primaryIds, incumbentId: last?.id ?? null, abandonedIds }
  return {
    cluster: { info: INFO, moment, derivation, services: {}, lastResponses, leadership: history, succession },
    subject: { moment, thresholds: DEFAULT_THRESHOLDS, prior: INITIAL_DERIVATION_STATE, derivation, isPaused: false },
    out: new Map(),
    routes: [],
    dependents: [],
    lacksStore: false,
    hosts: new Map(),
    starts: new Map(),
  }
}

/** Only its host tells a frozen member from one that is cut off. */
const causesIn = ({ members }: World, { unreadIds }: Console): CauseLink[] =>
  members
    .filter(({ id, state }) => state === 'frozen' && !unreadIds.includes(id))
    .map(({ id }) => ({
      ...{ kind: 'frozen', isCause: true, isPresent: true, atMs: NOW, clusterId: INFO.id, nodeIds: [id], lineIds: [] },
      sentence: { key: 'diagnosis.frozen', parameters: { names: id } },
    }))

/** The step of an incident that has all present symptoms. `isOverdue`: writes have been stopped for long. */
export function nextStepOf(known: Console, world: World, situation: Situation, isOverdue: boolean): NextStep | null {
  const { moment, resolution, history, unreadIds, actions } = known
  const { derivation: own } = situation.cluster
  const issues = [...own.issues, ...(resolution ? rivalIssues(INFO, resolution, moment.observations) : [])]
  const alerts = issues.map((each) => ({ ...createPendingAlert(each, NOW), phase: 'firing' as const, firedAtMs: NOW }))
  const snapshot = { moment, derivation: { ...own, issues }, events: [], alerts, lab: null }
  const symptoms = collectSymptoms(snapshot)
  if (symptoms[0] === undefined) return null
  const record = createDraftRecord('incident', INFO.id, NOW, toDiagnosis(symptoms[0]))
  const isStopped = own.writes !== 'accepted'
  const stop = isOverdue
    ? createStop('no-leader', moment.atMs - 3_600_000, { outlasts: 'failover' })
    : createStop('no-leader', moment.atMs)
  Object.assign(record, { actions, diagnosis: { chain: causesIn(world, known), unread: [], savedLines: 0 } })
  Object.assign(record, { hasPrimary: true, stops: isStopped ? [stop] : [] })
  const whyNot = unreadIds.length === IDS.length ? {} : null
  const manual = ENGINES[world.engine].isAutomatic ? [] : ['failover', 'confirm-primary']
  record.facts = gatherFacts({ record, symptoms }, snapshot, {
    verbs: [
      ...['start', 'rejoin'].map((id) => ({ id, whyNot })),
      ...['declare-lost', ...manual].map((id) => ({ id, whyNot: null })),
    ],
    controlledIds: IDS.filter((id) => !unreadIds.includes(id)),
    hasResponded: history.terms.length > 0 || moment.observations.some(({ reachability }) => reachability === 'ok'),
    leadership: history,
    situation,
  })
  return judge(record).nextStep
}
