/** `quorate anomalies` without a file: what the console has found in its clusters. */
import { ANOMALY_EVENT_KIND } from '#contract/history'
import { ok } from '#core/base'
import { publicAnomaly } from '../../public-json/records'
import { localTime } from '../alerts/history-access'
import type { ListReader } from '../alerts/list-commands'

const LISTED_MAX = 1_000

export const readAnomalies: ListReader = async ({ client, clusterId, nameOf }, fromMs) => {
  const filter = { clusterId, nodeIds: [], kinds: [ANOMALY_EVENT_KIND], severities: [], text: '', fromMs, toMs: null }
  const page = await client.call('history.events', { filter, beforeId: null, limit: LISTED_MAX })
  if (!page.ok) return page
  const entries = page.value.events.map((event) => publicAnomaly(event, nameOf))
  const rows = entries.map(({ sinceMs, cluster, kind, text }) => [localTime(sinceMs), cluster ?? '', kind, text])
  return ok({ headings: ['SINCE', 'CLUSTER', 'KIND', 'FINDING'], rows, entries, truncated: page.value.more })
}
