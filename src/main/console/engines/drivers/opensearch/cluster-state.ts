/** A cluster state as nodes, voters and shards. Pure. */
import type { IsrGroup } from '../../polling/isr-groups'
import type { Blocks, Copy, ResponseTo, STATE } from './responses'

type Raw = ResponseTo<typeof STATE>
type Index = NonNullable<Raw['metadata']>['indices'][string]

export const BLOCK_IDS = { notRecovered: '1', noManager: '2', createIndex: '10', floodStage: '12' } as const

export interface Shard extends IsrGroup {
  readonly index: string
  readonly number: number
  readonly minimum: number
  readonly wanted: number
  /** The copies that are unassigned or recovering, the primary first. */
  readonly inactive: readonly Copy[]
  /** Writes are acknowledged before they are durable, so the global checkpoint trails them. */
  readonly isAsync: boolean
}

export interface ClusterState {
  readonly uuid: string
  readonly nodes: Raw['nodes']
  /** Undefined if it is hidden. */
  readonly coordination: NonNullable<Raw['metadata']>['cluster_coordination']
  readonly shards: readonly Shard[]
  /** The copies that count against the shard limit, also unassigned ones. */
  readonly copyCount: number
}

export const shardId = (index: string, number: string): string => `${index}[${number}]`

export const indicesOf = (shards: readonly Shard[]): string[] => [...new Set(shards.map(({ index }) => index))].sort()

export const writeBlocks = (blocks: Blocks = {}): string[] =>
  Object.keys(blocks).filter((id) => blocks[id]?.levels.includes('write'))

/** Returns the node whose departure made a copy inactive. */
export const formerNodeOf = ({ unassigned_info }: Copy): string | undefined =>
  /^node_left ?\[([\w-]+)\]/.exec(unassigned_info?.details ?? '')?.[1]

const isActive = ({ state }: Copy): boolean => state === 'STARTED' || state === 'RELOCATING'

/** As in the cluster's health, a primary that is being created or restored is no outage. */
const isBeingCreated = ({ primary, state, recovery_source, unassigned_info }: Copy): boolean =>
  primary &&
  ['EMPTY_STORE', 'SNAPSHOT', 'LOCAL_SHARDS'].includes(recovery_source?.type ?? '') &&
  unassigned_info?.reason !== 'ALLOCATION_FAILED' &&
  (state === 'INITIALIZING' || unassigned_info?.allocation_status !== 'deciders_no')

/** A replica that has never had data is no lost copy. */
export const isNewReplica = ({ primary, unassigned_info: info }: Copy): boolean =>
  !primary && ['INDEX_CREATED', 'REPLICA_ADDED', 'NEW_INDEX_RESTORED'].includes(info?.reason ?? '')

const isBeingAdded = (copy: Copy): boolean => copy.state === 'INITIALIZING' && isNewReplica(copy)

/** Such an index has a shard limit of its own. */
const isFrozen = ({ settings }: Index): boolean =>
  settings['index.store.snapshot.partial'] === 'true' || settings['index.store.type'] === 'remote_snapshot'

/** A leading dot marks the indices of the system and its plug-ins, but also those behind users' data streams. */
const SYSTEM_NAME = /^\.(?!ds-[^.])/

/** `patterns` are names with `*` as a wildcard, separated by commas or spaces. */
const matcherOf = (patterns: string): RegExp =>
  new RegExp(
    `^(${patterns
      .replace(/[.+?^$|\\()[\]{}]/g, '\\$&')
      .replace(/\*+/g, '.*')
      .replace(/[\s,]+/g, '|')})$`,
  )

/** Of the system, rolled over, under a lifecycle policy, mounted or replicated: its write block is by design. */
const mayBeReadOnly = ({ system, rollover_info, settings }: Index): boolean =>
  system === true ||
  rollover_info !== undefined ||
  settings['index.store.type']?.endsWith('snapshot') === true ||
  Object.keys(settings).some((name) => /^index\.(lifecycle|plugins\.(index_state_management|replication))\./.test(name))

function refusalOf(blockIds: readonly string[], isByDesign: () => boolean): Pick<Shard, 'writesRefused'> {
  if (blockIds.includes(BLOCK_IDS.floodStage)) return { writesRefused: 'opensearch.flood-stage' }
  return blockIds.length === 0 || isByDesign() ? {} : { writesRefused: 'opensearch.index-blocked' }
}

/** `readOnly` names the indices that the user has declared read-only. */
export function clusterStateOf(
  { state_uuid, nodes, metadata, routing_table, blocks }: Raw,
  readOnly: string,
): ClusterState {
  const declared = matcherOf(readOnly)
  let copyCount = 0
  const shards = Object.entries(routing_table?.indices ?? {}).flatMap(([name, routing]) => {
    const index = metadata?.indices[name]
    if (index?.state === 'close') return []
    const refusal = refusalOf(
      writeBlocks(blocks?.indices[name]),
      () => SYSTEM_NAME.test(name) || declared.test(name) || (index !== undefined && mayBeReadOnly(index)),
    )
    if (!index || !isFrozen(index)) copyCount += Object.values(routing.shards).flat().length
    const awaited = index?.settings['index.write.wait_for_active_shards']
    return Object.entries(routing.shards).flatMap(([number, all]): Shard[] => {
      const copies = all.filter(({ searchOnly }) => !searchOnly).sort((a, b) => Number(b.primary) - Number(a.primary))
      if (copies.length === 0 || copies.some(isBeingCreated)) return []
      const [active, settled] = [copies.filter(isActive), copies.filter((copy) => !isBeingAdded(copy))]
      return [
        {
          groupId: shardId(name, number),
          index: name,
          number: Number(number),
          leaderId: active.find(({ primary }) => primary)?.node ?? null,
          epoch: index?.primary_terms[number] ?? null,
          replicas: [...new Set(settled.flatMap((copy) => copy.node ?? formerNodeOf(copy) ?? []))],
          inSync: active.flatMap(({ node }) => node ?? []),
          minimum: awaited === 'all' ? copies.length : Number(awaited) || 1,
          wanted: settled.length,
          inactive: copies.filter((copy) => !isActive(copy)),
          isAsync: index?.settings['index.translog.durability']?.toLowerCase() === 'async',
          ...refusal,
        },
      ]
    })
  })
  return { uuid: state_uuid, nodes, coordination: metadata?.cluster_coordination, shards, copyCount }
}
