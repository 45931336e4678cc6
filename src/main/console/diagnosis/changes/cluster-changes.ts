/** Keeps one cluster's fingerprint current, and tells its open incidents what has changed. */
import type { Comparison, Incident } from '#contract/incidents'
import { UNIT_MS } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import type { Gap, Member } from '../../engines/readiness'
import { forEachMember, readMembers, type Survey, type SurveyPorts } from '../../engines/readiness/survey'
import type { MemberSettings } from '../../operations/result/settings'
import { advance, type Digests, type Reading } from './advance'
import { changesBefore, listChanges, sentenceOf, uncomparedOf, type Onset } from './describe'
import { pack, unpack, validated, type Change, type Fingerprint } from './fingerprint'
import { readCatalog, readFiles } from './read'

export interface ChangePorts extends SurveyPorts {
  readonly nowMs: () => number
  surveyOf(clusterId: string): Promise<Pick<Survey, 'rules' | 'moment' | 'groups'>>
  load(clusterId: string): string
  save(clusterId: string, packed: string): void
  onParameterChanged(clusterId: string, change: Change, sentence: LocalizedMessage): void
}

/** The settings of all members. */
export interface Surveyed extends Pick<Survey, 'rules' | 'moment' | 'groups'> {
  readonly members: readonly Member[]
  /** When their reading began. */
  readonly sinceMs: number
}

interface Watched {
  incident: Incident
  onset: Onset
  /** A change stays listed after its repair. */
  readonly found: Map<string, Change>
  readonly publish: (comparison: Comparison) => void
}

type Part = 'settings' | 'catalog' | 'files'
type Read = Pick<Reading, 'sheet' | 'files'> & { readonly member: Member }

const DETAILS_EVERY_MS = 10 * UNIT_MS.min
const RETRY_DENIED_MS = UNIT_MS.h
/** An unchanged fingerprint is saved too, so that a change made while no console runs has a recent lower bound. */
const SAVE_EVERY_MS = UNIT_MS.h
/** An incident that is older when it is first seen was restored or reconstructed. */
const OPENING_MS_MAX = UNIT_MS.min
const EVENTS_MAX = 100
const FOUND_MAX = 1_000
/** The other gaps of the settings concern only readiness checks. */
const SETTINGS_GAPS = ['member', 'settings', 'hidden-settings', 'no-login', 'options', 'users', 'hba', 'topics']

const outlineOf = ({ members, catalog }: Fingerprint): string =>
  [catalog, ...members.map(({ sections }) => sections)]
    .flatMap((sections) =>
      Object.values(sections)
        .map(({ entries }) => entries.length)
        .sort((one, other) => one - other),
    )
    .join()

export class ClusterChanges {
  readonly #id: string
  readonly #ports: ChangePorts
  readonly #closed = new AbortController()
  readonly #watched = new Map<string, Watched>()
  /** By member, as are the gaps. */
  readonly #digests = new Map<string, Digests>()
  readonly #gaps: Record<Part, Map<string, readonly Gap[]>> = {
    settings: new Map(),
    catalog: new Map(),
    files: new Map(),
  }
  readonly #catalogDigests: Digests = new Map()
  #packed: string
  /** Readings of the details take turns. */
  #reading = Promise.resolve()
  /** The member whose catalog stands for all. A lagging replica's would seem to undo changes. */
  #sourceId: string | undefined
  /** What the last details were read with. A member that has returned or gained host access is read again. */
  #reach = ''
  /** These times are monotonic. */
  #detailsAtMs = -Infinity
  #retriedAtMs = -Infinity
  #savedAtMs = -Infinity

  constructor(clusterId: string, ports: ChangePorts) {
    this.#id = clusterId
    this.#ports = ports
    this.#packed = validated(ports.load(clusterId))
  }

  enterSettings(surveyed: Surveyed): void {
    const reads = surveyed.members.map((member) => ({ member, sheet: member.sheet }))
    this.#enter('settings', surveyed, reads)
  }

  /** Makes the next reading complete, including what was denied. */
  expire(): void {
    this.#detailsAtMs = -Infinity
    this.#retriedAtMs = -Infinity
  }

  /** Reads catalogs and files if they are due, and the files of members that are down in any case. */
  readDetails(surveyed: Surveyed, isUrgent = false): Promise<void> {
    const read = (): Promise<void> => this.#readDetails(surveyed, isUrgent)
    this.#reading = this.#reading.then(read, read)
    return this.#reading
  }

  async #readDetails(surveyed: Surveyed, isUrgent: boolean): Promise<void> {
    const { members, rules } = surveyed
    const ports = this.#ports
    const readable = members.filter(({ sheet }) => sheet.settings.size > 0)
    const reach = members.map((each) => [readable.includes(each), !ports.hosts.serviceOf(this.#id, each.id)]).join()
    const isDue = isUrgent || reach !== this.#reach || performance.now() - this.#detailsAtMs >= DETAILS_EVERY_MS
    const downIds = [...this.#watched.values()].flatMap(({ incident }) => downIdsOf(incident, surveyed))
    if (!isDue && downIds.length === 0) return
    const retries = isDue && performance.now() - this.#retriedAtMs >= RETRY_DENIED_MS
    this.#reach = reach
    if (isDue) this.#detailsAtMs = performance.now()
    if (retries) this.#retriedAtMs = performance.now()
    const source = readable.find(({ isLeader }) => isLeader) ?? readable.find(({ id }) => id === this.#sourceId)
    this.#sourceId = (source ?? readable[0])?.id

    const readAll = async (
      part: Part,
      some: readonly Member[],
      read: (survey: Survey, member: Member) => Promise<Omit<Read, 'member'>>,
    ): Promise<void> => {
      const survey = { ...surveyed, earlier: retries ? undefined : this.#gaps[part], signal: this.#closed.signal }
      const sinceMs = ports.nowMs()
      const reads: Read[] = []
      await forEachMember(some, async (member) => void reads.push({ member, ...(await read(survey, member)) }))
      if (reads.length > 0) this.#enter(part, { ...surveyed, sinceMs }, reads)
    }
    const catalogs = readAll('catalog', isDue && rules?.readCatalog ? members : [], async (survey, member) => ({
      sheet: await readCatalog(ports, survey, member, member.id === this.#sourceId),
    }))
    const hosted = members.filter(({ id }) => (isDue || downIds.includes(id)) && ports.hosts.serviceOf(this.#id, id))
    const known = hosted.length > 0 ? unpack(this.#packed).members : []
    const files = readAll('files', hosted, (survey, { id }) => {
      const paths = [...(rules?.configFiles ?? []), ...(known.find((each) => each.id === id)?.paths ?? [])]
      return readFiles(ports, survey, id, paths, ports.nowMs)
    })
    await Promise.all([catalogs, files])
  }

  /** Returns true if the members should be read: the incident has opened, spread, recurred, ended or been backdated. */
  onIncident(incident: Incident, publish: Watched['publish']): boolean {
    const { id, untilMs, judgement, nodeIds, noticedAtMs: sinceMs = incident.sinceMs } = incident
    const nowMs = this.#ports.nowMs()
    const watched = this.#watched.get(id)
    if (watched === undefined) {
      // Whatever has changed since a past incident says nothing about that incident.
      if (untilMs !== null && nowMs - untilMs > OPENING_MS_MAX) return false
      const onset = { sinceMs, openedAtMs: Math.min(nowMs, sinceMs + OPENING_MS_MAX) }
      const isReopened = untilMs === null && judgement.occurrences > 1
      this.#watched.set(id, {
        incident,
        onset: isReopened ? { sinceMs: nowMs, openedAtMs: nowMs } : onset,
        found: new Map(),
        publish,
      })
      return true
    }
    const last = watched.incident
    const hasStruckAgain =
      judgement.occurrences > last.judgement.occurrences || nodeIds.some((each) => !last.nodeIds.includes(each))
    watched.incident = incident
    if (hasStruckAgain) watched.onset = { sinceMs: nowMs, openedAtMs: nowMs }
    return hasStruckAgain || incident.sinceMs < last.sinceMs - OPENING_MS_MAX || untilMs !== last.untilMs
  }

  /** Reads everything but what was denied. */
  async compare(): Promise<void> {
    const ended = [...this.#watched.values()].filter(({ incident }) => incident.untilMs !== null)
    const survey = await this.#ports.surveyOf(this.#id)
    const sinceMs = this.#ports.nowMs()
    const members = await readMembers(this.#ports, {
      ...survey,
      earlier: this.#gaps.settings,
      signal: this.#closed.signal,
    })
    this.enterSettings({ ...survey, members, sinceMs })
    await this.readDetails({ ...survey, members, sinceMs }, true)
    for (const { incident } of ended) if (incident.untilMs !== null) this.#watched.delete(incident.id)
  }

  /** Undefined unless this process has read the member, since stored secrets have no digests to compare. */
  lastKnown(memberId: string): MemberSettings | undefined {
    const digests = this.#digests.get(memberId)
    const section = unpack(this.#packed).members.find(({ id }) => id === memberId)?.sections['parameter']
    if (!digests || !section) return undefined
    const values = section.entries.map(([name, value]) => {
      const digest = digests.get(name)
      return [name, { value, ...(digest && { digest }) }] as const
    })
    return { values: new Map(values), prefixes: section.prefixes, isLastKnown: true }
  }

  close(): void {
    this.#closed.abort()
  }

  #enter(part: Part, surveyed: Surveyed, reads: readonly Read[]): void {
    if (this.#closed.signal.aborted || reads.length === 0) return
    const { members, moment, rules, sinceMs } = surveyed
    const atMs = this.#ports.nowMs()
    const fingerprint = unpack(this.#packed)
    const outline = outlineOf(fingerprint)
    const changes = reads.flatMap(({ member: { id: nodeId, group }, ...read }) => {
      const observation = moment.observations.find((each) => each.nodeId === nodeId)
      const leaderId = group.find(({ isLeader }) => isLeader)?.id
      const isAffected = [...this.#watched.values()].some(({ incident }) => incident.nodeIds.includes(nodeId))
      const digests = this.#digests.get(nodeId) ?? new Map<string, string>()
      if (read.sheet.settings.size > 0) this.#digests.set(nodeId, digests)
      this.#gaps[part].set(nodeId, read.sheet.gaps)
      const reading = { ...read, nodeId, sinceMs, atMs, observation, leaderId, isAffected }
      return advance(fingerprint, reading, rules, { settings: digests, catalog: this.#catalogDigests })
    })
    const names = new Map<string | null, string>(members.map(({ id, name }) => [id, name]))
    // Until a member has responded, the list of members may hold only addresses.
    if (moment.observations.some(({ reachability }) => reachability === 'ok')) {
      fingerprint.members = fingerprint.members.filter(({ id }) => names.has(id))
      fingerprint.journal = fingerprint.journal.filter(({ nodeId }) => nodeId === null || names.has(nodeId))
    }
    this.#packed = pack(fingerprint)
    if (
      changes.length > 0 ||
      outline !== outlineOf(fingerprint) ||
      performance.now() - this.#savedAtMs >= SAVE_EVERY_MS
    ) {
      this.#savedAtMs = performance.now()
      this.#ports.save(this.#id, this.#packed)
    }
    for (const change of changes.filter(({ kind }) => kind === 'parameter').slice(0, EVENTS_MAX))
      this.#ports.onParameterChanged(this.#id, change, sentenceOf(change, names.get(change.nodeId) ?? ''))
    for (const watched of this.#watched.values()) this.#publish(watched, fingerprint, surveyed)
  }

  #publish({ incident, onset, found, publish }: Watched, fingerprint: Fingerprint, surveyed: Surveyed): void {
    const { members } = surveyed
    // The logs may date the incident long before it opened.
    const onsets = [onset, { sinceMs: incident.sinceMs, openedAtMs: incident.sinceMs }]
    for (const change of onsets.flatMap((each) => changesBefore(fingerprint, each, downIdsOf(incident, surveyed))))
      if (found.size < FOUND_MAX) found.set(JSON.stringify(change), change)
    const gapsOf = (part: Part): Gap[] => members.flatMap(({ id }) => this.#gaps[part].get(id) ?? [])
    const gaps = [
      ...gapsOf('settings').filter(({ code }) => SETTINGS_GAPS.includes(code)),
      ...gapsOf('catalog'),
      ...gapsOf('files'),
    ]
    const nameOf = (nodeId: string): string => members.find(({ id }) => id === nodeId)?.name ?? nodeId
    publish({ ...listChanges([...found.values()], incident.nodeIds, nameOf), uncompared: uncomparedOf(gaps) })
  }
}

/** A manager such as Patroni responds although its server fails to start, but cannot give that server's settings. */
function downIdsOf({ nodeIds, untilMs }: Incident, { moment, members }: Surveyed): string[] {
  const isDown = (nodeId: string): boolean =>
    moment.observations.find((each) => each.nodeId === nodeId)?.reachability !== 'ok' ||
    members.some(({ id, sheet }) => id === nodeId && sheet.gaps.some(({ isUnread, isDenied }) => isUnread && !isDenied))
  return untilMs === null ? (nodeIds.length > 0 ? nodeIds : members.map(({ id }) => id)).filter(isDown) : []
}
