/** Migrates `operation.json`, the former journal of a cluster's change, to a run that can only be cancelled. */
import { randomBytes } from 'node:crypto'
import * as v from 'valibot'
import { operationSchema } from '#contract/managed-change'
import type { Plan } from '#contract/plans'
import { t } from '#core/base'
import type { Operations } from '../operations'
import type { Cluster } from './cluster'

const FILE = 'operation.json'
/** Null if no change was in progress. */
const schema = v.pipe(v.string(), v.parseJson(), v.nullable(v.object({ operation: operationSchema })))

/** Like every plan of its time, it has no `expects`. */
function planOf({ file, options }: Cluster, operation: v.InferOutput<typeof operationSchema> | undefined): Plan {
  const change = operation ? [operation.kind, ...operation.steps.map(({ nodeId }) => nodeId)].join(' ') : FILE
  const nowMs = options.nowMs()
  return {
    id: randomBytes(4).toString('hex'),
    clusterId: file.clusterId,
    clusterName: file.name,
    verb: operation?.kind ?? 'change',
    title: t`Unfinished change`,
    summary: t`A change to this cluster was interrupted: ${change}.`,
    undo: t`Check the members. Repeat the operation if it did not complete.`,
    author: 'an earlier console',
    createdAtMs: nowMs,
    expiresAtMs: nowMs,
    input: {},
    members: {},
    candidate: null,
    risk: 'none',
    tolerates: { now: null, during: null, after: null },
    pause: null,
    loss: null,
    conditions: [],
    warnings: [],
    steps: [],
    canApply: false,
    needsConfirmation: false,
  }
}

/** `isSuperseded`: a run has taken the change over already. */
export async function migrateOlderJournal(
  cluster: Cluster,
  operations: Operations,
  isSuperseded: boolean,
): Promise<void> {
  const { home } = cluster.options
  // A file restored from a backup may have lost its mode. It holds no secrets.
  const found = await home.protect(FILE)
  if (!found.ok || found.value === 'missing') return
  const parsed = v.safeParse(schema, await home.readPrivate(FILE))
  if (parsed.output === null && parsed.success) return
  const plan = planOf(cluster, parsed.success ? parsed.output?.operation : undefined)
  if (isSuperseded || operations.addInterrupted(plan)) await home.write(FILE, 'null\n')
}
