/** Schemas of the shard table and of the members' shard observations, as sent over the control channel. */
import * as v from 'valibot'
import {
  REPORTED_TRANSACTION_LIMITS,
  type PlacementObservation,
  type ShardObservation,
  type ShardTable,
} from '#core/observation'
import { SLOTS } from '#core/observation/slots'

/** Listing every second slot, each with a comma, takes half of this. */
const RANGES_CHARACTERS_MAX = 5 * SLOTS
const MEMBERS_MAX = 64
const GROUPS_MAX = 64
const SAGA_STEPS_MAX = 1_000

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const amount = v.pipe(v.number(), v.finite(), v.minValue(0))
const name = v.pipe(v.string(), v.maxLength(256))
const slots = v.pipe(v.string(), v.maxLength(RANGES_CHARACTERS_MAX), v.regex(/^[\d,-]*$/))
const list = <Schema extends v.GenericSchema>(schema: Schema, max: number) =>
  v.pipe(v.array(schema), v.maxLength(max), v.readonly())
const names = list(name, MEMBERS_MAX)
const key = v.pipe(v.string(), v.maxLength(4_096))
const keys = list(key, REPORTED_TRANSACTION_LIMITS.keysMax)
const awaitedGroup = v.object({ group: count })
const awaitedTransaction = v.object({ transaction: name })

export const shardTableSchema: v.GenericSchema<unknown, ShardTable> = v.object({
  version: count,
  commit: v.picklist(['two-phase', 'three-phase']),
  nextGroupId: count,
  nextMoveId: count,
  groups: list(
    v.object({
      id: count,
      slots,
      version: count,
      founders: names,
      members: names,
      wanted: names,
      preferredLeader: name,
      isLeaving: v.boolean(),
    }),
    GROUPS_MAX,
  ),
  plan: v.object({
    id: count,
    kind: v.picklist(['create', 'add', 'remove', 'move', 'balance', 'undo']),
    added: v.nullable(count),
    removed: v.nullable(count),
  }),
  moves: list(
    v.object({
      id: count,
      slots,
      from: count,
      to: count,
      state: v.picklist(['waiting', 'moving', 'ending', 'done', 'taking-back', 'taken-back']),
      failure: v.nullable(v.picklist(['cancelled', 'no-space', 'too-fast', 'differs', 'group-lost'])),
    }),
    SLOTS,
  ),
})

export const placementSchema: v.GenericSchema<unknown, PlacementObservation> = v.object({
  table: shardTableSchema,
  progress: list(
    v.object({
      id: count,
      copiedBytes: amount,
      totalBytes: amount,
      waitsFor: v.nullable(v.union([awaitedGroup, awaitedTransaction])),
    }),
    SLOTS,
  ),
})

export const shardSchema: v.GenericSchema<unknown, ShardObservation> = v.object({
  slots,
  keys: count,
  bytes: count,
  writesPerSecond: v.exactOptional(amount),
  preparedCount: count,
  lastWaitedMs: v.nullable(amount),
  prepared: list(
    v.object({ id: name, coordinator: count, groups: list(count, GROUPS_MAX), keys, keyCount: count, forMs: amount }),
    REPORTED_TRANSACTION_LIMITS.countMax,
  ),
  sagas: list(
    v.object({
      id: name,
      state: v.picklist(['running', 'turning-back', 'done', 'undone']),
      steps: list(
        v.object({
          keys,
          group: count,
          state: v.picklist(['waiting', 'doing', 'done', 'failed', 'undoing', 'undone']),
        }),
        SAGA_STEPS_MAX,
      ),
      failure: v.nullable(v.picklist(['mismatch', 'limit-reached'])),
      waitsFor: v.nullable(v.union([awaitedGroup, awaitedTransaction, v.object({ key })])),
      forMs: amount,
    }),
    REPORTED_TRANSACTION_LIMITS.countMax,
  ),
  sagasLeftOut: v.exactOptional(v.object({ unfinished: count, finished: count })),
})
