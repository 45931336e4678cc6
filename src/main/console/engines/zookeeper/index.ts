/** Asks one server: four-letter words, and a session where `conf` is not allowed. */
import { setTimeout as delay } from 'node:timers/promises'
import { orAfter } from '../../time/or-after'
import type { Answer } from '../engine'
import type { Line } from '../line'
import type { KnownMember } from '../membership'
import { everyFewRounds } from '../paced'
import { timed } from '../said'
import { driverOf, type Session } from '../session'
import { Stalls } from '../stalls'
import { noRights, tooOld, TroubleError } from '../trouble'
import { Client } from './client'
import { ZOOKEEPER } from './description'
import { afterReading, answeredIn, NOT_MONITORED } from './monitor'
import { answerOf, withoutConfiguration } from './observation'
import { configurationOf, isNotServing, isRefused, statusOf, type Configuration, type Status } from './words'

/** `mntr` has 500 lines. */
const MONITOR_INTERVAL_MS = 1_500
const REFUSED_RETRY_MS = 60_000
/**
 * A new session needs the leader. A server must not seem to hang because its leader does, so a round waits only this
 * long for one.
 */
const SESSION_PATIENCE_MS = { first: 1_000, later: 500 } as const
/** How much longer a single look waits for the first session. */
const SLOW_SESSION_MS = 3_000
const TOO_OLD = /^([0-2]\.|3\.[0-4]\.)/

const hasWork = ({ mode, figures }: Status): boolean =>
  (mode === 'leader' || mode === 'standalone') && (figures.get('Outstanding') ?? 0) > 0

class ServerSession implements Session {
  readonly #line: Line
  readonly #refusedAtMs = new Map<string, number>()
  #monitored = NOT_MONITORED
  readonly #stalls = new Stalls()
  readonly #isMonitorDue = everyFewRounds()
  readonly #isConfigurationDue = everyFewRounds('rarely')
  /** The configuration of the last round; null if that round gave none. */
  #told: Configuration | null = null
  #client: Client | null = null
  #status: Status | null = null
  #reading: Promise<Configuration> | null = null
  #lastRead: Configuration | null = null

  constructor(line: Line) {
    this.#line = line
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const { endpoint, access } = this.#line
    const { value: srvr, rttMs } = await timed(() => this.#say('srvr'))
    const asked = { endpoint, isSecure: access.tls !== null, known, rttMs }
    const [before, lastRead, wasReading] = [this.#told, this.#lastRead, this.#reading !== null]
    this.#told = null
    if (isNotServing(srvr)) return withoutConfiguration(asked, null)
    if (isRefused(srvr))
      throw new TroubleError(noRights(endpoint, 'the word srvr', '4lw.commands.whitelist=srvr,mntr,conf in zoo.cfg'))
    const status = statusOf(srvr)
    if (TOO_OLD.test(status.version)) throw new TroubleError(tooOld(endpoint, ZOOKEEPER, status.version, '3.5'))
    const repeated =
      !this.#isConfigurationDue(known, status.mode, status.epoch) && status.mode !== 'leader' ? before : null
    const [configuration] = await Promise.all([
      status.mode === 'standalone' ? null : (repeated ?? this.#configuration(status)),
      this.#monitor(status),
    ])
    if (configuration === 'not-serving') return withoutConfiguration(asked, null)
    if (configuration === 'no-session') {
      const slow = wasReading
        ? null
        : this.#reading?.then(
            () => undefined,
            () => undefined,
          )
      return {
        ...withoutConfiguration(asked, status),
        ...(slow && { moreToTell: orAfter(slow, SLOW_SESSION_MS, undefined) }),
      }
    }
    // If the reading was too slow, the last one stands in for this round only.
    this.#told = repeated === null && configuration === lastRead ? null : configuration
    const monitored = { ...this.#monitored, figures: new Map([...this.#monitored.figures, ...status.figures]) }
    const answered = hasWork(status) ? answeredIn(monitored) : null
    const { ids, recheckInMs } = this.#stalls.after(
      new Map(answered === null ? [] : [[endpoint, status.counter + answered]]),
      performance.now(),
    )
    const answer = answerOf(asked, {
      status,
      configuration,
      monitored,
      isStalled: ids.size > 0,
      refusedWords: [...this.#refusedAtMs.keys()].sort(),
      certificateEndsAtMs: this.#line.certificateEndsAtMs,
    })
    return {
      ...answer,
      ...(configuration && { membersVersion: configuration.ensemble.version }),
      ...(repeated && { repeatsMembers: true }),
      ...(recheckInMs !== null && { moreToTell: delay(recheckInMs) }),
    }
  }

  close(): void {
    this.#client?.close()
    this.#client = null
  }

  /** The server closes the connection after its answer. */
  #say(word: string): Promise<string> {
    const socket = this.#line.socket()
    const parts: Buffer[] = []
    socket.write(word)
    return new Promise((resolve, reject) => {
      socket
        .on('data', (part: Buffer) => parts.push(part))
        .on('error', reject)
        .on('end', () => {
          resolve(Buffer.concat(parts).toString())
          socket.destroy()
        })
        .on('close', () => {
          if (!socket.readableEnded) reject(new Error('the connection ended before the answer did'))
        })
    })
  }

  /** Returns nothing for a word that is not in the whitelist. */
  async #sayIfAllowed(word: 'conf' | 'mntr'): Promise<string> {
    if (performance.now() - (this.#refusedAtMs.get(word) ?? -Infinity) < REFUSED_RETRY_MS) return ''
    const answer = await this.#say(word)
    if (isRefused(answer)) this.#refusedAtMs.set(word, performance.now())
    else this.#refusedAtMs.delete(word)
    return isRefused(answer) ? '' : answer
  }

  async #monitor(status: Status): Promise<void> {
    const [before, atMs] = [this.#status, performance.now()]
    this.#status = status
    // Only a fresh count of answers tells a stall from a stream of reads.
    const isDue = this.#isMonitorDue() || (hasWork(status) && status.counter === before?.counter)
    if ((!isDue || atMs - this.#monitored.atMs < MONITOR_INTERVAL_MS) && status.mode === before?.mode) return
    this.#monitored = afterReading(this.#monitored, await this.#sayIfAllowed('mntr'), status.figures, atMs)
  }

  async #configuration({ mode }: Status): Promise<Configuration | 'not-serving' | 'no-session'> {
    const conf = await this.#sayIfAllowed('conf')
    if (isNotServing(conf)) return 'not-serving'
    const told = configurationOf(conf)
    if (told !== null) return told
    const last = this.#lastRead
    this.#reading ??= this.#readZnode().finally(() => {
      this.#reading = null
    })
    const instead = last ?? 'no-session'
    // A read-only server gives sessions only with localSessionsEnabled.
    const reading = last === null && mode !== 'read-only' ? this.#reading : this.#reading.catch(() => instead)
    return orAfter(reading, SESSION_PATIENCE_MS[last === null ? 'first' : 'later'], instead)
  }

  async #readZnode(): Promise<Configuration> {
    try {
      this.#client ??= new Client(this.#line.endpoint, this.#line.socket())
      return (this.#lastRead = await this.#client.configuration())
    } catch (error) {
      this.close()
      throw error
    }
  }
}

export const { connect, examine } = driverOf(ZOOKEEPER, (line) => new ServerSession(line))
