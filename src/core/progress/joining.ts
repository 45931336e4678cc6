/** Judges whether a member is joining: it has never replicated, and its first copy advances. */
import {
  isDown,
  type CopyFacts,
  type JoinFacts,
  type Joining,
  type NodeObservation,
  type ProgressFacts,
  type SentCopy,
} from '../observation'
import { takesWrites } from './annotate'
import { FirstCopy } from './join-stages'
import { entryOf, findingOf } from './sample'

/** A source's list of its copies counts for this long. */
const SENT_TTL_MS = 10_000
/** A member that turns up this long after the first has been added, and not merely discovered. */
const DISCOVERY_MS = 30_000
/** A copy that starts within this time of a member's arrival may be its own, although the addresses do not show it. */
const COINCIDENCE_MS = 30_000
/** The others take a poll or two to report that it has caught up. */
const SETTLE_MS = 3_000
/** A driver asks for the bytes only once it has seen the copy. */
const BYTES_WITHIN_MS = 1_000

const hostOf = (address: string): string => address.replace(/:\d+$/, '').replace(/^localhost$/, '127.0.0.1')
const isName = (address: string): boolean => !/^(\[|[\d.]+$)/.test(hostOf(address))

interface Newcomer {
  readonly copy: FirstCopy
  /** The leader's position at the member's last poll. */
  goal?: bigint | undefined
  caughtUpAtMs?: number
  hasResponded?: boolean
}

interface Transfer extends SentCopy {
  readonly sinceMs: number
  memberId?: string | undefined
}

export interface JoinHistory {
  /** The members that an earlier console knew, and that may have replicated. */
  readonly established?: readonly string[]
  readonly newcomers?: readonly string[]
}

function withJoining(observation: NodeObservation, joining: Joining): NodeObservation {
  // Plans and routes judge a member by these reasons.
  const why = { memberId: observation.nodeId, reason: 'syncing', setting: 'first copy' } as const
  const groups = observation.groups.map((group) => ({ ...group, ineligible: [...(group.ineligible ?? []), why] }))
  return { ...observation, groups, joining }
}

export class JoinWatch {
  readonly #established: Set<string>
  readonly #newcomers = new Map<string, Newcomer>()
  /** By source. */
  readonly #sent = new Map<string, { readonly atMs: number; readonly transfers: readonly Transfer[] }>()
  /** By endpoint, since a member may get its id only with its first response. */
  readonly #firstPolledAtMs = new Map<string, number>()
  /** By source: the members that it has seen start their copy again and again. */
  readonly #looping = new Map<string, readonly (string | undefined)[]>()
  /** The endpoints that took a copy before a member responded there. */
  readonly #unclaimed = new Set<string>()
  #logEnd: bigint | undefined
  #isUndecided = false

  constructor({ established = [], newcomers = [] }: JoinHistory = {}) {
    this.#established = new Set(established)
    for (const id of newcomers) this.#newcomers.set(id, { copy: new FirstCopy() })
  }

  /** The members that are known never to have replicated. */
  get newcomers(): string[] {
    return [...this.#newcomers.keys()]
  }

  /** Returns whether a poll since the last call has shown a newcomer whose copy was not seen to move yet. */
  takeUndecided(): boolean {
    const isUndecided = this.#isUndecided
    this.#isUndecided = false
    return isUndecided
  }

  retainOnly(ids: ReadonlySet<string>): void {
    for (const known of [this.#established, this.#newcomers, this.#sent, this.#looping])
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id)
  }

  /** Call it with the result of every poll, also a failed one. */
  judge(observation: NodeObservation, facts: ProgressFacts = {}): NodeObservation {
    const { nodeId, atMs, reachability, source } = observation
    this.#logEnd = facts.logEnd ?? this.#logEnd
    this.#recordSent(observation, facts.join?.sends ?? [])
    const arrivedAtMs = entryOf(this.#firstPolledAtMs, source.endpoint, () => atMs)
    if (this.#established.has(nodeId)) return observation
    const copy = this.#copyTo(observation, facts.join, arrivedAtMs)
    const newcomer = this.#newcomers.get(nodeId) ?? this.#admit(observation, facts, copy, arrivedAtMs)
    if (newcomer === undefined) return observation
    const behind = this.#distanceOf(newcomer, observation, facts)
    if (behind === 0) newcomer.caughtUpAtMs ??= atMs
    const leads = observation.groups.some(takesWrites)
    if ((leads && !facts.join?.lacksData) || atMs - (newcomer.caughtUpAtMs ?? atMs) >= SETTLE_MS) {
      this.#newcomers.delete(nodeId)
      this.#established.add(nodeId)
      return observation
    }
    newcomer.hasResponded ||= reachability === 'ok'
    if (leads || (newcomer.hasResponded && isDown(reachability))) return observation
    const verdict = newcomer.copy.judge(behind === undefined ? copy : { stage: 'catching-up', behind }, atMs)
    if (verdict === null || [...this.#looping.values()].flat().includes(nodeId)) return observation
    const mayShowBytes = copy?.copiedBytes !== undefined || atMs - arrivedAtMs < BYTES_WITHIN_MS
    this.#isUndecided ||= !newcomer.copy.hasMoved && copy?.stage === 'copying' && mayShowBytes
    if ('stage' in verdict) return withJoining(observation, verdict)
    const findings = [...(observation.progress?.findings ?? []), findingOf('first-copy', verdict.sinceMs, verdict)]
    return { ...observation, progress: { ...observation.progress, findings } }
  }

  #recordSent({ nodeId, atMs, progress }: NodeObservation, sends: readonly SentCopy[]): void {
    this.#looping.set(
      nodeId,
      progress?.findings?.filter(({ kind }) => kind === 'copy').map((each) => each.memberId) ?? [],
    )
    const before = this.#sent.get(nodeId)?.transfers ?? []
    const transfers = sends.map((each): Transfer => {
      const { sinceMs = atMs, memberId } = before.find(({ to }) => to === each.to) ?? {}
      return { ...each, sinceMs, memberId }
    })
    if (transfers.length === 0) this.#sent.delete(nodeId)
    else this.#sent.set(nodeId, { atMs, transfers })
  }

  /** A backup job looks like a joiner to its source, so a copy counts only if it goes to the member's address. */
  #copyTo(observation: NodeObservation, own: JoinFacts | undefined, arrivedAtMs: number): CopyFacts | undefined {
    if (own?.copy !== undefined || (observation.reachability === 'ok' && !own?.lacksData)) return own?.copy
    const { nodeId, atMs, source, clientAddress = source.endpoint } = observation
    const addresses = [source.endpoint, clientAddress]
    const open = [...this.#sent.values()]
      .flatMap((each) => (atMs - each.atMs <= SENT_TTL_MS ? each.transfers : []))
      .filter(({ memberId = nodeId }) => memberId === nodeId || !this.#newcomers.has(memberId))
    const coincides = ({ sinceMs }: Transfer): boolean => Math.abs(sinceMs - arrivedAtMs) <= COINCIDENCE_MS
    const found =
      open.find(({ to }) => addresses.some((each) => each === to || hostOf(each) === to)) ??
      (own?.lacksData && addresses.some(isName) ? open.find(coincides) : undefined)
    if (found) found.memberId = nodeId
    return found
  }

  /** Decides on a member that no console has seen before. One that does not respond may be decided later. */
  #admit(
    { nodeId, reachability, source: { endpoint } }: NodeObservation,
    { join }: ProgressFacts,
    copy: CopyFacts | undefined,
    arrivedAtMs: number,
  ): Newcomer | undefined {
    // Lag alone does not tell a new replica from an old one.
    const isAdded = arrivedAtMs - Math.min(...this.#firstPolledAtMs.values()) >= DISCOVERY_MS
    const isNew =
      reachability === 'ok'
        ? join !== undefined && (join.lacksData ?? (this.#unclaimed.delete(endpoint) || isAdded))
        : copy !== undefined
    if (isNew && reachability !== 'ok') this.#unclaimed.add(endpoint)
    if (isNew) return entryOf(this.#newcomers, nodeId, () => ({ copy: new FirstCopy(isAdded && join?.lacksData) }))
    if (reachability === 'ok') this.#established.add(nodeId)
    return undefined
  }

  /** How far it is behind its source, in the engine's unit. Undefined unless it replicates. */
  #distanceOf(newcomer: Newcomer, { groups }: NodeObservation, { join, replicas }: ProgressFacts): number | undefined {
    const goal = newcomer.goal ?? this.#logEnd
    newcomer.goal = this.#logEnd
    if (join?.lacksData || join?.copy || groups.every(({ leaderId }) => leaderId === null)) return undefined
    const own = replicas?.find(({ memberId }) => memberId === undefined)
    const position = (own?.applied ?? own?.received)?.position
    if (join?.behindSeconds !== undefined || position === undefined || goal === undefined) return join?.behindSeconds
    return Math.max(0, Number(goal - position))
  }
}
