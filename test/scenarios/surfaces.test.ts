/** Asks what each page and command reads about moments recorded on real engines, and fails where two disagree. */
import { readdirSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { rankOf, withOpenRecords } from '#contract/ranking'
import { fieldsOf } from '#contract/state-fields'
import { english } from '#core/base'
import { overviewMarginOf, summarize } from '#contract/summaries'
import { conditionOf, derive, domainsOf, impactOf, prospectsOf, withReportedLocations } from '#core/observe'
import { unreachable } from '#core/observe/cluster.fixture'
import { badgeOf } from '#console/alerting/badge'
import { createStatusJudge, reportStatus } from '#console/alerting/status-report'
import { derivedStatus } from '#console/clusters/status'
import { formatInEnglish } from '#console/engines/messages'
import { metricFamilies } from '#console/platform/metrics/families'
import { predict } from '#console/readiness/prediction'
import { KEPT, loadRecording } from '../bed/progress/recording'
import { replay } from '../bed/progress/replay'

const WORDS = {
  role: String,
  translate: english,
  roles: String,
  terms: {},
  format: { duration: String, clock: String, number: String },
  formatMessage: formatInEnglish,
}
const NO_EVIDENCE = { findings: [], unread: [], durations: new Map(), lag: [] }

/** Places the members on their hosts, and takes down those on `lostHost`. */
function placed({ moment: recorded, thresholds, prior }, lostHost?: string) {
  const { expected, atMs, clusterId } = withReportedLocations(recorded)
  const observations = recorded.observations.map((each) =>
    lostHost && expected.some(({ id, host }) => id === each.nodeId && host === lostHost)
      ? { ...unreachable(each.nodeId, 'refused', atMs), clusterId, source: each.source }
      : each,
  )
  const moment = { ...recorded, expected, observations }
  return { moment, thresholds, prior, derivation: derive(moment, atMs, thresholds, prior), isPaused: false }
}

/** Returns each question with the answers of the surfaces that give one. */
async function answersOf(view, kind: string, alerts) {
  const { derivation } = view
  const [info, nowMs] = [{ id: derivation.clusterId, name: 'db', kind, paused: false }, () => derivation.atMs]
  const sources = {
    registry: { list: () => [info], get: () => info },
    live: { recentView: () => view },
    alerting: { health: { open: () => alerts, silences: { active: () => [] } }, incidents: { list: () => [] } },
    nowMs,
    startedAtMs: 0,
    isLive: true,
  }
  const [command] = (await reportStatus(sources)).clusters
  const { status } = createStatusJudge(sources, nowMs())(info, view)
  const families = metricFamilies([{ info, view, alerts, status }], '1', nowMs())
  const metric = (name) => families.find((each) => each.name === `quorate_cluster_${name}`).lines
  const chosen = (name) => metric(name).find(([, value]) => value)?.[0][name]
  const site = summarize(view, derivedStatus(info, view, nowMs()))
  const [shown, mirrored] = [derivation, site.status].map((each) => withOpenRecords(each, { alerts, incidents: [] }))
  const field = fieldsOf(derivation, conditionOf(shown), WORDS).find(({ id }) => id === 'tolerates')
  const [tolerated, overview] = [Number(/\d+/.exec(field?.trouble ?? field?.value)?.[0]), overviewMarginOf(derivation)]
  const hosts = domainsOf([view]).filter(({ level }) => level === 'host')
  const failovers = predict(prospectsOf(view).groups, NO_EVIDENCE)
  const promisesSpare = tolerated > 0 && field.note === undefined
  return {
    condition: {
      header: conditionOf(shown),
      sidebar: rankOf(shown).condition,
      site: conditionOf(mirrored),
      tray: badgeOf(alerts, [{ ...info, status }]).worst,
      status: command.condition,
    },
    need: { overview: rankOf(shown).need, status: command.summary.need, metrics: chosen('need') },
    writes: { header: shown.writes, status: command.summary.writes, metrics: chosen('writes') },
    tolerates: {
      ...(tolerated >= 0 && { header: tolerated }),
      ...(overview?.kind === 'tolerates' && { overview: overview.n }),
      site: site.canLose,
      status: command.summary.canLose,
      metrics: metric('can_lose_members')[0]?.[1] ?? null,
    },
    'loss of each host': {
      hosts: hosts.map(({ outcome }) => outcome).join(),
      impact: hosts.map(({ name }) => impactOf([view], [name])[0].outcome).join(),
    },
    'outlasts a failure': {
      ...(promisesSpare && { header: true }),
      ...(hosts.some(({ outcome }) => outcome === 'stops-writes') && { hosts: false }),
      ...(failovers.some(({ outcome }) => outcome === 'fails') && { readiness: false }),
    },
    'fails over': {
      ...(failovers[0]?.outcome === 'fails' && { headline: false }),
      ...(failovers[0]?.candidates.some(({ verdict }) => verdict === 'works') && { candidate: true }),
    },
  }
}

test.for(readdirSync(KEPT).filter((file) => !file.includes('harmless')))('all surfaces agree on %s', async (file) => {
  const recording = loadRecording(path.join(KEPT, file))
  const byState = Map.groupBy(
    replay(recording).map(({ view }) => view),
    ({ derivation }) => `${conditionOf(derivation)} ${derivation.writes} ${derivation.margin.canLose}`,
  )
  const views = [...byState.values()].map((alike) => placed(alike.at(-1)))
  const healthy = views.findLast(({ derivation }) => conditionOf(derivation) === 'healthy')
  const reduced = [...new Set(healthy?.moment.expected.map(({ host }) => host))].map((host) => placed(healthy, host))
  const hostAlert = { code: 'host-disk', phase: 'firing', sentence: { key: 'rule.host-disk', parameters: {} } }
  const disagreements = new Set()
  for (const view of [...views, ...reduced])
    for (const alerts of [[], [hostAlert]])
      for (const [question, answers] of Object.entries(await answersOf(view, recording.driver, alerts)))
        if (new Set(Object.values(answers)).size > 1)
          disagreements.add(`${question}: ${JSON.stringify(answers)} in: ${formatInEnglish(view.derivation.sentence)}`)
  expect([...disagreements]).toEqual([])
})
