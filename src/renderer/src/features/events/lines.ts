/** Events under the incidents that they are part of. Pure. */
import type { RecordedEvent } from '../../../../contract/history'
import type { Incident } from '../../../../contract/incidents'
import { kindsOf, startsDay } from './model'

export type Line =
  | { readonly key: string; readonly incident: Incident; readonly event: null }
  | { readonly key: string; readonly incident: Incident | null; readonly event: RecordedEvent; readonly day: boolean }

const LIMITS = {
  /** The event of a cause is written about when its incident begins. */
  earlyMs: 500,
  /** An alert is resolved some time after the cluster is well again. */
  lateMs: 15_000,
} as const
/** What follows from a member or a link that fails. */
const EFFECTS = new Set(kindsOf(['leadership', 'members', 'links', 'quorum', 'faults']))
const endOf = ({ untilMs }: Incident): number => untilMs ?? Number.MAX_SAFE_INTEGER

/** An incident that lists the event has it. Else it goes to a disturbance of that time: one of its member, or the newest. */
function incidentOf({ atMs, kind, nodeId, sentence }: RecordedEvent, near: readonly Incident[]): Incident | null {
  const said = JSON.stringify(sentence)
  const listing = near.find(({ parts }) => parts.some((part) => (part.kind === 'alert' || part.atMs === atMs) && part.sentence.key === sentence.key && JSON.stringify(part.sentence) === said))
  if (listing || !EFFECTS.has(kind)) return listing ?? null
  const lasting = near.filter((each) => atMs <= endOf(each) && each.parts.some((part) => part.kind !== 'alert' && part.kind !== 'unseen'))
  return lasting.find(({ nodeIds }) => nodeId !== null && nodeIds.includes(nodeId)) ?? lasting[0] ?? null
}

/** `events` are newest first. The events of an incident stand together, at the place of its newest one. */
export function linesOf(events: readonly RecordedEvent[], incidents: readonly Incident[], foldedIds: readonly string[]): readonly Line[] {
  const older = incidents.toSorted((one, other) => endOf(one) - endOf(other))
  let near: Incident[] = []
  const groups = Map.groupBy(events, (event) => {
    const reached = older.splice(older.findLastIndex((each) => endOf(each) + LIMITS.lateMs < event.atMs) + 1)
    near = [...near, ...reached].filter(({ sinceMs }) => sinceMs - LIMITS.earlyMs <= event.atMs).sort((one, other) => other.sinceMs - one.sinceMs)
    return incidentOf(event, near) ?? event.id
  })
  const shown: RecordedEvent[] = []
  const lines: Line[] = []
  for (const [owner, own] of groups) {
    const incident = typeof owner === 'object' ? owner : null
    if (incident) lines.push({ key: `# ${incident.id}`, incident, event: null })
    if (incident && foldedIds.includes(incident.id)) continue
    for (const event of own) {
      shown.push(event)
      lines.push({ key: String(event.id), incident, event, day: startsDay(shown, shown.length - 1) })
    }
  }
  return lines
}
