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

/** `events` are newest first, and keep their order. An incident heads its events again after those of another one. */
export function linesOf(events: readonly RecordedEvent[], incidents: readonly Incident[], foldedIds: readonly string[]): readonly Line[] {
  const older = incidents.toSorted((one, other) => endOf(one) - endOf(other))
  let near: Incident[] = []
  let heading: Incident | null = null
  const turns = new Map<string, number>()
  const lines: Line[] = []
  for (const [at, event] of events.entries()) {
    const reached = older.splice(older.findLastIndex((each) => endOf(each) + LIMITS.lateMs < event.atMs) + 1)
    near = [...near, ...reached].filter(({ sinceMs }) => sinceMs - LIMITS.earlyMs <= event.atMs).sort((one, other) => other.sinceMs - one.sinceMs)
    const incident = incidentOf(event, near)
    const isFolded = incident !== null && foldedIds.includes(incident.id)
    if (incident && incident !== heading && !(isFolded && turns.has(incident.id))) {
      heading = incident
      turns.set(incident.id, (turns.get(incident.id) ?? 0) + 1)
      lines.push({ key: `${incident.id} ${turns.get(incident.id)}`, incident, event: null })
    }
    if (!isFolded) lines.push({ key: String(event.id), incident, event, day: startsDay(events, at) })
  }
  return lines
}
