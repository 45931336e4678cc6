/** Asks one server: four-letter words, and a session where `conf` is not allowed. */
import { orAfter } from '../../time/or-after'
import type { Answer } from '../engine'
import type { Line } from '../line'
import type { KnownMember } from '../membership'
import { everyFewRounds } from '../paced'
import { timed } from '../said'
import { driverOf, type Session } from '../session'
import { noRights, tooOld, TroubleError } from '../trouble'
import { Client } from './client'
import { ZOOKEEPER } from './description'
import { answerOf, COUNTERS, FIGURES, notServing, type Told } from './observation'
import { configurationOf, isNotServing, isRefused, monitorOf, statusOf, type Configuration, type Status } from './words'

/** `mntr` has 500 lines. */
const MONITOR_INTERVAL_MS = 1_500
const REFUSED_RETRY_MS = 60_000
/** A new session needs the leader. A server that has told its configuration before does not seem to hang because its leader does. */
const SESSION_PATIENCE_MS = 500
const TOO_OLD = /^([0-2]\.|3\.[0-4]\.)/

class ServerSession implements Session {
  readonly #line: Line
  readonly #refusedAtMs = new Map<string, number>()
  #monitored: Pick<Told, 'figures' | 'rates'> & { readonly atMs: number } = { figures: new Map(), rates: new Map(), atMs: -Infinity }
  readonly #isMonitorDue = everyFewRounds()
  readonly #isConfigurationDue = everyFewRounds('rarely')
  /** The configuration of the last round; null if that round gave none. */
  #told: Configuration | null = null
  #client: Client | null = null
  #mode: Status['mode'] | null = null
  #reading: Promise<Configuration> | null = null
  #lastRead: Configuration | null = null

  constructor(line: Line) {
    this.#line = line
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    const { endpoint, access } = this.#line
    const { value: srvr, rttMs } = await timed(() => this.#say('srvr'))
    const asked = { endpoint, isSecure: access.tls !== null, known, rttMs }
    const [before, lastRead] = [this.#told, this.#lastRead]
    this.#told = null
    if (isNotServing(srvr)) return notServing(asked)
    if (isRefused(srvr)) throw new TroubleError(noRights(endpoint, 'the word srvr', '4lw.commands.whitelist=srvr,mntr,conf in zoo.cfg'))
    const status = statusOf(srvr)
    if (TOO_OLD.test(status.version)) throw new TroubleError(tooOld(endpoint, ZOOKEEPER, status.version, '3.5'))
    const repeated = !this.#isConfigurationDue(known, status.mode, status.epoch) && status.mode !== 'leader' ? before : null
    const [configuration] = await Promise.all([status.mode === 'standalone' ? null : repeated ?? this.#configuration(), this.#monitor(status)])
    if (configuration === 'not-serving') return notServing(asked)
    // If the reading was too slow, the last one stands in for this round only.
    this.#told = repeated === null && configuration === lastRead ? null : configuration
    const { figures, rates } = this.#monitored
    const answer = answerOf(asked, {
      status, configuration, figures: new Map([...figures, ...status.figures]), rates, refusedWords: [...this.#refusedAtMs.keys()].sort(), certificateEndsAtMs: this.#line.certificateEndsAtMs,
    })
    return { ...answer, ...(configuration && { membersVersion: configuration.ensemble.version }), ...(repeated && { repeatsMembers: true }) }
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
      socket.on('data', (part: Buffer) => parts.push(part)).on('error', reject).on('end', () => {
        resolve(Buffer.concat(parts).toString())
        socket.destroy()
      }).on('close', () => { if (!socket.readableEnded) reject(new Error('the connection ended before the answer did')) })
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
    const [before, atMs] = [this.#monitored, performance.now()]
    const isSameRole = status.mode === this.#mode
    this.#mode = status.mode
    if ((!this.#isMonitorDue() || atMs - before.atMs < MONITOR_INTERVAL_MS) && isSameRole) return
    const figures = new Map([...monitorOf(await this.#sayIfAllowed('mntr'), FIGURES), ...status.figures])
    const rates = COUNTERS.map((name) => [name, Math.round(((figures.get(name) ?? NaN) - (before.figures.get(name) ?? NaN)) * 1_000 / (atMs - before.atMs))] as const)
    // Counters begin again after each election.
    this.#monitored = { figures, rates: new Map(rates.filter(([, rate]) => rate >= 0)), atMs }
  }

  async #configuration(): Promise<Configuration | 'not-serving'> {
    const conf = await this.#sayIfAllowed('conf')
    if (isNotServing(conf)) return 'not-serving'
    const told = configurationOf(conf)
    if (told !== null) return told
    const last = this.#lastRead
    this.#reading ??= this.#readZnode().finally(() => { this.#reading = null })
    return last === null ? this.#reading : orAfter(this.#reading.catch(() => last), SESSION_PATIENCE_MS, last)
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
