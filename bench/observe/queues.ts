/**
 * One cluster of 10,000 queues on three members, through the console's own loop, history and handlers. Times are of the
 * processor.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { viewChanges, type ClusterView } from '#contract/clusters'
import { deriveView } from '#contract/groups'
import { fromJson, present, toJson } from '#core/base'
import {
  DEFAULT_THRESHOLDS,
  listGroups,
  INITIAL_DERIVATION_STATE,
  advanceDerivationState,
  withShownGroups,
  type GroupQuery,
} from '#core/observe'
import { expectedMembers, unreachable } from '#core/observe/cluster.fixture'
import { broker, BROKERS, brokers, queueReport } from '#core/observe/groups.fixture'
import { groupsWithMetrics, openHistory } from '#console/clusters/history'
import { createReplay } from '#console/clusters/live'
import type { NodeObservation } from '#core/observation'

const ROUNDS = 9
const ROUND_MS = 500
const PAGE: GroupQuery = { text: '', only: null, order: 'worst', offset: 0, limit: 100, held: [] }

function cpuMs(work: () => unknown): number {
  const start = process.cpuUsage()
  work()
  const { user, system } = process.cpuUsage(start)
  return Math.round((user + system) / 100) / 10
}

const medianOf = (measure: () => number): number =>
  Array.from({ length: ROUNDS }, measure).sort((one, other) => one - other)[ROUNDS >> 1] ?? 0

export function manyQueues(queues = 10_000) {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-queues-'))
  let atMs = Date.now()
  const opened = openHistory({
    file: path.join(folder, 'history.db'),
    now: () => atMs,
    log: console,
    flushEveryMs: null,
  })
  const history = present(opened.ok ? opened.value : null, 'the database module loads here')
  const hear = createReplay('c1', expectedMembers(BROKERS), DEFAULT_THRESHOLDS)
  let [said, view, committed] = [brokers(queues, atMs), null as ClusterView | null, 100]
  /** Each answer settles by itself, which is the worst case. */
  const round = (answers: readonly NodeObservation[]): number =>
    cpuMs(() => {
      for (const answer of answers) {
        const { moment, derivation } = hear(answer)
        const next = { moment: withShownGroups(moment, derivation), derivation, thresholds: DEFAULT_THRESHOLDS }
        toJson(viewChanges(view, next))
        view = next
        history.record(answer, groupsWithMetrics(derivation))
      }
      history.tick()
    })
  const changing = (every: number): number =>
    medianOf(() => {
      ;[atMs, committed] = [atMs + ROUND_MS, committed + 1]
      said = said.map(({ nodeId, groups }) =>
        broker(
          nodeId,
          groups.map((word, at) => (at % every === 1 % every ? queueReport(nodeId, at, { committed }) : word)),
          atMs,
        ),
      )
      return round(said)
    })
  const roundCpuMs = {
    first: round(said),
    allChange: changing(1),
    onePercentChanges: changing(100),
    memberDies: round([unreachable('mq3', 'refused', atMs + 1)]),
  }
  const moment = { clusterId: 'c1', atMs, expected: expectedMembers(BROKERS), observations: said }
  const earlier = advanceDerivationState(INITIAL_DERIVATION_STATE, moment)
  /** Includes writing the answer as text and reading it again. */
  const answerMs = (answer: () => unknown): number => medianOf(() => cpuMs(() => fromJson(toJson(answer()))))
  const listMs = (query: Partial<GroupQuery>): number =>
    answerMs(() => listGroups({ ...PAGE, ...query }, moment, DEFAULT_THRESHOLDS, earlier))
  const pageAnswersMs = {
    budget: 100,
    worstFirst: listMs({}),
    lastByName: listMs({ order: 'name', offset: queues - PAGE.limit }),
    filtered: listMs({ text: '77' }),
    oneGroup: answerMs(() => deriveView({ moment, thresholds: DEFAULT_THRESHOLDS, prior: earlier }, `q${queues - 1}`)),
  }
  const pastMomentMs = medianOf(() =>
    cpuMs(() => {
      const past = history.fullMoment('c1', atMs - ROUND_MS)
      return past.ok && advanceDerivationState(INITIAL_DERIVATION_STATE, past.value)
    }),
  )
  history.close()
  rmSync(folder, { recursive: true, force: true })
  return { queues, members: BROKERS.length, roundCpuMs, pageAnswersMs, pastMomentMs, viewBytes: toJson(view).length }
}
