/** A member's clients and their writes in progress, from `$currentOp`. It needs the optional action `inprog`. */
import type { Document } from 'bson'
import * as v from 'valibot'
import { shapeOfDocument } from '#core/base'
import { ACTIVITY_LIMITS, type ClientSample, type Wait, type WriteInProgress } from '#core/observation'
import { busiestClients } from '../../polling/client-samples'
import type { Client } from './client'
import { CANARY, WRITE_COMMANDS } from './constants'
import { aggregate, HOLDS_EXCLUSIVE, INTERNAL_DRIVER, LISTED_MAX, withoutEnvelope } from './current-operations'
import { count, lenient, name } from './responses'

/** A write retries about 200 times a second while it needs a document of an open transaction. */
const CONFLICTS_MIN = 10
export const CLIENTS_COMMENT = 'quorate activity'

const has = (field: string): Document => ({ $gt: [`$${field}`, null] })
const onlyIf = (condition: unknown, value: unknown): Document => ({ $cond: [condition, value, '$$REMOVE'] })
const countIf = (condition: unknown): Document => ({ $sum: { $cond: [condition, 1, 0] } })

const IS_WRITE = {
  $or: [{ $in: ['$op', ['insert', 'update', 'remove']] }, ...WRITE_COMMANDS.map((each) => has(`command.${each}`))],
}
/** The clock of an insert stops before it waits for its write concern. */
const AGE_MS = {
  $max: [
    0,
    '$waitForWriteConcernDurationMillis',
    ...['$microsecs_running', '$transaction.timeOpenMicros'].map((micros) => ({ $divide: [micros, 1_000] })),
  ],
}
/** Work that is merely long yields more often than it conflicts. */
const IS_RETRYING = { $gte: ['$writeConflicts', { $max: [CONFLICTS_MIN, { $divide: ['$numYields', 2] }] }] }
/** Drivers keep a `hello` open, and change streams a `getMore`, to learn of changes. */
const IS_LISTENING = {
  $or: [
    ...['hello', 'isMaster', 'ismaster'].map((each) => has(`command.${each}`)),
    { $eq: ['$cursor.awaitData', true] },
  ],
}
const WAIT = {
  $switch: {
    branches: [
      { case: { $eq: ['$type', 'idleSession'] }, then: 'client' },
      { case: has('waitForWriteConcernDurationMillis'), then: 'standby' },
      { case: { $or: ['$waitingForLock', IS_RETRYING] }, then: 'lock' },
      { case: { $and: ['$active', { $not: IS_LISTENING }] }, then: 'cpu' },
    ],
    default: null,
  },
}
const SHOWN_WAITS = ['cpu', 'standby', 'lock', 'client'] as const satisfies readonly Wait[]

const WRITE = {
  ageMs: AGE_MS,
  wait: WAIT,
  waitingForLock: '$waitingForLock',
  ns: '$ns',
  plan: '$planSummary',
  command: onlyIf({ $gte: [AGE_MS, ACTIVITY_LIMITS.slowWriteMs] }, '$command'),
}

const pipelineFor = (ownUser: string): Document[] => [
  { $currentOp: { allUsers: true, idleConnections: true, idleSessions: true, truncateOps: true } },
  {
    $match: {
      client: { $type: 'string' },
      appName: { $ne: CANARY.application },
      'effectiveUsers.user': { $ne: '__system' },
      'clientMetadata.driver.name': { $not: { $regex: INTERNAL_DRIVER.source } },
      // Unlike an application's driver, Quorate sends no metadata.
      $or: [
        { clientMetadata: { $exists: true } },
        { 'effectiveUsers.user': { $exists: true, $ne: ownUser } },
        { $expr: IS_WRITE },
      ],
    },
  },
  {
    $project: {
      // An idle connection may show no user, which would split an application in two.
      client: {
        application: '$appName',
        user: onlyIf({ $not: '$appName' }, { $arrayElemAt: ['$effectiveUsers.user', 0] }),
      },
      host: { $regexFind: { input: '$client', regex: '^.+(?=:)' } },
      wait: WAIT,
      write: onlyIf(IS_WRITE, WRITE),
      lockedNs: onlyIf({ $and: [HOLDS_EXCLUSIVE, { $not: '$waitingForLock' }] }, '$ns'),
      transactionMicros: '$transaction.timeOpenMicros',
    },
  },
  { $sort: { 'write.ageMs': -1 } },
  {
    $group: {
      _id: '$client',
      hosts: { $addToSet: '$host.match' },
      connections: countIf({ $ne: ['$wait', 'client'] }),
      writers: countIf('$write'),
      ...Object.fromEntries(SHOWN_WAITS.map((wait) => [wait, countIf({ $eq: ['$wait', wait] })])),
      writes: { $push: '$write' },
      lockedNs: { $max: '$lockedNs' },
      transactionMicros: { $max: '$transactionMicros' },
    },
  },
  { $sort: { writers: -1, transactionMicros: -1, cpu: -1, connections: -1 } },
  { $limit: LISTED_MAX },
  {
    $project: {
      active: Object.fromEntries(SHOWN_WAITS.map((wait) => [wait, `$${wait}`])),
      hosts: { $slice: ['$hosts', ACTIVITY_LIMITS.addresses] },
      writes: { $slice: ['$writes', ACTIVITY_LIMITS.writes] },
      connections: 1,
      writers: 1,
      lockedNs: 1,
      transactionMicros: 1,
    },
  },
]

const writeSchema = v.object({
  ageMs: v.number(),
  wait: v.fallback(v.picklist(SHOWN_WAITS), 'cpu'),
  waitingForLock: lenient(v.boolean()),
  ns: lenient(name),
  plan: lenient(v.string()),
  command: lenient(v.record(v.string(), v.unknown())),
})
const groupSchema = v.object({
  _id: v.fallback(v.object({ application: v.fallback(name, ''), user: v.fallback(name, '') }), {
    application: '',
    user: '',
  }),
  hosts: v.fallback(v.array(name), []),
  connections: v.number(),
  writers: v.number(),
  active: v.record(v.string(), v.number()),
  writes: v.array(writeSchema),
  lockedNs: lenient(name),
  transactionMicros: count,
})
type Write = v.InferOutput<typeof writeSchema>
type Group = v.InferOutput<typeof groupSchema>

/** A command that has left its statements has the namespace `DATABASE.$cmd`. */
function collectionOf({ ns, command = {} }: Write): string | undefined {
  if (!ns?.endsWith('.$cmd')) return ns
  const [collection] = Object.values(command)
  return typeof collection === 'string' ? `${ns.slice(0, -'$cmd'.length)}${collection}` : undefined
}

/** MongoDB names no blocker, so one is named only if no other client can be it. */
function blockerOf({ waitingForLock, ns, ageMs }: Write, groups: readonly Group[]): Pick<WriteInProgress, 'blocker'> {
  const [only, ...others] = groups.filter(({ lockedNs, transactionMicros = 0 }) =>
    waitingForLock ? lockedNs !== undefined && lockedNs === ns : transactionMicros >= 1_000 * ageMs,
  )
  return only && others.length === 0 ? { blocker: only._id } : {}
}

function writeOf(write: Write, groups: readonly Group[]): WriteInProgress {
  const { ageMs, wait, waitingForLock, plan, command } = write
  const table = collectionOf(write)
  return {
    ageMs,
    wait,
    ...(waitingForLock && { isTableLock: true }),
    ...(wait === 'lock' && blockerOf(write, groups)),
    ...(table && { table }),
    ...(plan && { plan: plan.split(' ', 1)[0] ?? '' }),
    ...(command && { statement: shapeOfDocument(withoutEnvelope(command)) }),
  }
}

export async function readClients(client: Client): Promise<ClientSample[]> {
  const pipeline = pipelineFor(client.connection.access.auth?.user ?? '')
  const groups = await aggregate(client, pipeline, groupSchema, CLIENTS_COMMENT)
  return busiestClients(
    groups.map(({ _id, hosts, connections, writers, active, writes }) => ({
      ..._id,
      addresses: hosts,
      connections,
      writers,
      active: Object.fromEntries(Object.entries(active).filter(([, sessions]) => sessions > 0)),
      writes: writes.map((each) => writeOf(each, groups)),
    })),
  )
}
