/** An invented incident in the fake console's fleet: the host db1 takes two clusters and a store with it. */
import '#contract/chinese'
import { groupedIncident } from '#contract/incident-groups'
import type { Incident, IncidentAccount } from '#contract/incidents'
import type { Judgement } from '#contract/judgement'
import { toIncidentCard } from '#console/alerting/incidents/card'
import { diagnosed, failedOver, recordOf, SINCE_MS } from '#console/alerting/incidents/judge/records.fixture'
import { t } from '#core/base'
import type { Script } from '#renderer/bridge/fake/serve'
import { scriptOf } from './recorded'

export const HOST_SEEN_AT_MS = SINCE_MS + 180_000

function account(name: string, to: string, aboutMs: number, judged: Partial<Judgement> = {}): IncidentAccount {
  const sentence = { key: 'field.cause.host-silent', parameters: { names: 'db1' } }
  const card = toIncidentCard(
    recordOf({
      ...failedOver('on-disk'),
      ...diagnosed('host-silent', { clusterId: name, sentence }),
      id: `${name}-0-1`,
      clusterId: name,
      failover: { from: 'db1', to },
    }),
  )
  const writes = {
    ...card.judgement.writes,
    sinceMs: SINCE_MS,
    untilMs: SINCE_MS + aboutMs,
    downtime: { atLeastMs: (aboutMs * 6) / 7, atMostMs: (aboutMs * 8) / 7 },
    aboutMs,
  }
  const toRepair = [{ clusterId: name, nodeId: 'id-db1', name: 'db1', state: 'down' as const }]
  return {
    ...card,
    clusterName: name,
    isStore: name === 'local',
    parts: [{ atMs: SINCE_MS, kind: 'member', sentence: { key: 'event.node-kill', parameters: { name: 'db1' } } }],
    counts: { ...card.counts, member: 1 },
    judgement: { ...card.judgement, writes, toRepair, ...judged },
  }
}

const START = { runId: 'r1', verb: 'start', title: t`Start`, subject: 'db1', by: 'alice', state: 'done' }
const REPAIRED = { lostWrites: null, toRepair: [], nextStep: null }

export const HOST_INCIDENT = groupedIncident('local-0-1', { kind: 'host', name: 'db1', isSilent: true }, [
  account('local', 'db3', 3_500, { lostWrites: null }),
  {
    ...account('sessions', 'db4', 7_000, {
      ...REPAIRED,
      actions: [{ ...START, clusterId: 'sessions', atMs: SINCE_MS + 60_000 }],
    }),
    untilMs: SINCE_MS + 70_000,
  },
  account('orders', 'db2', 42_000),
]) as Incident

export function hostScript(incident = HOST_INCIDENT): Script {
  const { calls, streams } = scriptOf({ name: 'host', incident })
  const cluster = { kind: '', engine: '', isManaged: false, group: null, createdAtMs: 0 }
  const clusters = ['orders', 'sessions', 'local'].map((name) => ({ ...cluster, id: name, name }))
  return { calls, streams: { ...streams, 'clusters.watch': clusters } }
}
