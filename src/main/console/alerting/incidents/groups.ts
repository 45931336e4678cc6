/** Keeps the accounts of several clusters together as one incident. It changes nothing that an account says. */
import { isDeepStrictEqual } from 'node:util'
import { groupedIncident } from '#contract/incident-groups'
import type { Incident } from '#contract/incidents'
import { cardOf } from './card-cache'
import { Estate } from './estate'
import { relativesOf, subjectOf, type Surroundings } from './grouping'
import type { IncidentRecord } from './incident-record'
import { INCIDENT_LIMITS } from './limits'

interface GroupPorts extends Pick<Surroundings, 'recordsIn'> {
  readonly recordOf: (id: string) => IncidentRecord | undefined
  readonly nameOf: (clusterId: string) => string | undefined
}

/** An incident that has paged keeps its id, so that its page goes on. */
const rankOf = ({ groupId, alertIds }: IncidentRecord): number => (groupId ? 0 : alertIds.length > 0 ? 1 : 2)

export class Groups {
  readonly estate = new Estate()
  readonly #ports: GroupPorts

  constructor(ports: GroupPorts) {
    this.#ports = ports
  }

  /** Returns the records of an incident that spans clusters, beginning with the one that lists them. */
  membersOf({ groupId }: IncidentRecord): IncidentRecord[] {
    const { recordOf } = this.#ports
    const listed = groupId === undefined ? undefined : recordOf(groupId)?.group?.accounts
    return (listed ?? []).flatMap(({ id }) => recordOf(id) ?? []).filter((each) => each.groupId === groupId)
  }

  incidentOf(given: IncidentRecord): Incident {
    const merged = given.partOf === undefined ? undefined : this.#ports.recordOf(given.partOf)
    if (merged) return this.incidentOf(merged)
    const members = this.membersOf(given)
    const [{ id = '', group } = {}] = members
    const accounts = members.flatMap((record) => {
      const { name = '', isStore = false } = group?.accounts.find((each) => each.id === record.id) ?? {}
      const clusterName = this.#ports.nameOf(record.clusterId) ?? name
      return record.partOf === undefined ? { ...cardOf(record), clusterName, isStore } : []
    })
    return (group && groupedIncident(id, group.subject, accounts)) ?? cardOf(given)
  }

  incidentsOf(records: Iterable<IncidentRecord>): Incident[] {
    const incidents = new Map<string, Incident>()
    for (const record of records) {
      const incident = incidents.get(record.groupId ?? record.id) ?? this.incidentOf(record)
      incidents.set(incident.id, incident)
    }
    return [...incidents.values()]
  }

  /** Joins the record with those of the same failure, and revises their subject. Returns what has changed. */
  join(record: IncidentRecord): IncidentRecord[] {
    const { estate } = this
    const around = { estate, recordsIn: this.#ports.recordsIn }
    const related = [...new Set([record, ...(record.groupId === undefined ? relativesOf(record, around) : [])])].sort(
      (one, other) => rankOf(one) - rankOf(other) || one.sinceMs - other.sinceMs,
    )
    const [eldest = record] = related
    const known = this.membersOf(eldest)
    const [first = eldest] = known
    const joining = related
      .filter((each) => (each.groupId ?? first.id) === first.id && known.every(({ id }) => id !== each.id))
      .slice(0, INCIDENT_LIMITS.accountsMax - known.length)
    const members = [...known, ...joining]
    const subject = members.length > 1 && subjectOf(members, first.group?.subject, around)
    if (!subject || (joining.length === 0 && isDeepStrictEqual(subject, first.group?.subject))) return []
    const added = joining.map(({ id, clusterId }) => ({
      id,
      name: this.#ports.nameOf(clusterId) ?? clusterId,
      isStore: estate.dependentsOf(clusterId).length > 0,
    }))
    first.group = { subject, accounts: [...(first.group?.accounts ?? []), ...added] }
    for (const each of joining) Object.assign(each, { groupId: first.id, isDraft: false })
    return [...new Set([first, ...joining])]
  }
}
