/** Builds a member's reports on groups with in-sync replicas, which `core/observe/isr.ts` judges. */
import { present } from '#core/base'
import {
  GroupFinder,
  isUnknown,
  knownOr,
  unknown,
  type Epoch,
  type InSyncSet,
  type GroupObservation,
  type Measured,
  type Position,
} from '#core/observation'
import { buildLag } from './observation-builders'

/** A group in the cluster's metadata. Members are given by id. */
export interface IsrGroup extends Pick<GroupObservation, 'groupId' | 'writesRefused' | 'writesInDoubt'> {
  readonly leaderId: string | null
  /** Null if it is not reported. */
  readonly epoch: number | null
  /** The members that it is assigned to, also failed ones. */
  readonly replicas: readonly string[]
  /** With the leader. */
  readonly inSync: readonly string[]
  /** The effective minimum of in-sync replicas; null if it is hidden. */
  readonly minimum: number | null
  /** The configured number of replicas. Default: that of `replicas`. */
  readonly wanted?: number
}

export interface ReplicaOffsets {
  readonly last?: bigint | undefined
  /** The high watermark, or global checkpoint. */
  readonly committed?: bigint | undefined
  /** At the leader: how many entries each follower is behind. One that is omitted has an unknown lag. */
  readonly behind?: ReadonlyMap<string, bigint> | undefined
}

export interface IsrInputs {
  readonly self: string
  /** All groups of the cluster, as this member knows them. An unchanged array costs nothing. */
  readonly groups: readonly IsrGroup[]
  /** The members that report their own groups. The first few also report the groups that have no replica on any. */
  readonly reporting: readonly string[]
  /** Of this member's replicas, by group id. */
  readonly offsets?: ReadonlyMap<string, ReplicaOffsets> | undefined
  readonly nameOf: (id: string) => string
}

const TERMS = {
  partition: { epoch: 'leader-epoch', leader: 'leader', follower: 'follower' },
  shard: { epoch: 'primary-term', leader: 'primary', follower: 'replica' },
} as const

const STAND_INS = 3
const NONE = unknown('not-measured')
const NO_LOG = { firstAvailable: NONE, last: NONE, persisted: NONE, committed: NONE, applied: NONE }
const NO_PEERS: GroupObservation['peers'] = []
const SHARED_MAX = 32_768

/** Returns a function by which the groups of all members share equal values. */
function createInterner<Value>(): (key: string, make: () => Value) => Value {
  const known = new Map<string, Value>()
  return (key, make) => {
    if (known.size >= SHARED_MAX) known.clear()
    const value = known.get(key) ?? make()
    known.set(key, value)
    return value
  }
}

const sharedMembers = createInterner<GroupObservation['members']>()
const sharedIsr = createInterner<InSyncSet>()
const sharedEpoch = createInterner<Epoch>()

function isCurrent(report: GroupObservation, group: IsrGroup, { nameOf }: IsrInputs): boolean {
  const { replicas, inSync, wanted = replicas.length } = group
  const { members, isr, fence } = report
  const listed = knownOr(members, [])
  return (
    report.leaderId === group.leaderId &&
    report.writesRefused === group.writesRefused &&
    report.writesInDoubt === group.writesInDoubt &&
    (isUnknown(fence) ? null : Number(fence.value)) === group.epoch &&
    isr?.minimum === group.minimum &&
    isr.wanted === wanted &&
    isr.ids.length === inSync.length &&
    isr.ids.every((id) => inSync.includes(id)) &&
    listed.length === replicas.length &&
    listed.every(({ id, name }) => replicas.includes(id) && name === nameOf(id))
  )
}

function withOffsets(
  report: GroupObservation,
  { last, committed, behind }: ReplicaOffsets,
  self: string,
): GroupObservation {
  const at = (value: bigint | undefined): Measured<Position> =>
    value === undefined ? NONE : { unit: 'entries', lineage: report.groupId, value }
  const followers = report.leaderId === self ? knownOr(report.members, []).filter(({ id }) => id !== self) : []
  return {
    ...report,
    log: { ...NO_LOG, last: at(last), committed: at(committed) },
    peers: followers.map(({ id }) => ({
      id,
      stage: 'written',
      position: NONE,
      flow: report.isr?.ids.includes(id) ? 'in sync' : 'out of sync',
      lag: buildLag({ basis: 'self-report-difference', entries: behind?.get(id) ?? NONE }),
    })),
  }
}

function followerReportOn(group: IsrGroup, kind: keyof typeof TERMS, { nameOf }: IsrInputs): GroupObservation {
  const { groupId, leaderId, epoch, minimum, wanted = group.replicas.length, writesRefused, writesInDoubt } = group
  const [terms, replicas, ids] = [TERMS[kind], group.replicas.toSorted(), group.inSync.toSorted()]
  const report: GroupObservation = {
    groupId,
    kind,
    rule: 'isr',
    role: terms.follower,
    leaderId,
    fence:
      epoch === null ? NONE : sharedEpoch(terms.epoch + epoch, () => ({ kind: terms.epoch, value: BigInt(epoch) })),
    members: sharedMembers([...replicas, ...replicas.map((id) => nameOf(id))].join('\n'), () =>
      replicas.map((id) => ({ id, name: nameOf(id), address: '', voter: true })),
    ),
    isr: sharedIsr([minimum, wanted, ...ids].join('\n'), () => ({ ids, minimum, wanted })),
    log: NO_LOG,
    peers: NO_PEERS,
  }
  return (writesRefused ?? writesInDoubt)
    ? { ...report, ...(writesRefused && { writesRefused }), ...(writesInDoubt && { writesInDoubt }) }
    : report
}

/** What the members that have the same metadata share. */
interface Index {
  /** The places of each member's groups. */
  readonly placesOf: ReadonlyMap<string, readonly number[]>
  /** By place, once built. */
  readonly followerReports: (GroupObservation | undefined)[]
}

const indexes = new WeakMap<IsrInputs['groups'], Index>()

function indexOf(groups: IsrInputs['groups']): Index {
  const known = indexes.get(groups)
  if (known) return known
  const placesOf = new Map<string, number[]>()
  groups.forEach(({ replicas }, at) => {
    for (const id of replicas) if (placesOf.get(id)?.push(at) === undefined) placesOf.set(id, [at])
  })
  const index = { placesOf, followerReports: new Array<undefined>(groups.length) }
  indexes.set(groups, index)
  return index
}

/** An unchanged group keeps its report object, which derivation and history then skip. */
export class IsrGroups {
  readonly #kind: keyof typeof TERMS
  readonly #finder = new GroupFinder()
  #last: { readonly index: Index; readonly self: string; readonly key: string } | undefined
  #groups: readonly IsrGroup[] = []
  /** On `#groups`, without offsets. */
  #reports: readonly GroupObservation[] = []

  constructor(kind: keyof typeof TERMS) {
    this.#kind = kind
  }

  update(inputs: IsrInputs): readonly GroupObservation[] {
    const { self, groups, offsets } = inputs
    const [index, reporting] = [indexOf(groups), inputs.reporting.toSorted()]
    const standsIn = reporting.indexOf(self) < STAND_INS
    const key = standsIn ? [self, ...reporting].join('\n') : self
    if (self !== this.#last?.self) this.#reports = []
    if (index !== this.#last?.index || key !== this.#last.key) {
      const covered = new Uint8Array(standsIn ? groups.length : 0)
      for (const id of standsIn ? [self, ...reporting] : [])
        for (const at of index.placesOf.get(id) ?? []) covered[at] = 1
      const places = [...(index.placesOf.get(self) ?? [])]
      for (let at = covered.indexOf(0); at >= 0; at = covered.indexOf(0, at + 1)) places.push(at)
      this.#rebuild(places, index, inputs)
    }
    this.#last = { index, self, key }
    if (!offsets?.size) return this.#reports
    const reports = [...this.#reports]
    for (const [at, report] of this.#finder.find(this.#reports, offsets))
      reports[at] = withOffsets(report, offsets.get(report.groupId) ?? {}, self)
    return reports
  }

  #rebuild(places: readonly number[], { followerReports }: Index, inputs: IsrInputs): void {
    const groups = places.map((place) => present(inputs.groups[place], 'the index is of these groups'))
    let byId: ReadonlyMap<string, GroupObservation> | undefined
    this.#reports = groups.map((group, at) => {
      let known = this.#reports[at]
      if (known && group === this.#groups[at]) return known
      if (known?.groupId !== group.groupId)
        known = (byId ??= new Map(this.#reports.map((each) => [each.groupId, each]))).get(group.groupId)
      if (known && isCurrent(known, group, inputs)) return known
      const report = (followerReports[places[at] ?? 0] ??= followerReportOn(group, this.#kind, inputs))
      if (group.leaderId === inputs.self) return { ...report, role: TERMS[this.#kind].leader }
      return group.replicas.includes(inputs.self) ? report : { ...report, role: 'observer' }
    })
    this.#groups = groups
  }
}
