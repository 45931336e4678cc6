/**
 * Makes a sharded cluster look like one group. Keys hash to slots, which the shard table assigns to data groups. The
 * configuration group stores that table and the locks.
 *
 * Operations on keys go through the router, which has sessions of its own in the data groups. So a caller's session is
 * needed only for locks: it is opened in the configuration group with its first lock, and a lost configuration group
 * stops nothing else.
 *
 * `look` is a local, possibly stale read, `once` a write without a session, and `ask` a query through the log. A
 * `Procedure` is a coroutine that yields to wait for replies and timers.
 */
import {
  CONFIGURATION_GROUP,
  groupOf,
  openSessionAt,
  ownerOf,
  Router,
  run,
  type Procedure,
  type RoutedResult,
  type RequestOptions,
} from '../shards'
import { slotOf } from '#core/observation/slots'
import {
  BARE_REPLIES,
  decodeCommand,
  decodeQuery,
  encodeReply,
  unpackClientId,
  type Operation as Change,
} from '../statemachine'
import { GroupClients } from './group-clients'
import { CLIENT_LIMITS } from './limits'
import type { ClientOptions, ClientPorts } from './ports'
import type { FailureCode, Member, Operation, OperationClient, Outcome } from './types'

const NONE_OUTVOTED: ReadonlyMap<string, number> = new Map()
const CLOSED = 'The client was closed.'
const DONE: Outcome = { kind: 'ok', reply: BARE_REPLIES.done, repeated: false }
/**
 * Before a write without a session, a caller reads the group's logical session clock (the query `place`) and stamps the
 * write with it, so that late duplicates can be rejected. Any value will do here: the router stamps the write anew,
 * with the clock of the group that owns the key.
 */
const DUMMY_SESSION_CLOCK: Outcome = { kind: 'ok', reply: encodeReply({ kind: 'number', value: 0 }), repeated: false }
const UNSUPPORTED: Outcome = {
  kind: 'failed',
  code: 'refused',
  message: 'A sharded cluster does not take this request.',
}

function outcomeOf(routed: RoutedResult): Outcome {
  if (routed.kind === 'unknown') return routed
  // An expired session is the router's, not the caller's. The write had no effect, so the caller may simply retry.
  if (routed.kind === 'failed')
    return { ...routed, code: routed.code === 'session-expired' ? 'busy' : (routed.code as FailureCode) }
  const { reply, by, freshness, group } = routed
  const outcome = {
    kind: 'ok',
    reply: reply.kind === 'done' ? BARE_REPLIES.done : encodeReply(reply),
    repeated: false,
  } as const
  return freshness === undefined
    ? outcome
    : { ...outcome, source: { by, ...freshness, ...(group !== null && { group }) } }
}

export class ShardedClient implements OperationClient {
  readonly nowMs: () => number
  /** Marks the client as sharded. Through it, callers reach what a subclass adds for shards, such as transactions. */
  readonly shards = this
  private readonly ports: ClientPorts
  protected readonly groups: GroupClients
  protected readonly router: Router
  /** The ids of the callers' sessions that are open in the configuration group. */
  private readonly lockSessions = new Set<string>()
  /** One function for each procedure in flight, which completes it. */
  private readonly inFlight = new Set<() => void>()
  private closed = false

  constructor(options: ClientOptions) {
    this.ports = options.ports
    this.groups = new GroupClients(options, () => this.router)
    this.router = new Router(this.groups)
    this.nowMs = this.groups.nowMs
  }

  run(operation: Operation): void {
    const { kind, payload, deadlineMs, requirement, member } = operation
    const routeOptions = { untilMs: deadlineMs, requirement, member }
    if (this.closed) return this.completeSoon(operation, { kind: 'failed', code: 'closed', message: CLOSED })
    if (this.inFlight.size >= CLIENT_LIMITS.operationsMax)
      return this.completeSoon(operation, {
        kind: 'failed',
        code: 'busy',
        message: 'Too many operations wait in this client.',
      })
    if (kind !== 'propose') {
      const query = decodeQuery(payload)
      if (query === null || query.kind === 'place')
        return this.completeSoon(operation, query === null ? UNSUPPORTED : DUMMY_SESSION_CLOCK)
      return this.route(
        operation,
        this.router.query(
          query,
          kind === 'look' ? { ...routeOptions, requirement: { level: 'eventual', after: null } } : routeOptions,
        ),
      )
    }
    const command = decodeCommand(payload)
    if (command === null || command.kind === 'ask' || command.kind === 'expire-session')
      return this.completeSoon(operation, UNSUPPORTED)
    if ('operation' in command)
      return this.routeChange(
        operation,
        command.operation,
        command.kind === 'once' ? null : command.clientId,
        routeOptions,
      )
    // Opening, renewing or closing a session needs no request unless it has used a lock.
    const clientId = unpackClientId(command.clientId)
    if (!this.lockSessions.has(clientId)) return this.completeSoon(operation, DONE)
    if (command.kind === 'close-session') this.lockSessions.delete(clientId)
    this.sendToConfigurationGroup(operation)
  }

  /** The members of the group that owns `key`; null if that is not known yet. */
  membersOf(key: string): readonly string[] | null {
    const table = this.router.knownTable
    return (table && groupOf(table, ownerOf(table, slotOf(key)))?.members) ?? null
  }

  leader(key?: string): string | null {
    const table = this.router.knownTable
    return table && this.groups.of(key === undefined ? CONFIGURATION_GROUP : ownerOf(table, slotOf(key))).leader()
  }

  setMembers(members: readonly Member[]): void {
    this.groups.connections.members = members
  }

  /** Replies that contradicted a quorum, by member. Only the PBFT client has any. */
  outvoted(): ReadonlyMap<string, number> {
    return NONE_OUTVOTED
  }

  close(): void {
    this.closed = true
    this.groups.close()
    for (const end of [...this.inFlight]) end()
  }

  /** `session`: the packed id of the caller's session; null if it has none. */
  private routeChange(
    operation: Operation,
    change: Change,
    session: string | null,
    routeOptions: RequestOptions,
  ): void {
    // `transact` is one log entry of one group. Here its keys may span groups, so callers use `Router.transact`.
    if (change.kind === 'acquire' || change.kind === 'release')
      this.sendLockCommand(operation, unpackClientId(session ?? ''))
    else if (change.kind === 'transact') this.completeSoon(operation, UNSUPPORTED)
    else
      this.route(
        operation,
        session === null ? this.router.once(change, routeOptions) : this.router.operate(change, routeOptions),
      )
  }

  private sendLockCommand(operation: Operation, clientId: string): void {
    if (this.lockSessions.has(clientId)) return this.sendToConfigurationGroup(operation)
    this.start(
      openSessionAt(CONFIGURATION_GROUP, clientId, operation.deadlineMs - this.nowMs()),
      { kind: 'failed', code: 'closed', message: CLOSED },
      (failure) => {
        if (failure !== null) return operation.done(outcomeOf(failure))
        this.lockSessions.add(clientId)
        this.sendToConfigurationGroup(operation)
      },
    )
  }

  private sendToConfigurationGroup({ kind, payload, repeatable, deadlineMs, done }: Operation): void {
    this.groups.of(CONFIGURATION_GROUP).run({ kind, payload, repeatable, deadlineMs, done })
  }

  private route({ kind, done }: Operation, procedure: Procedure<RoutedResult>): void {
    this.start(
      procedure,
      kind === 'propose' ? { kind: 'unknown', message: CLOSED } : { kind: 'failed', code: 'closed', message: CLOSED },
      (routed) => {
        done(outcomeOf(routed))
      },
    )
  }

  /** Runs a procedure. Calls `done` once, asynchronously: with its result, or `ifClosed` if the client closes first. */
  protected start<Value>(procedure: Procedure<Value>, ifClosed: Value, done: (value: Value) => void): void {
    let isStarting = true
    const end = (value = ifClosed): void => {
      if (!this.inFlight.delete(end)) return
      if (isStarting)
        this.ports.soon(() => {
          done(value)
        })
      else done(value)
    }
    this.inFlight.add(end)
    if (this.closed) end()
    else run(procedure, this.groups, end)
    isStarting = false
  }

  private completeSoon({ done }: Operation, outcome: Outcome): void {
    this.ports.soon(() => {
      done(outcome)
    })
  }
}
