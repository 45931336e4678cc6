/** The Redis driver. Polls one server, whose INFO shows whether it is a sentinel, a cluster node or neither. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Measured, Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import type { MemberConnection } from '../../connection/member-connection'
import { createRefreshSchedule } from '../../polling/side-requests'
import type { KnownMember } from '../../polling/membership'
import { NOT_REPORTED, timed } from '../../polling/observation-builders'
import { createSessionDriver, type Session } from '../../polling/session'
import { DriverError, versionTooOldError } from '../../connection/errors'
import { createActivityTracker } from './activity'
import { buildBusyResponse } from './busy'
import { ClientSampler, readCommandStats } from './client-sampler'
import { postponedClients } from './clients'
import { buildClusterNodeResponse } from './cluster'
import { ErrorReply, errorReplyOf, type RedisConnection } from './connection'
import { REDIS } from './description'
import {
  parseAmount,
  parseFields,
  parseInfo,
  ID,
  parsePairs,
  parseRecords,
  requiredField,
  parseString,
  type Fields,
} from './fields'
import { modeOf, versionOf, type PollContext } from './info'
import { HELLO_CHANNEL, HelloListener } from './hello-listener'
import { aclGrantCommand, logIn, aclRuleFor, classifyErrorReply, redactedMessage } from './login'
import { LostReplicas } from './lost-replicas'
import { inRedisTerms, relativeIn } from './relatives'
import { replicasOf } from './replica-list'
import { buildSentinelResponse, buildServerResponse, isSentinel, selectPrimary } from './sentinel'
import { failoverCount, manualFailoverCount, SwitchoverDetector } from './switchover'

const MIN_MAJOR_VERSION = 5
/** Each denial adds to the server's ACL log, so an optional command is retried only after this time. */
const DENIED_RETRY_MS = 30_000
const PROMOTING_COMMANDS = ['replicaof', 'slaveof']
/** A one-shot check waits this long for a second INFO if counters may resolve an uncertainty about writes. */
const SECOND_SAMPLE_MS = 1_200

class RedisSession implements Session {
  readonly #transport: MemberConnection
  readonly #master: string | undefined
  readonly #listener: HelloListener
  readonly #activityOf = createActivityTracker()
  readonly #clients: ClientSampler
  readonly #switchovers = new SwitchoverDetector()
  readonly #lostReplicas = new LostReplicas()
  /** By permission: when an optional command was last denied. */
  readonly #deniedAtMs = new Map<string, number>()
  /** The permissions that were missing in this poll. */
  readonly #missingPermissions = new Set<string>()
  #connection: RedisConnection | null = null
  #isSubscribed = false
  #hasResampled = false
  /** The role and the state of FAILOVER when the command statistics were last read. */
  #lastRoleState = ''
  readonly #areCommandStatsDue = createRefreshSchedule('rarely')
  #commandStats: Fields | undefined
  /** Read once, since a command is renamed only at the server's start. */
  #renamedCommands: readonly string[] | undefined

  constructor(transport: MemberConnection) {
    const master = transport.access.options?.['master']
    this.#transport = transport
    this.#clients = new ClientSampler(transport)
    this.#master = master === '' ? undefined : master
    this.#listener = new HelloListener(this.#master)
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    try {
      const connection = (this.#connection ??= await logIn(this.#transport, (message) => {
        this.#listener.receive(message)
      }))
      // A subscribed connection accepts no other commands, so it subscribes only between polls.
      if (this.#isSubscribed) await connection.call('punsubscribe', HELLO_CHANNEL)
      this.#isSubscribed = false
      this.#missingPermissions.clear()
      const response = await this.#poll(connection, known).catch((error: unknown) =>
        this.#pollIfBusy(connection, known, error),
      )
      if (response.report.isSwitchingOver) this.#switchovers.mark()
      const detail = aclGrantCommand(this.#transport.access, [...this.#missingPermissions].join(' '))
      const permissionReadings: Reading[] =
        this.#missingPermissions.size === 0 ? [] : [{ rule: 'redis.right-missing', about: null, detail }]
      const readings = [...(response.report.readings ?? []), ...permissionReadings]
      return {
        ...response,
        report: { ...response.report, readings, ...(this.#switchovers.isRecent && { isSwitchingOver: true }) },
      }
    } catch (error) {
      throw error instanceof ErrorReply ? new DriverError(classifyErrorReply(this.#transport, error)) : error
    }
  }

  async probe(fresh: MemberConnection): Promise<void> {
    // Without a login, only a command shows that the server has kept the connection.
    const rejection = await errorReplyOf(
      logIn(fresh).then((connection) => fresh.access.auth ?? connection.call('info', 'cluster')),
    )
    if (rejection !== null && rejection.code !== 'BUSY') throw new DriverError(classifyErrorReply(fresh, rejection))
  }

  close(): void {
    this.#listener.stopWaiting()
  }

  async #poll(connection: RedisConnection, known: readonly KnownMember[]): Promise<MemberResponse> {
    const { endpoint, certificateExpiresAtMs } = this.#transport
    const timing = await timed(() => connection.call('info'))
    const reported = parseInfo(parseString(timing.value))
    this.#transport.untested = relativeIn(reported)
    const isUntested = this.#transport.untested !== undefined
    const info = isUntested ? inRedisTerms(reported) : reported
    if (!isUntested && Number.parseInt(versionOf(info)) < MIN_MAJOR_VERSION)
      throw new DriverError(versionTooOldError(endpoint, REDIS, versionOf(info), `${MIN_MAJOR_VERSION}.0`))
    const context: PollContext = {
      info: { ...timing, value: info },
      isUntested,
      activity: this.#activityOf(info),
      endpoint,
      known,
      certificateEndsAtMs: certificateExpiresAtMs,
      replicasToWrite: await this.#replicasToWrite(connection, info),
      isPingRefused: await this.#isPingRejected(connection, info),
      commandStats: await this.#statsIfPostponed(connection, info),
      ...(await this.#clients.read(connection, { ...timing, value: info })),
    }
    if (modeOf(info) === 'sentinel') return this.#pollSentinel(connection, context)
    const response = await (modeOf(info) === 'cluster'
      ? this.#pollClusterNode(connection, context)
      : this.#pollServer(connection, context))
    if (this.#hasResampled || !response.report.groups.some(({ writesInDoubt }) => writesInDoubt)) return response
    this.#hasResampled = true
    return {
      ...response,
      pendingUpdate: delay(SECOND_SAMPLE_MS, undefined, { ref: false }).then(() => response.pendingUpdate),
    }
  }

  /** Rethrows `error`, unless the server is busy and still reports its role. */
  async #pollIfBusy(
    connection: RedisConnection,
    known: readonly KnownMember[],
    error: unknown,
  ): Promise<MemberResponse> {
    const isBusy = error instanceof ErrorReply && error.code === 'BUSY'
    const hello = isBusy ? await timed(() => connection.call('hello', '2')).catch(() => null) : null
    const response = hello && buildBusyResponse({ known, endpoint: this.#transport.endpoint }, hello)
    if (response === null) throw error
    return response
  }

  async #replicasToWrite(connection: RedisConnection, info: Fields): Promise<Measured<number>> {
    if (info.get('role') !== 'master' || !info.has('min_slaves_good_slaves')) return NOT_REPORTED
    const setting = await this.#callIfAllowed(connection, 'config', 'get', 'min-replicas-to-write')
    return parseAmount(parsePairs(Array.isArray(setting) ? setting : []).get('min-replicas-to-write'))
  }

  async #isPingRejected(connection: RedisConnection, info: Fields): Promise<Measured<boolean>> {
    if (info.get('rdb_last_bgsave_status') !== 'err') return NOT_REPORTED
    const reply = await this.#callIfAllowed(connection, 'ping')
    if (reply === 'PONG') return false
    return reply instanceof ErrorReply && reply.code === 'MISCONF' ? true : NOT_REPORTED
  }

  async #statsIfPostponed(connection: RedisConnection, info: Fields): Promise<Fields | undefined> {
    const isNeeded = info.get('role') === 'master' && postponedClients(info) > 0
    if (this.#areCommandStatsDue(this.#transport.access, isNeeded) && isNeeded) {
      const stats = await readCommandStats(this.#transport, connection)
      // A client may stay blocked beyond CONFIG RESETSTAT, which Redis 6 counts as CONFIG.
      this.#commandStats = stats?.has('cmdstat_config|resetstat') || stats?.has('cmdstat_config') ? undefined : stats
    }
    return this.#commandStats
  }

  async #pollClusterNode(connection: RedisConnection, context: PollContext): Promise<MemberResponse> {
    const [stateText, nodes] = await Promise.all([
      connection.call('cluster', 'info'),
      connection.call('cluster', 'nodes'),
    ])
    const state = parseFields(parseString(stateText))
    this.#switchovers.observeCount(manualFailoverCount(state))
    return buildClusterNodeResponse(context, state, parseString(nodes), this.#transport.tlsOptions !== null)
  }

  async #pollServer(connection: RedisConnection, context: PollContext): Promise<MemberResponse> {
    const info = context.info.value
    const roleState = `${info.get('role') ?? ''} ${info.get('master_failover_state') ?? ''}`
    if (info.has('master_failover_state') && roleState !== this.#lastRoleState) {
      const stats = await readCommandStats(this.#transport, connection)
      if (stats !== undefined) this.#switchovers.observeCount(failoverCount(stats))
      this.#lastRoleState = roleState
    }
    if (info.get('role') === 'slave') this.#renamedCommands ??= await this.#readRenamedCommands(connection)
    // Sentinels subscribe to the channel. Quorate subscribes to it as a pattern, which NUMSUB does not count.
    const subscribers =
      info.get('pubsub_channels') === '0'
        ? null
        : await this.#callIfAllowed(connection, 'pubsub', 'numsub', HELLO_CHANNEL)
    const hasSentinels = Array.isArray(subscribers) && Number(subscribers[1]) > 0
    const received = this.#listener.drain()
    const firstHello = hasSentinels ? this.#listener.firstHello() : null
    const subscribed = hasSentinels ? await this.#callIfAllowed(connection, 'psubscribe', HELLO_CHANNEL) : null
    this.#isSubscribed = subscribed !== null && !(subscribed instanceof ErrorReply)
    const response = buildServerResponse(
      { ...context, renamedCommands: this.#renamedCommands },
      { master: this.#master, hasSentinels, ...received },
    )
    const sentinels = this.#isSubscribed ? [...context.known, ...(response.members ?? [])].filter(isSentinel) : []
    const replicas = replicasOf(context.info.value).map(({ address }) => address)
    return {
      ...this.#lostReplicas.addTo(response, replicas, context.known, performance.now()),
      sees: sentinels.flatMap(({ id, addresses }) => (addresses.some((each) => this.#listener.hears(each)) ? id : [])),
      ...(this.#isSubscribed && firstHello !== null && { pendingUpdate: firstHello }),
    }
  }

  /** Empty if the user may not ask. */
  async #readRenamedCommands(connection: RedisConnection): Promise<string[]> {
    const reply = connection.call('command', 'info', ...PROMOTING_COMMANDS)
    const rejection = await errorReplyOf(reply)
    if (rejection?.code === 'NOPERM') this.#clients.counting.ownDenials += 1
    const entries = rejection ?? (await reply)
    return PROMOTING_COMMANDS.filter((_name, at) => Array.isArray(entries) && entries[at] === null)
  }

  async #pollSentinel(connection: RedisConnection, context: PollContext): Promise<MemberResponse> {
    const primary = selectPrimary(context, parseRecords(await connection.call('sentinel', 'masters')), this.#master)
    const sentinelCommand = (subcommand: string): Promise<unknown> =>
      connection.call('sentinel', subcommand, primary.get('name') ?? '')
    const [replicas, sentinels, noQuorum, id] = await Promise.all([
      sentinelCommand('replicas'),
      sentinelCommand('sentinels'),
      errorReplyOf(sentinelCommand('ckquorum')),
      this.#callIfAllowed(connection, 'sentinel', 'myid'),
    ])
    if (noQuorum !== null && noQuorum.code !== 'NOQUORUM') throw noQuorum
    const run = typeof id === 'string' && ID.test(id) ? id : requiredField(context.info.value, 'run_id', ID)
    return buildSentinelResponse(context, {
      master: this.#master,
      run,
      primary,
      replicas: parseRecords(replicas),
      sentinels: parseRecords(sentinels),
      noQuorum: noQuorum && redactedMessage(this.#transport.access, noQuorum),
    })
  }

  /**
   * Returns the reply or the `ErrorReply`, which a server too old for the command also gives. Null while the permission
   * is known to be missing.
   */
  async #callIfAllowed(connection: RedisConnection, ...command: Parameters<RedisConnection['call']>): Promise<unknown> {
    const permission = aclRuleFor(command)
    if (performance.now() - (this.#deniedAtMs.get(permission) ?? -Infinity) >= DENIED_RETRY_MS) {
      const reply = connection.call(...command)
      const errorReply = await errorReplyOf(reply)
      // MISCONF is an answer, and a missing permission has its own rule.
      const error = errorReply === null || ['NOPERM', 'MISCONF'].includes(errorReply.code) ? null : errorReply.message
      this.#transport.requests.record({ name: command.slice(0, 2).join(' '), error })
      if (errorReply?.code !== 'NOPERM') return errorReply ?? reply
      this.#clients.counting.ownDenials += 1
      this.#deniedAtMs.set(permission, performance.now())
    }
    this.#missingPermissions.add(permission)
    return null
  }
}

export const { connect, testConnection } = createSessionDriver(REDIS, (transport) => new RedisSession(transport))
export { openCanary } from './canary'
export { entryProbe } from './entry-probe'
