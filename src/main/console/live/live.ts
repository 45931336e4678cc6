import { AGENT_LIMITS } from '../../../contract/agent'
import { viewChanges, type ClusterView, type ViewChange } from '../../../contract/clusters'
import type { WholeMoment } from '../../../contract/groups'
import { diff } from '../../../core/base'
import type { ClusterMoment, ExpectedMember, NodeObservation } from '../../../core/observation'
import {
  applyChange,
  derive,
  eventsBetween,
  NOTHING_EARLIER,
  remember,
  withPlannedChange,
  withShownGroups,
  type ClusterDerivation,
  type ClusterEvent,
  type Earlier,
  type Thresholds,
} from '../../../core/observe'
import { Batches } from './batches'

/**
 * A view is derived again without a new answer only at this age. At the usual poll interval the next answers come
 * sooner.
 */
const RENEW_AFTER_MS = 1_050
/**
 * The same for a cluster that is well and rarely asked. Alerts and incidents take 5 s without a view for a time in
 * which nobody watched.
 */
const RENEW_CALM_AFTER_MS = 2_600
/** Up to this age, the view of such a cluster is passed on to them as it is. */
const CALM_HOLDS_MS = 10_000
/** An observation that is dated further ahead than this shows that the clock was set back. */
const AHEAD_MS_MAX = 1_000

export interface Settled {
  readonly moment: ClusterMoment
  /** What was said since the last time, in order. Empty where only time has passed. */
  readonly observations: readonly NodeObservation[]
  readonly events: readonly ClusterEvent[]
  /** Something was said, or other members are expected; not merely that time passed. */
  readonly changed: boolean
  readonly derivation: ClusterDerivation
}

export interface LiveOptions {
  readonly nowMs: () => number
  /** How late this process is with reading what members say. */
  readonly delayMs: () => number
  readonly thresholds: (clusterId: string) => Thresholds
  /** The zones that the user gave to members, by their ids. */
  readonly zonesOf?: (clusterId: string) => ReadonlyMap<string, string>
  readonly onSettled: (settled: Settled) => void
}

interface Entry {
  moment: ClusterMoment
  /** The members to expect, without the zones of the user. */
  members?: readonly ExpectedMember[]
  /** The moment told last. */
  told: ClusterMoment | null
  pending: NodeObservation[]
  changed: boolean
  /** The last view came of new answers. */
  isAnswered?: boolean
  /** When the cluster was last passed to `onSettled`. */
  settledAtMs: number
  earlier: Earlier
  /** As it was last told to those who watch; null if it was not told yet. */
  view: ClusterView | null
}

const unheard = (clusterId: string, atMs: number): Entry => ({
  moment: { clusterId, atMs, expected: [], observations: [] },
  told: null,
  pending: [],
  changed: false,
  settledAtMs: atMs,
  earlier: NOTHING_EARLIER,
  view: null,
})

/** As far as the members were heard: what they say now may still wait to be read. */
const wholeOf = (
  { moment, earlier }: Entry,
  { nowMs, delayMs, thresholds }: Omit<LiveOptions, 'onSettled'>,
): WholeMoment => ({
  moment: { ...moment, atMs: nowMs() - delayMs() },
  thresholds: thresholds(moment.clusterId),
  earlier,
})

const lastJudged = (whole: WholeMoment): WholeMoment => ({
  ...whole,
  moment: whole.earlier.census?.moment ?? whole.moment,
})

function viewOf({ moment, thresholds, earlier }: WholeMoment, nowMs: number): ClusterView {
  const derivation = derive(moment, nowMs, thresholds, earlier)
  return { moment: withShownGroups(moment, derivation), derivation, thresholds }
}

/** Derives what follows from everything heard so far, and starts the next moment. */
function settle(entry: Entry, options: Omit<LiveOptions, 'onSettled'>): Settled {
  const { told, pending: observations, changed, earlier } = entry
  const whole = wholeOf(entry, options)
  const { moment, thresholds } = whole
  const view = viewOf(whole, options.nowMs())
  const events = observations.length > 0 ? eventsBetween(told, moment, thresholds, earlier) : []
  Object.assign(entry, {
    pending: [],
    changed: false,
    isAnswered: observations.length > 0,
    settledAtMs: moment.atMs,
    earlier: remember(earlier, moment, thresholds),
    view,
    told: observations.length > 0 ? moment : told,
  } satisfies Partial<Entry>)
  return { moment, observations, events, changed, derivation: view.derivation }
}

/** Time alone changes nothing of a cluster without issues until an answer grows stale. */
function isCalm({ moment, derivation: { state, issues }, thresholds }: ClusterView, nowMs: number): boolean {
  return (
    state === 'quorate' &&
    issues.length === 0 &&
    moment.observations.every((each) => nowMs + 2 * RENEW_CALM_AFTER_MS - each.atMs < thresholds.staleAfterMs)
  )
}

function isDue({ view, isAnswered, settledAtMs }: Entry, nowMs: number): boolean {
  if (view === null) return true
  const isRarelyAsked = view.thresholds.staleAfterMs > 3 * RENEW_CALM_AFTER_MS
  return (
    Math.abs(nowMs - settledAtMs) >=
    (isCalm(view, nowMs) ? RENEW_CALM_AFTER_MS : isAnswered === true || isRarelyAsked ? RENEW_AFTER_MS : 0)
  )
}

/** Passes the last view on as of now. Returns false if deriving it again might give another. */
function passesOn(entry: Entry, options: LiveOptions): boolean {
  const { view } = entry
  const { moment, thresholds } = wholeOf(entry, options)
  if (
    view?.thresholds !== thresholds ||
    !isCalm(view, options.nowMs()) ||
    Math.abs(moment.atMs - view.moment.atMs) >= CALM_HOLDS_MS
  )
    return false
  entry.settledAtMs = moment.atMs
  options.onSettled({
    moment,
    observations: [],
    events: [],
    changed: false,
    derivation: { ...view.derivation, atMs: moment.atMs },
  })
  return true
}

function expectMembers(
  entry: Entry,
  zones: ReadonlyMap<string, string> | undefined,
  members = entry.members ?? [],
): void {
  const ids = new Set(members.map((member) => member.id))
  const expected = members.map((member) => {
    const domain = zones?.get(member.id)
    return domain === undefined ? member : { ...member, domain }
  })
  entry.members = members
  // A member that is not expected and has not spoken as itself lately would be shown forever.
  entry.moment = {
    ...entry.moment,
    expected,
    observations: entry.moment.observations.filter((each) => each.reachability === 'ok' || ids.has(each.nodeId)),
  }
}

/** A member has begun or ceased to answer, or follows another leader. */
function isUrgentNews({ observations }: ClusterMoment, { nodeId, reachability, groups }: NodeObservation): boolean {
  const before = observations.find((each) => each.nodeId === nodeId)
  return (
    before !== undefined &&
    (before.reachability !== reachability || diff(before.groups[0]?.leaderId, groups[0]?.leaderId) !== undefined)
  )
}

/**
 * If the clock was set back, old observations would pass for the newest and never grow stale. So they move back with
 * it, and other times are forgotten.
 */
function followClock(entry: Entry, nowMs: number): void {
  const {
    moment,
    earlier: { words, lost, everLed, linked, groupId, census, vitals },
  } = entry
  const backMs = moment.atMs - nowMs
  if (backMs <= AHEAD_MS_MAX) return
  const movedBack = <Dated extends { readonly atMs: number }>(dated: Dated): Dated => ({
    ...dated,
    atMs: dated.atMs - backMs,
  })
  entry.moment = { ...movedBack(moment), observations: moment.observations.map(movedBack) }
  entry.pending = entry.pending.map(movedBack)
  entry.earlier = {
    ...NOTHING_EARLIER,
    words,
    lost,
    everLed,
    linked,
    groupId,
    census,
    vitals: { ...NOTHING_EARLIER.vitals, answers: vitals.answers },
  }
}

function hear(entry: Entry, observation: NodeObservation): void {
  entry.moment = applyChange(entry.moment, observation)
  entry.pending.push(observation)
}

/** Derives from observations of the past, given oldest first, what would have followed from them live. */
export function createReplay(
  clusterId: string,
  expected: readonly ExpectedMember[],
  thresholds: Thresholds,
): (observation: NodeObservation) => Settled {
  const entry = unheard(clusterId, 0)
  entry.moment = { ...entry.moment, expected }
  return (observation) => {
    hear(entry, observation)
    return settle(entry, { nowMs: () => observation.atMs, delayMs: () => 0, thresholds: () => thresholds })
  }
}

export type Live = ReturnType<typeof createLive>

export function createLive(options: LiveOptions) {
  const entries = new Map<string, Entry>()
  const listeners = new Set<(change: ViewChange) => void>()
  let closed = false

  const entryOf = (clusterId: string): Entry => {
    const entry = entries.get(clusterId) ?? unheard(clusterId, options.nowMs())
    entries.set(clusterId, entry)
    return entry
  }
  const wholeNow = (clusterId: string): WholeMoment =>
    wholeOf(entries.get(clusterId) ?? unheard(clusterId, options.nowMs()), options)
  const tell = (entry: Entry): void => {
    const before = entry.view
    const settled = settle(entry, options)
    const changes = listeners.size > 0 && entry.view !== null ? viewChanges(before, entry.view) : []
    for (const listener of [...listeners]) for (const change of changes) listener(change)
    options.onSettled(settled)
  }
  const batches = new Batches(options.nowMs, tell)
  const soon = (entry: Entry, isUrgent = false): void => {
    entry.changed = true
    batches.add(entry, isUrgent)
  }

  return {
    observed: (observation: NodeObservation): void => {
      // That a member was not heard in time says nothing where it is the console that did not listen.
      const isSilence = observation.reachability === 'timeout' || observation.reachability === 'tunnel-down'
      if (closed || (isSilence && options.delayMs() >= AGENT_LIMITS.observeTimeoutMs)) return
      const entry = entryOf(observation.clusterId)
      followClock(entry, options.nowMs())
      // Every answer counts: it may be the only proof of what was committed. So it is derived from before it is
      // replaced.
      if (entry.pending.some(({ nodeId, reachability }) => nodeId === observation.nodeId && reachability === 'ok'))
        tell(entry)
      soon(entry, isUrgentNews(entry.moment, observation))
      hear(entry, observation)
    },
    /** Without `members`: the same members, whose zones have changed. */
    expected: (clusterId: string, members?: readonly ExpectedMember[]): void => {
      if (closed) return
      const entry = entryOf(clusterId)
      expectMembers(entry, options.zonesOf?.(clusterId), members)
      soon(entry)
    },
    /** Derives the view from everything heard until now. Watchers get the same once its batch ends. */
    view: (clusterId: string): ClusterView => viewOf(wholeNow(clusterId), options.nowMs()),
    /** With all groups. Several groups are as they were told last, which costs nothing to ask for. */
    whole: (clusterId: string): WholeMoment => lastJudged(wholeNow(clusterId)),
    /** As it was told last. */
    told: (clusterId: string): ClusterDerivation | null => entries.get(clusterId)?.view?.derivation ?? null,
    /** The same with what the members said. */
    toldView: (clusterId: string): ClusterView | null => entries.get(clusterId)?.view ?? null,
    /** The user changes the cluster through Quorate, or just has. */
    planned: (clusterId: string): void => {
      const entry = entries.get(clusterId)
      if (entry) entry.earlier = { ...entry.earlier, vitals: withPlannedChange(entry.earlier.vitals, options.nowMs()) }
    },
    /** Tells the listener every cluster as it is, then each change. Returns the function that ends it. */
    watch: (listener: (change: ViewChange) => void): (() => void) => {
      for (const [clusterId, { view }] of entries) if (view !== null) listener({ clusterId, patch: [view] })
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
    /** Time passed: what nobody renewed gets older. */
    tick: (): void => {
      for (const entry of entries.values()) followClock(entry, options.nowMs())
      for (const entry of entries.values())
        if (!batches.has(entry) && isDue(entry, options.nowMs()) && !passesOn(entry, options)) tell(entry)
    },
    /** The next moment of each cluster is compared with nothing: what lies between was not seen. */
    forgetBefore: (): void => {
      for (const entry of entries.values()) {
        entry.told = null
        entry.pending = []
      }
    },
    remove: (clusterId: string): void => {
      const entry = entries.get(clusterId)
      if (entry) batches.delete(entry)
      entries.delete(clusterId)
    },
    close: (): void => {
      closed = true
      batches.clear()
    },
  }
}
