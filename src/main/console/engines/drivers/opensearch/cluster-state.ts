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

/** Rolled over, under a lifecycle policy, mounted from a snapshot or replicated: its write block is by design. */
const mayBeReadOnly = ({ rollover_info, settings }: Index): boolean =>
  rollover_info !== undefined ||
  settings['index.store.type']?.endsWith('snapshot') === true ||
  Object.keys(settings).some((name) => /^index\.(lifecycle|plugins\.(index_state_management|replication))\./.test(name))

function refusalOf(blockIds: readonly string[], index: Index | undefined): Pick<Shard, 'writesRefused'> {
  if (blockIds.includes(BLOCK_IDS.floodStage)) return { writesRefused: 'opensearch.flood-stage' }
  return blockIds.length === 0 || (index && mayBeReadOnly(index)) ? {} : { writesRefused: 'opensearch.index-blocked' }
}

export function clusterStateOf({ state_uuid, nodes, metadata, routing_table, blocks }: Raw): ClusterState {
  const isSingleNode = Object.keys(nodes).length === 1
  const shards = Object.entries(routing_table?.indices ?? {}).flatMap(([name, routing]) => {
    const index = metadata?.indices[name]
    if (index?.state === 'close') return []
    const refusal = refusalOf(writeBlocks(blocks?.indices[name]), index)
    const awaited = index?.settings['index.write.wait_for_active_shards']
    return Object.entries(routing.shards).flatMap(([number, all]): Shard[] => {
      const copies = all.filter(({ searchOnly }) => !searchOnly).sort((a, b) => Number(b.primary) - Number(a.primary))
      if (copies.length === 0 || copies.some(isBeingCreated)) return []
      const active = copies.filter(isActive)
      // The default replica of a single node's index is no lost copy.
      const isAlone = isSingleNode && copies.every((copy) => formerNodeOf(copy) === undefined)
      return [
        {
          groupId: shardId(name, number),
          index: name,
          number: Number(number),
          leaderId: active.find(({ primary }) => primary)?.node ?? null,
          epoch: index?.primary_terms[number] ?? null,
          replicas: [...new Set(copies.flatMap((copy) => copy.node ?? formerNodeOf(copy) ?? []))],
          inSync: active.flatMap(({ node }) => node ?? []),
          minimum: awaited === 'all' ? copies.length : Number(awaited) || 1,
          wanted: isAlone ? 1 : copies.length,
          inactive: copies.filter((copy) => !isActive(copy)),
          isAsync: index?.settings['index.translog.durability']?.toLowerCase() === 'async',
          ...refusal,
        },
      ]
    })
  })
  return { uuid: state_uuid, nodes, coordination: metadata?.cluster_coordination, shards }
}
