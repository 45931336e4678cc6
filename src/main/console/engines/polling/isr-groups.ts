/** Builds a member's reports on groups with in-sync replicas, which `core/observe/isr.ts` judges. */
import {
  isUnknown,
  knownOr,
  unknown,
  type Epoch,
  type InSyncSet,
  type GroupObservation,
  type Measured,
  type Position,
} from '../../../../core/observation'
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

/** An unchanged group keeps its report object, which derivation and history then skip. */
export class IsrGroups {
  readonly #kind: keyof typeof TERMS
  /** Weak, so that a member that is down retains no old metadata. */
  #source: WeakRef<IsrInputs['groups']> | undefined
  #key = ''
  /** Without offsets. */
  #reports: readonly GroupObservation[] = []

  constructor(kind: keyof typeof TERMS) {
    this.#kind = kind
  }

  update(inputs: IsrInputs): readonly GroupObservation[] {
    const { self, groups, reporting, offsets } = inputs
    const key = [self, ...reporting].join('\n')
    if (groups !== this.#source?.deref() || key !== this.#key) this.#reports = this.#rebuild(inputs)
    this.#source = new WeakRef(groups)
    this.#key = key
    if (!offsets?.size) return this.#reports
    return this.#reports.map((report) => {
      const own = offsets.get(report.groupId)
      return own ? withOffsets(report, own, self) : report
    })
  }

  #rebuild(inputs: IsrInputs): GroupObservation[] {
    const { self, groups } = inputs
    const reporting = new Set(inputs.reporting)
    const standsIn = inputs.reporting.toSorted().indexOf(self) < STAND_INS
    const isSameMember = this.#key.split('\n')[0] === self
    const before = new Map(isSameMember ? this.#reports.map((report) => [report.groupId, report]) : [])
    return groups
      .filter(({ replicas }) => replicas.includes(self) || (standsIn && !replicas.some((id) => reporting.has(id))))
      .map((group) => {
        const known = before.get(group.groupId)
        return known && isCurrent(known, group, inputs) ? known : this.#reportOn(group, inputs)
      })
  }

  #reportOn(group: IsrGroup, { self, nameOf }: IsrInputs): GroupObservation {
    const { groupId, leaderId, epoch, minimum, wanted = group.replicas.length, writesRefused, writesInDoubt } = group
    const [terms, replicas, ids] = [TERMS[this.#kind], group.replicas.toSorted(), group.inSync.toSorted()]
    const report: GroupObservation = {
      groupId,
      kind: this.#kind,
      rule: 'isr',
      role: leaderId === self ? terms.leader : replicas.includes(self) ? terms.follower : 'observer',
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
}
