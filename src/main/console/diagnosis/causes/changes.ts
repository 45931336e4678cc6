/** Ties changes to an incident's evidence: those that only a log shows, and those that the symptom names. Pure. */
import type { Diagnosis } from '#contract/diagnosis'
import { OUTCOMES } from '#core/observe/causes'
import { listChanges, RECENT_MS } from '../changes/describe'
import type { Change } from '../changes/fingerprint'
import { isNamedIn } from '../changes/naming'
import { TIMING } from './capture'
import { between, type Case, type Finding, type Member } from './finding'
import { settingChangedBy } from './lines'
import type { Quoted } from './quotations'

/** Viewers see these, so the values stay in the log. */
function loggedChangesOf(members: readonly Member[], { clusterId, sinceMs, nodeIds }: Case) {
  const own = members.filter((each) => each.clusterId === clusterId)
  const changes = own.flatMap(({ nodeId, lines, table }) =>
    between(lines, sinceMs - RECENT_MS, sinceMs + TIMING.slackMs).flatMap((line): Change[] => {
      const [name, { atMs }] = [settingChangedBy(line, table), line]
      return name ? [{ kind: 'parameter', name, nodeId, from: '?', to: '?', afterMs: atMs, atMs }] : []
    }),
  )
  return listChanges(changes, nodeIds, (id) => own.find(({ nodeId }) => nodeId === id)?.name ?? id).listed
}

/** A change is named by the clients' error, or by the lines of an outcome such as a slow statement. */
export function changesIn(
  members: readonly Member[],
  incident: Case,
  found: readonly Finding[],
  quotations: readonly Quoted[],
): Pick<Diagnosis, 'loggedChanges' | 'namedChanges'> {
  const lines = [
    ...quotations.flatMap(({ link, line }) => (link === 'clients' ? line : [])),
    ...found.flatMap(({ key, lines: own }) => (OUTCOMES.some((kind) => kind === key) ? own : [])),
  ]
  const loggedChanges = incident.isOnsetUnseen ? loggedChangesOf(members, incident) : []
  const named = [...(incident.changes ?? []), ...loggedChanges].filter((change) =>
    lines.some(({ message }) => isNamedIn(message, change)),
  )
  return {
    ...(loggedChanges.length > 0 && { loggedChanges }),
    ...(named.length > 0 && { namedChanges: [...new Set(named.map(({ metric }) => metric))] }),
  }
}
