/** The operations, transactions and idle connections of a member. MongoDB names no blocker, so each is inferred. */
import { Binary, UUID } from 'bson'
import * as v from 'valibot'
import type { Session, SessionVerb } from '#contract/sessions'
import { redactDocument, t, TextError } from '#core/base'
import {
  oldestTransactionFirst,
  SESSIONS_MAX,
  type EngineSessions,
  type RawSession,
  type SessionIdentity,
} from '../../sessions/driver'
import { CODES, hasCode } from './client'
import { FSYNC_LOCK, INTERNAL_DRIVER, isRetrying, withoutEnvelope } from './current-operations'
import type { MongoControl } from './operations/control'
import { count, lenient, name } from './responses'

const flag = lenient(v.boolean())
const operationSchema = v.object({
  desc: lenient(name),
  opid: count,
  active: flag,
  op: lenient(name),
  ns: lenient(name),
  client: lenient(name),
  appName: lenient(name),
  user: lenient(name),
  driver: lenient(name),
  command: lenient(v.record(v.string(), v.unknown())),
  lsid: lenient(v.object({ id: v.instance(Binary), uid: v.instance(Binary) })),
  locks: lenient(v.record(v.string(), v.string())),
  waitingForLock: flag,
  writeConflicts: count,
  numYields: count,
  waitForWriteConcernDurationMillis: count,
  microsecs_running: count,
  transaction: lenient(
    v.object({ startWallClockTime: lenient(name), timeOpenMicros: count, timePreparedMicros: count }),
  ),
})
type Operation = v.InferOutput<typeof operationSchema>

const OWN = 'quorate sessions'
const LIST = {
  aggregate: 1,
  comment: OWN,
  pipeline: [
    { $currentOp: { allUsers: true, idleConnections: true, idleSessions: true, truncateOps: true } },
    { $match: { 'command.comment': { $ne: OWN } } },
    {
      $project: {
        ...Object.fromEntries(Object.keys(operationSchema.entries).map((field) => [field, 1])),
        user: { $arrayElemAt: ['$effectiveUsers.user', 0] },
        driver: '$clientMetadata.driver.name',
      },
    },
    { $sort: { 'transaction.timeOpenMicros': -1, microsecs_running: -1 } },
    { $limit: SESSIONS_MAX },
  ],
  // A batch that is not full leaves no cursor open.
  cursor: { batchSize: SESSIONS_MAX + 1 },
  maxTimeMS: 3_000,
  // A secondary refuses an aggregation without it.
  $readPreference: { mode: 'secondaryPreferred' },
}
const listSchema = v.object({ cursor: v.object({ firstBatch: v.array(operationSchema) }) })

const WRITE = /^(insert|update|remove|delete|findAndModify|bulkWrite|commitTransaction)$/i
const commandName = ({ command = {} }: Operation): string => Object.keys(command)[0] ?? ''
const msOf = (micros: number | undefined): number | null => (micros === undefined ? null : micros / 1_000)
const exclusiveLevel = ({ locks = {} }: Operation): string | undefined =>
  ['Global', 'Database', 'Collection'].find((level) => ['W', 'R'].includes(locks[level] ?? ''))

function kindOf({ desc = '', client, user, driver = '', transaction }: Operation): Session['kind'] {
  if (transaction?.timePreparedMicros !== undefined) return 'prepared'
  if (/^(ReplWriter|Oplog(Applier|Writer))/.test(desc)) return 'replay'
  if (user === '__system' || INTERNAL_DRIVER.test(driver)) return 'replication'
  return client ? 'client' : 'internal'
}

function refusalOf({ desc, client, opid, transaction }: Operation): RawSession['refusal'] {
  if (desc === FSYNC_LOCK) return t`Release this lock with db.fsyncUnlock().`
  return client && opid === undefined && !transaction ? t`MongoDB cannot close an idle connection.` : undefined
}

function sessionOf(operation: Operation): RawSession {
  const {
    desc = '',
    opid,
    op = '',
    ns,
    client,
    lsid,
    transaction,
    command = {},
    locks = {},
    waitingForLock,
  } = operation
  const session = transaction && lsid?.id.length() === 16 ? lsid : undefined
  // Drivers keep a `hello` open to learn of changes.
  const isRunning = operation.active === true && !/^(hello|ismaster)$/i.test(commandName(operation))
  // The clock of an insert stops before it waits for its write concern.
  const stateMs = operation.waitForWriteConcernDurationMillis ?? msOf(operation.microsecs_running)
  // Older versions show the wait only as a write that holds no lock.
  const awaitsReplica =
    operation.waitForWriteConcernDurationMillis !== undefined ||
    (isRunning &&
      [op, commandName(operation)].some((each) => WRITE.test(each)) &&
      Object.keys(locks).length === 0 &&
      !isRetrying(operation))
  const level = exclusiveLevel(operation)
  const lock = [level && `${level} ${locks[level]}`, ns].filter(Boolean).join(', ')
  const waitsFor = waitingForLock
    ? `lock (${lock})`
    : awaitsReplica
      ? 'writeConcern'
      : isRetrying(operation)
        ? `WriteConflict (${ns})`
        : null
  const fields = withoutEnvelope(command)
  const refusal = refusalOf(operation)
  return {
    id: session ? new UUID(session.id.toString('hex')).toString() : String(opid ?? desc.replace(/[^\w-]/g, '-')),
    identity: session ? session.uid.toString('base64') : `${desc} ${client}`,
    transactionId: transaction?.startWallClockTime ?? null,
    statementId: opid ?? null,
    kind: kindOf(operation),
    state: waitsFor ? 'waiting' : isRunning ? 'active' : transaction ? 'idle-in-transaction' : 'idle',
    user: operation.user,
    application: client ? operation.appName : desc,
    client: client?.replace(/:\d+$/, ''),
    database: ns?.split('.')[0],
    statement: Object.keys(fields).length > 0 ? `${op} ${ns ?? ''} ${JSON.stringify(redactDocument(fields))}` : null,
    stateMs,
    transactionMs: msOf(transaction?.timeOpenMicros),
    waitsFor,
    holds: level && !waitingForLock ? lock : null,
    awaitsReplica,
    ...(refusal && { refusal }),
  }
}

/** Whether an exclusive lock, held or requested, can extend to the other's collection. */
function covers(exclusive: Operation, { ns = '' }: Operation): boolean {
  const [level, own = ''] = [exclusiveLevel(exclusive), exclusive.ns]
  if (level === 'Global' || own === ns) return true
  return (
    own.split('.')[0] === ns.split('.')[0] && (level === 'Database' || [own, ns].some((each) => each.endsWith('.$cmd')))
  )
}

function sessionsOf(operations: readonly Operation[]): RawSession[] {
  const all = operations.map((operation) => ({ operation, session: sessionOf(operation) }))
  const exclusive = all.filter(({ operation }) => exclusiveLevel(operation)).slice(0, 100)
  const [transaction] = all
    .flatMap(({ session }) => (session.transactionId && session.state !== 'waiting' ? session : []))
    .sort(oldestTransactionFirst)
  const fsyncLock = all.find(({ operation }) => operation.desc === FSYNC_LOCK)?.session
  return all.map(({ operation, session }) => {
    // The applier waits for fsyncLock on a mutex, which it does not report.
    if (fsyncLock && operation.desc?.startsWith('OplogApplier'))
      return { ...session, state: 'waiting', blockedBy: [fsyncLock.id] }
    if (session.state !== 'waiting' || session.awaitsReplica) return session
    const ahead = operation.waitingForLock ? exclusive.filter((each) => covers(each.operation, operation)) : []
    const head =
      ahead.find((each) => !each.operation.waitingForLock) ?? (exclusiveLevel(operation) ? undefined : ahead[0])
    const blocker = head?.session ?? transaction
    return blocker ? { ...session, blockedBy: [blocker.id], isInferred: blocker !== fsyncLock } : session
  })
}

const endsTransaction = (verb: SessionVerb, { id }: SessionIdentity): boolean =>
  verb === 'terminate' && UUID.isValid(id)

export const SESSIONS: EngineSessions<MongoControl> = {
  async read({ control }, id) {
    const reply = await control.read(LIST).catch((error: unknown) => {
      if (!hasCode(error, CODES.unauthorized)) throw error
      throw new TextError(t`The monitoring login needs the inprog action to see other sessions.`)
    })
    const sessions = sessionsOf(v.parse(listSchema, reply).cursor.firstBatch)
    return {
      sessions: sessions.filter((each) => id === undefined || each.id === id || each.statementId === Number(id)),
      connectionsMax: null,
      source: '$currentOp',
    }
  },
  // A command is redacted while it is still a document.
  redact: (statement) => statement,
  command: (verb, session) =>
    endsTransaction(verb, session)
      ? `db.adminCommand({ killAllSessionsByPattern: [{ lsid: { id: UUID("${session.id}"), uid: BinData(0, "${session.identity}") } }] })`
      : `db.killOp(${session.statementId})`,
  async whyDenied({ control }, verb, session) {
    const action = endsTransaction(verb, session) ? 'killAnySession' : 'killop'
    if (await control.mayPerform(action)) return null
    const grant = `db.grantPrivilegesToRole("ROLE", [{ resource: { cluster: true }, actions: ["${action}"] }])`
    return {
      message: t`The login for changes lacks the ${action} action.`,
      advice: t`To grant the action to the login’s role, run this on the primary: ${grant}`,
    }
  },
  end: ({ control }, verb, session) =>
    control.send(
      endsTransaction(verb, session)
        ? {
            killAllSessionsByPattern: [
              { lsid: { id: new UUID(session.id), uid: Binary.createFromBase64(session.identity) } },
            ],
          }
        : { killOp: 1, op: session.statementId },
    ),
}
