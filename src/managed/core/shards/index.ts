export { isForMembersOnly } from './codes'
export { ConfigurationMachine } from './configuration'
export * from './moves'
export { NODES_MAX, placeGroups, REPLICAS, type ShardNode } from './placement'
export * from './procedure'
export { ShardMachine } from './shard'
export { decodeSizes, SIZES_QUERY, type SlotSize } from './shard-queries'
export { firstTable, groupOf, GROUPS_MAX, isPlanRunning, isRemovalOpen, membersOf, ownerOf } from './table'
export { changeTable, type PlanChange, type TableChange, type TableRefusal } from './table-changes'
export {
  decodeChanged,
  decodeTable,
  decodeTableChange,
  encodeTable,
  encodeTableChange,
  TABLE_QUERY,
} from './table-codec'
export * from './client'
export * from './sagas'
export * from './transactions'
