/** The ZooKeeper driver. Polls one server with four-letter words, and opens a session if `conf` is not allowed. */
import { setTimeout as delay } from 'node:timers/promises'
import { t, TextError } from '#core/base'
import { intercept } from '#console/platform/seam'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { MemberResponse } from '../../engine'
import type { MemberConnection } from '../../connection/member-connection'
import type { KnownMember } from '../../polling/membership'
import { createRefreshSchedule } from '../../polling/side-requests'
import { timed } from '../../polling/observation-builders'
import { createSessionDriver, type Session } from '../../polling/session'
import { DriverError, missingPrivilegeError, versionTooOldError } from '../../connection/errors'
import { createWriteTimes } from '../../polling/timed-writes'
import { Client } from './client'
import { ZOOKEEPER } from './description'
import { buildKeeperResponse, isKeeper, KEEPER } from './keeper'
import { nextSample, EMPTY_SAMPLE, ZXID_COUNTER, type MetricsSample } from './mntr-samples'
import { buildMemberResponse, buildResponseWithoutConfiguration, type PollContext } from './observation'
import {
  isNotServing,
  isNotWhitelisted,
  parseBusiestClient,
  parseClientLimit,
  parseConf,
  parseSrvr,
  type BusiestClient,
  type Configuration,
  type SrvrStatus,
} from './four-letter-words'
import { commitTotalsOf, isWriter, limitsOf, progressOf } from './progress'

/** `mntr` has 500 lines. */
const MONITOR_INTERVAL_MS = 1_500
/** `cons` has a line for each connection. */
const CLIENTS_INTERVAL_MS = { rejecting: 15_000, usual: 60_000 } as const
const OPTIONAL_TIMEOUT_MS = 5_000
/** Of maxClientCnxns. */
const DEFAULT_CLIENT_LIMIT = 60
const DENIED_RETRY_MS = 60_000
/**
 * A new session needs the leader. A server must not appear hung because its leader is, so a poll waits only this long
 * for a session.
 */
const SESSION_WAIT_MS = { first: 1_000, later: 500 } as const
/** How much longer a one-shot check waits for the first session. */
const SLOW_SESSION_MS = 3_000
const TOO_OLD = /^([0-2]\.|3\.[0-4]\.)/

const hasOutstandingRequests = (status: SrvrStatus): boolean =>
  isWriter(status) && (status.metrics.get('Outstanding') ?? 0) > 0

class ServerSession implements Session {
  readonly #connection: MemberConnection
  readonly #deniedAtMs = new Map<string, number>()
  readonly #writeTimes = createWriteTimes()
  #sample = EMPTY_SAMPLE
  #clientLimit: number | null = null
  #busiest: { readonly client: BusiestClient | null; readonly atMs: number } = { client: null, atMs: -Infinity }
  readonly #isMonitorDue = createRefreshSchedule()
  readonly #isConfigurationDue = createRefreshSchedule('rarely')
  /** The configuration from the last poll; null if that poll returned none. */
  #lastConfiguration: Configuration | null = null
  #client: Client | null = null
  #status: SrvrStatus | null = null
  #znodeRead: Promise<Configuration> | null = null
  #lastZnodeConfiguration: Configuration | null = null

  constructor(connection: MemberConnection) {
    this.#connection = connection
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const { endpoint, access } = this.#connection
    const { value: srvr, rttMs } = await timed(() => this.#sendCommand('srvr'))
    const context = { endpoint, isSecure: access.tls !== null, known, rttMs }
    this.#connection.untested = isKeeper(srvr) ? KEEPER : undefined
    if (this.#connection.untested) return this.#readKeeper(context, srvr)
    const [previous, lastRead, wasReading] = [
      this.#lastConfiguration,
      this.#lastZnodeConfiguration,
      this.#znodeRead !== null,
    ]
    this.#lastConfiguration = null
    if (isNotServing(srvr)) return buildResponseWithoutConfiguration(context, null)
    if (isNotWhitelisted(srvr))
      throw new DriverError(
        missingPrivilegeError(endpoint, t`the srvr command`, '4lw.commands.whitelist=srvr,mntr,conf in zoo.cfg'),
      )
    const status = parseSrvr(srvr)
    if (TOO_OLD.test(status.version))
      throw new DriverError(versionTooOldError(endpoint, ZOOKEEPER, status.version, '3.5'))
    const isFirst = this.#status === null
    const cached =
      !this.#isConfigurationDue(this.#connection.access, known, status.mode, status.epoch) && status.mode !== 'leader'
        ? previous
        : null
    const [configuration] = await Promise.all([
      status.mode === 'standalone' ? null : (cached ?? this.#readConfiguration(status)),
      this.#refreshMetrics(status),
    ])
    if (configuration === 'not-serving') return buildResponseWithoutConfiguration(context, null)
    if (configuration === 'no-session') {
      const slow = wasReading
        ? null
        : this.#znodeRead?.then(
            () => undefined,
            () => undefined,
          )
      return {
        ...buildResponseWithoutConfiguration(context, status),
        ...(slow && { pendingUpdate: withTimeoutOr(slow, SLOW_SESSION_MS, undefined) }),
      }
    }
    // If the read was too slow, the previous configuration is used for this poll only.
    this.#lastConfiguration = cached === null && configuration === lastRead ? null : configuration
    const sample = this.#sampleWith(status)
    const mayReject = this.#mayReject(status)
    if (mayReject && (isFirst || sample.roseAtMs.has('connection_rejected'))) await this.#findBusiestClient('rejecting')
    const mayBeNear = 2 * (status.metrics.get('Connections') ?? 0) > (this.#clientLimit ?? Infinity)
    if (mayBeNear && !this.#deniedAtMs.has('cons')) await this.#findBusiestClient('usual')
    const { client } = this.#busiest
    const limit = [
      this.#clientLimit === null ? 'zk_connection_rejected' : `maxClientCnxns=${this.#clientLimit}`,
      mayReject && client && `${client.host} × ${client.count}`,
    ]
      .filter(Boolean)
      .join(', ')
    const response = buildMemberResponse(context, {
      status,
      configuration,
      monitored: sample,
      deniedCommands: [...this.#deniedAtMs.keys()].filter((command) => command !== 'cons').sort(),
      certificateEndsAtMs: this.#connection.certificateExpiresAtMs,
    })
    return {
      ...response,
      ...(configuration && { membersVersion: configuration.ensemble.version }),
      ...(cached && { repeatsMembers: true }),
      progress: {
        ...progressOf(status, this.#sample, limit),
        ...this.#writeTimes(commitTotalsOf(this.#sample)),
        limits: limitsOf(this.#sample, mayBeNear ? client : null, this.#clientLimit),
      },
      // Only a second sample shows whether the rejections go on.
      ...(isFirst && mayReject && { pendingUpdate: delay(MONITOR_INTERVAL_MS) }),
    }
  }

  close(): void {
    this.#client?.close()
    this.#client = null
  }

  async #readKeeper(context: PollContext, srvr: string): Promise<MemberResponse> {
    if (isNotServing(srvr)) return buildKeeperResponse(context, null)
    const status = parseSrvr(srvr)
    await this.#refreshMetrics(status)
    return buildKeeperResponse(context, {
      status,
      configuration: null,
      monitored: this.#sampleWith(status),
      deniedCommands: [],
      certificateEndsAtMs: this.#connection.certificateExpiresAtMs,
    })
  }

  #sampleWith({ metrics }: SrvrStatus): MetricsSample {
    return { ...this.#sample, metrics: new Map([...this.#sample.metrics, ...metrics]) }
  }

  #sendCommand(command: 'srvr' | 'conf' | 'mntr' | 'cons'): Promise<string> {
    const timeoutMs = command === 'srvr' ? undefined : OPTIONAL_TIMEOUT_MS
    const subject = { transport: this.#connection, request: command, timeoutMs }
    return intercept('zookeeper', subject, () => this.#exchange(command, timeoutMs))
  }

  /** Sends a four-letter word. The server closes the connection after its response. */
  #exchange(command: string, timeoutMs: number | undefined): Promise<string> {
    const socket = this.#connection.openSocket()
    const chunks: Buffer[] = []
    if (timeoutMs) socket.setTimeout(timeoutMs, () => socket.destroy(new TextError(t`timed out`)))
    socket.write(command)
    return new Promise((resolve, reject) => {
      socket
        .on('data', (chunk: Buffer) => chunks.push(chunk))
        .on('error', reject)
        .on('end', () => {
          resolve(Buffer.concat(chunks).toString())
          socket.destroy()
        })
        .on('close', () => {
          if (!socket.readableEnded) reject(new TextError(t`the connection closed before the response was complete`))
        })
    })
  }

  /** Returns '' for a command that is not in the whitelist, fails, or has recently timed out. */
  async #sendIfAllowed(command: 'conf' | 'mntr' | 'cons'): Promise<string> {
    if (performance.now() - (this.#deniedAtMs.get(command) ?? -Infinity) < DENIED_RETRY_MS) return ''
    const response = await this.#connection.requests.optional(command, () => this.#sendCommand(command))
    if (response === undefined) return ''
    if (isNotWhitelisted(response)) this.#deniedAtMs.set(command, performance.now())
    else this.#deniedAtMs.delete(command)
    return isNotWhitelisted(response) ? '' : response
  }

  #mayReject({ metrics }: SrvrStatus): boolean {
    const hasRejected = (this.#sample.metrics.get('connection_rejected') ?? 0) > 0
    return hasRejected && (metrics.get('Connections') ?? 0) >= (this.#clientLimit ?? DEFAULT_CLIENT_LIMIT)
  }

  async #findBusiestClient(pace: keyof typeof CLIENTS_INTERVAL_MS): Promise<void> {
    const atMs = performance.now()
    if (atMs - this.#busiest.atMs >= CLIENTS_INTERVAL_MS[pace])
      this.#busiest = { atMs, client: parseBusiestClient(await this.#sendIfAllowed('cons')) }
  }

  async #refreshMetrics(status: SrvrStatus): Promise<void> {
    const [previous, atMs] = [this.#status, performance.now()]
    this.#status = status
    // Only a fresh count of completed requests distinguishes a stall from a stream of reads.
    const isDue =
      this.#isMonitorDue(this.#connection.access) ||
      this.#mayReject(status) ||
      (hasOutstandingRequests(status) && status.counter === previous?.counter)
    if ((!isDue || atMs - this.#sample.atMs < MONITOR_INTERVAL_MS) && status.mode === previous?.mode) return
    const srvr = new Map(status.metrics).set(ZXID_COUNTER, Number(status.counter))
    this.#sample = nextSample(this.#sample, await this.#sendIfAllowed('mntr'), srvr, atMs)
  }

  async #readConfiguration({ mode }: SrvrStatus): Promise<Configuration | 'not-serving' | 'no-session'> {
    const conf = await this.#sendIfAllowed('conf')
    if (isNotServing(conf)) return 'not-serving'
    this.#clientLimit = parseClientLimit(conf)
    const reported = parseConf(conf)
    if (reported !== null) return reported
    const last = this.#lastZnodeConfiguration
    this.#znodeRead ??= this.#readZnode().finally(() => {
      this.#znodeRead = null
    })
    const fallback = last ?? 'no-session'
    // A read-only server grants sessions only with localSessionsEnabled.
    const reading = last === null && mode !== 'read-only' ? this.#znodeRead : this.#znodeRead.catch(() => fallback)
    return withTimeoutOr(reading, SESSION_WAIT_MS[last === null ? 'first' : 'later'], fallback)
  }

  async #readZnode(): Promise<Configuration> {
    try {
      const transport = this.#connection
      const read = () => (this.#client ??= new Client(transport.endpoint, transport.openSocket())).readConfiguration()
      return (this.#lastZnodeConfiguration = await intercept('zookeeper', { transport, request: 'getData' }, read))
    } catch (error) {
      this.close()
      throw error
    }
  }
}

export const { connect, testConnection } = createSessionDriver(ZOOKEEPER, (connection) => new ServerSession(connection))
