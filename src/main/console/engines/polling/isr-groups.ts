/** Builds one member's reports on groups whose writes wait for all in-sync replicas. `core/observe/isr.ts` judges them. */
import { unknown, type GroupObservation, type Measured, type Position } from '../../../../core/observation'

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

export class IsrGroups {
  readonly #kind: keyof typeof TERMS

  constructor(kind: keyof typeof TERMS) {
    this.#kind = kind
  }

  update({ self, groups, reporting, offsets, nameOf }: IsrInputs): readonly GroupObservation[] {
    const terms = TERMS[this.#kind]
    const standsIn = reporting.toSorted().indexOf(self) < STAND_INS
    return groups
      .filter(({ replicas }) => replicas.includes(self) || (standsIn && !replicas.some((id) => reporting.includes(id))))
      .map(({ groupId, leaderId, epoch, replicas, inSync, minimum, wanted = replicas.length, ...rest }) => {
        const at = (value: bigint | undefined): Measured<Position> =>
          value === undefined ? NONE : { unit: 'entries', lineage: groupId, value }
        const own = offsets?.get(groupId)
        return {
          groupId,
          kind: this.#kind,
          rule: 'isr',
          role: leaderId === self ? terms.leader : replicas.includes(self) ? terms.follower : 'observer',
          leaderId,
          fence: epoch === null ? NONE : { kind: terms.epoch, value: BigInt(epoch) },
          members: replicas.toSorted().map((id) => ({ id, name: nameOf(id), address: '', voter: true })),
          isr: { ids: inSync.toSorted(), minimum, wanted },
          log: { ...NO_LOG, last: at(own?.last), committed: at(own?.committed) },
          peers: [],
          ...(rest.writesRefused && { writesRefused: rest.writesRefused }),
          ...(rest.writesInDoubt && { writesInDoubt: rest.writesInDoubt }),
        }
      })
  }
}
