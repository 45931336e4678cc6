/** An incident can span a coordination store and its dependents, of which a caller may see only some. */
import type { Sees } from './define'
import type { Incident } from './incidents'

/** An incident's id is that of its cluster, a time and a counter. */
const clusterOfIncidentId = (id: string): string => id.replace(/(-[^-]+){2}$/, '')
const clusterOfAlertId = (id: string): string => id.slice(0, id.indexOf('/'))

const CLOSING_MESSAGES = ['incident.unseen', 'incident.cut-short', 'incident.detached']

/** A card has the store's messages, then those of each dependent in order, then closing ones. */
function visibleMessages({ what, clusterId, dependents = [] }: Incident, sees: Sees): Incident['what'] {
  let dependent = -1
  return what.filter(({ key }) => {
    if (key.startsWith('incident.dependent')) dependent += 1
    return CLOSING_MESSAGES.includes(key) || sees(dependents[dependent]?.clusterId ?? clusterId)
  })
}

/** If the store is hidden, the incident becomes that of the first visible dependent. */
export function visibleIncident(incident: Incident, sees: Sees): Incident | undefined {
  const { dependents = [], lostWrites, ...own } = incident
  // The incident that it was merged into takes its place, under the same id.
  if (own.partOf !== undefined && !sees(clusterOfIncidentId(own.partOf))) return undefined
  const visible = dependents.filter(({ clusterId }) => sees(clusterId))
  if (sees(own.clusterId) && visible.length === dependents.length) return incident
  const parts = own.parts.filter(({ clusterId = own.clusterId }) => sees(clusterId))
  const counts = Object.fromEntries(
    Object.keys(own.counts).map((kind) => [kind, parts.filter((part) => part.kind === kind).length]),
  ) as Incident['counts']
  const alertIds = own.alertIds.filter((id) => sees(clusterOfAlertId(id)))
  const shown = { ...own, what: visibleMessages(incident, sees), parts, counts, alertIds }
  if (sees(own.clusterId))
    return { ...shown, ...(lostWrites && { lostWrites }), ...(visible.length > 0 && { dependents: visible }) }
  const [first, ...others] = visible
  if (first === undefined) return undefined
  const { clusterId, incidentId = own.id, leaderlessMs, leaderlessSinceMs } = first
  return {
    ...shown,
    id: incidentId,
    clusterId,
    cause: 'dependency-down',
    likelyCause: 'cause.dependency-down',
    advice: 'advice.dependency-down',
    nodeIds: [],
    faultIds: [],
    cost: { leaderlessMs, leaderlessSinceMs, hasNoElections: true, requests: null },
    ...(first.lostWrites && { lostWrites: first.lostWrites }),
    ...(others.length > 0 && { dependents: others }),
  }
}
