/** The ZooKeeper driver. Polls one server with four-letter words, and opens a session if `conf` is not allowed. */
import { setTimeout as delay } from 'node:timers/promises'
import { withTimeoutOr } from '../../../time/with-timeout'
import type { MemberResponse } from '../../engine'
import type { MemberConnection } from '../../connection/member-connection'
import type { KnownMember } from '../../polling/membership'
import { createRefreshSchedule } from '../../polling/background-fetch'
import { timed } from '../../polling/observation-builders'
import { createSessionDriver, type Session } from '../../polling/session'
import { StallDetector } from '../../polling/stall-detector'
import { missingPrivilegeError, versionTooOldError, DriverError } from '../../connection/errors'
import { Client } from './client'
import { ZOOKEEPER } from './description'
import { nextSample, completedRequestCount, EMPTY_SAMPLE } from './mntr-samples'
import { buildMemberResponse, buildResponseWithoutConfiguration } from './observation'
import {
  parseConf,
  isNotServing,
  isNotWhitelisted,
  parseSrvr,
  type Configuration,
  type SrvrStatus,
} from './four-letter-words'
import { backoffOf } from '../../polling/backoff'

/** `mntr` has 500 lines. */
const MONITOR_INTERVAL_MS = 1_500
const DENIED_RETRY_MS = 60_000
/**
 * A new session needs the leader. A server must not appear hung because its leader is, so a poll waits only this long
 * for a session.
 */
const SESSION_WAIT_MS = { first: 1_000, later: 500 } as const
/** How much longer a one-shot check waits for the first session. */
const SLOW_SESSION_MS = 3_000
const TOO_OLD = /^([0-2]\.|3\.[0-4]\.)/

const hasOutstandingRequests = ({ mode, metrics }: SrvrStatus): boolean =>
  (mode === 'leader' || mode === 'standalone') && (metrics.get('Outstanding') ?? 0) > 0

class ServerSession implements Session {
  readonly #connection: MemberConnection
  readonly #deniedAtMs = new Map<string, number>()
  #sample = EMPTY_SAMPLE
  readonly #stalls = new StallDetector()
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
    const [previous, lastRead, wasReading] = [
      this.#lastConfiguration,
      this.#lastZnodeConfiguration,
      this.#znodeRead !== null,
    ]
    this.#lastConfiguration = null
    if (isNotServing(srvr)) return buildResponseWithoutConfiguration(context, null)
    if (isNotWhitelisted(srvr))
      throw new DriverError(
        missingPrivilegeError(endpoint, 'the command srvr', '4lw.commands.whitelist=srvr,mntr,conf in zoo.cfg'),
      )
    const status = parseSrvr(srvr)
    if (TOO_OLD.test(status.version))
      throw new DriverError(versionTooOldError(endpoint, ZOOKEEPER, status.version, '3.5'))
    const cached =
      !this.#isConfigurationDue(known, status.mode, status.epoch) && status.mode !== 'leader' ? previous : null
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
    const sample = { ...this.#sample, metrics: new Map([...this.#sample.metrics, ...status.metrics]) }
    const completedCount = hasOutstandingRequests(status) ? completedRequestCount(sample) : null
    const { ids, recheckInMs } = this.#stalls.update(
      new Map(completedCount === null ? [] : [[endpoint, status.counter + completedCount]]),
      performance.now(),
    )
    const response = buildMemberResponse(context, {
      status,
      configuration,
      monitored: sample,
      isStalled: ids.size > 0,
      deniedCommands: [...this.#deniedAtMs.keys()].sort(),
      certificateEndsAtMs: this.#connection.certificateExpiresAtMs,
    })
    return {
      ...response,
      ...(configuration && { membersVersion: configuration.ensemble.version }),
      ...(cached && { repeatsMembers: true }),
      ...(recheckInMs !== null && { pendingUpdate: delay(recheckInMs) }),
    }
  }

  close(): void {
    this.#client?.close()
    this.#client = null
  }

  /** Sends a four-letter word. The server closes the connection after its response. */
  #sendCommand(command: 'srvr' | 'conf' | 'mntr'): Promise<string> {
    const socket = this.#connection.openSocket()
    const chunks: Buffer[] = []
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
          if (!socket.readableEnded) reject(new Error('the connection closed before the response was complete'))
        })
    })
  }

  /** Returns '' for a command that is not in the whitelist, or has recently timed out. */
  async #sendIfAllowed(command: 'conf' | 'mntr'): Promise<string> {
    if (performance.now() - (this.#deniedAtMs.get(command) ?? -Infinity) < DENIED_RETRY_MS) return ''
    const backoff = backoffOf(this.#connection.access, command)
    if (backoff.isWaiting) return ''
    const response = await backoff.track(() => this.#sendCommand(command))
    if (isNotWhitelisted(response)) this.#deniedAtMs.set(command, performance.now())
    else this.#deniedAtMs.delete(command)
    return isNotWhitelisted(response) ? '' : response
  }

  async #refreshMetrics(status: SrvrStatus): Promise<void> {
    const [previous, atMs] = [this.#status, performance.now()]
    this.#status = status
    // Only a fresh count of completed requests distinguishes a stall from a stream of reads.
    const isDue = this.#isMonitorDue() || (hasOutstandingRequests(status) && status.counter === previous?.counter)
    if ((!isDue || atMs - this.#sample.atMs < MONITOR_INTERVAL_MS) && status.mode === previous?.mode) return
    this.#sample = nextSample(this.#sample, await this.#sendIfAllowed('mntr'), status.metrics, atMs)
  }

  async #readConfiguration({ mode }: SrvrStatus): Promise<Configuration | 'not-serving' | 'no-session'> {
    const conf = await this.#sendIfAllowed('conf')
    if (isNotServing(conf)) return 'not-serving'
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
      this.#client ??= new Client(this.#connection.endpoint, this.#connection.openSocket())
      return (this.#lastZnodeConfiguration = await this.#client.readConfiguration())
    } catch (error) {
      this.close()
      throw error
    }
  }
}

export const { connect, testConnection } = createSessionDriver(ZOOKEEPER, (connection) => new ServerSession(connection))
