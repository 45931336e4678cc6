/** `operation.json`, in which earlier versions journaled the change in progress on a cluster. It is only finished. */
import * as v from 'valibot'
import { acceptLoss, managedNodeId, protocolOptions } from '#contract/fields'
import { operationSchema } from '#contract/managed-change'
import { shardGroupId } from '#contract/shards'
import { MEMBER_KINDS } from '#managed/core/machine'
import type { Folder } from '../hosts'
import { hostSpecSchema } from './cluster-file'

const nodeIds = v.array(managedNodeId)
const schema = v.object({
  version: v.literal(1),
  operation: operationSchema,
  /** True once the group has taken the first request. */
  isBegun: v.boolean(),
  isCancelled: v.exactOptional(v.boolean()),
  /** Each kind has some of these. `by` is added, and `old` or `nodeId` removed. */
  data: v.nullable(
    v.object({
      by: v.exactOptional(managedNodeId),
      old: v.exactOptional(managedNodeId),
      nodeId: v.exactOptional(managedNodeId),
      member: v.exactOptional(v.picklist(MEMBER_KINDS)),
      kind: v.exactOptional(v.string()),
      host: v.exactOptional(hostSpecSchema),
      acceptLoss,
      options: v.exactOptional(protocolOptions),
      nodeIds: v.exactOptional(nodeIds),
      planId: v.exactOptional(v.number()),
      replicas: v.exactOptional(v.array(v.object({ group: shardGroupId, from: nodeIds }))),
    }),
  ),
})
export type OlderJournal = v.InferOutput<typeof schema>

const FILE = 'operation.json'

/** Returns null if no change is in progress. An unreadable journal has the kind `interrupted`. */
export async function readOlderJournal(folder: Folder, nowMs: number): Promise<OlderJournal | null> {
  // A file restored from a backup may have lost its mode. It holds no secrets.
  const found = await folder.protect(FILE)
  if (found.ok && found.value === 'missing') return null
  try {
    return v.parse(v.nullable(schema), JSON.parse((await folder.readPrivate(FILE)) ?? ''))
  } catch {
    return { version: 1, operation: { kind: 'interrupted', startedAtMs: nowMs, steps: [] }, isBegun: false, data: null }
  }
}

export const clearOlderJournal = (folder: Folder): Promise<unknown> => folder.write(FILE, 'null\n')

/** True if the new member has caught up, so that the group may already count on its vote. */
export const isSwapping = (journal: OlderJournal | null): boolean =>
  journal?.isBegun === true &&
  ['changing', 'done'].includes(journal.operation.steps[0]?.step ?? '') &&
  journal.operation.kind === 'replace'
