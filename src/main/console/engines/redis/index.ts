/** Asks one server, whose INFO tells whether it is a sentinel, a node of a cluster, or neither. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Measured, Reading } from '../../../../core/observation'
import type { Answer } from '../engine'
import type { Line } from '../line'
import type { KnownMember } from '../membership'
import { NOT_REPORTED, timed } from '../said'
import { driverOf, type Session } from '../session'
import { tooOld, TroubleError } from '../trouble'
import { createActivity, hasPostponedClients, STALL_MS } from './activity'
import { answerOfBusy } from './busy'
import { answerOfNode } from './cluster'
import { Refusal, refusalOf, type Connection } from './connection'
import { REDIS } from './description'
import { amountOf, fieldsOf, ID, pairsOf, recordsOf, required, textOf, type Fields } from './fields'
import { modeOf, versionOf, type Asked } from './info'
import { HELLO_CHANNEL, Listener } from './listener'
import { grantOf, logIn, rightFor, troubleOf, wordsOf } from './login'
import { answerOfSentinel, answerOfServer, chosenPrimary } from './sentinel'
import { failoverCount, manualFailoverCount, Switchovers } from './switchover'

const OLDEST_MAJOR = 5
/**
 * Each refusal fills the ACL log of the server, so a command that is not needed is tried again only after this time.
 */
const REFUSED_RETRY_MS = 30_000
/** A first look waits this long for a second INFO, if counters may settle a doubt about writes. */
const SECOND_SAMPLE_MS = STALL_MS + 200

class RedisSession implements Session {
  readonly #line: Line
  readonly #master: string | undefined
  readonly #listener: Listener
  readonly #activityOf = createActivity()
  readonly #switchovers = new Switchovers()
  /** By right: when a command was refused that Quorate can do without. */
  readonly #refusedAtMs = new Map<string, number>()
  /** The rights that this round has missed. */
  readonly #missing = new Set<string>()
  #connection: Connection | null = null
  #isListening = false
  #hasResampled = false
  /** The role and the state of FAILOVER when the command statistics were last read. */
  #countedAs = ''

  constructor(line: Line) {
    const master = line.access.options?.['master']
    this.#line = line
    this.#master = master === '' ? undefined : master
    this.#listener = new Listener(this.#master)
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    try {
      const connection = (this.#connection ??= await logIn(this.#line, (message) => {
        this.#listener.hear(message)
      }))
      // A connection that listens takes no questions, so it listens between the rounds.
      if (this.#isListening) await connection.call('punsubscribe', HELLO_CHANNEL)
      this.#isListening = false
      this.#missing.clear()
      const answer = await this.#ask(connection, known).catch((error: unknown) =>
        this.#askIfBusy(connection, known, error),
      )
      if (answer.said.isSwitchingOver) this.#switchovers.mark()
      const detail = grantOf(this.#line.access, [...this.#missing].join(' '))
      const lacks: Reading[] = this.#missing.size === 0 ? [] : [{ rule: 'redis.right-missing', about: null, detail }]
      const readings = [...(answer.said.readings ?? []), ...lacks]
      return {
        ...answer,
        said: { ...answer.said, readings, ...(this.#switchovers.isRecent && { isSwitchingOver: true }) },
      }
    } catch (error) {
      throw error instanceof Refusal ? new TroubleError(troubleOf(this.#line, error)) : error
    }
  }

  close(): void {
    this.#listener.stopWaiting()
  }

  async #ask(connection: Connection, known: readonly KnownMember[]): Promise<Answer> {
    const { endpoint, certificateEndsAtMs } = this.#line
    const timing = await timed(() => connection.call('info'))
    const info = fieldsOf(textOf(timing.value))
    if (Number.parseInt(versionOf(info)) < OLDEST_MAJOR)
      throw new TroubleError(tooOld(endpoint, REDIS, versionOf(info), `${OLDEST_MAJOR}.0`))
    const asked: Asked = {
      info: { ...timing, value: info },
      activity: this.#activityOf(info),
      endpoint,
      known,
      certificateEndsAtMs,
      replicasToWrite: await this.#replicasToWrite(connection, info),
      isPingRefused: await this.#isPingRefused(connection, info),
    }
    if (modeOf(info) === 'sentinel') return this.#askSentinel(connection, asked)
    const answer = await (modeOf(info) === 'cluster'
      ? this.#askNode(connection, asked)
      : this.#askServer(connection, asked))
    if (
      this.#hasResampled ||
      !(hasPostponedClients(info) || answer.said.groups.some(({ writesInDoubt }) => writesInDoubt))
    )
      return answer
    this.#hasResampled = true
    return { ...answer, moreToTell: delay(SECOND_SAMPLE_MS, undefined, { ref: false }).then(() => answer.moreToTell) }
  }

  /** Throws `error` again, unless the server is busy and still reveals its role. */
  async #askIfBusy(connection: Connection, known: readonly KnownMember[], error: unknown): Promise<Answer> {
    const isBusy = error instanceof Refusal && error.code === 'BUSY'
    const hello = isBusy ? await timed(() => connection.call('hello', '2')).catch(() => null) : null
    const answer = hello && answerOfBusy({ known, endpoint: this.#line.endpoint }, hello)
    if (answer === null) throw error
    return answer
  }

  async #replicasToWrite(connection: Connection, info: Fields): Promise<Measured<number>> {
    if (info.get('role') !== 'master' || !info.has('min_slaves_good_slaves')) return NOT_REPORTED
    const setting = await this.#ifAllowed(connection, 'config', 'get', 'min-replicas-to-write')
    return amountOf(pairsOf(Array.isArray(setting) ? setting : []).get('min-replicas-to-write'))
  }

  async #isPingRefused(connection: Connection, info: Fields): Promise<Measured<boolean>> {
    if (info.get('rdb_last_bgsave_status') !== 'err') return NOT_REPORTED
    const reply = await this.#ifAllowed(connection, 'ping')
    if (reply === 'PONG') return false
    return reply instanceof Refusal && reply.code === 'MISCONF' ? true : NOT_REPORTED
  }

  async #askNode(connection: Connection, asked: Asked): Promise<Answer> {
    const [stateText, nodes] = await Promise.all([
      connection.call('cluster', 'info'),
      connection.call('cluster', 'nodes'),
    ])
    const state = fieldsOf(textOf(stateText))
    this.#switchovers.count(manualFailoverCount(state))
    return answerOfNode(asked, state, textOf(nodes), this.#line.tlsOptions !== null)
  }

  async #askServer(connection: Connection, asked: Asked): Promise<Answer> {
    const info = asked.info.value
    const standing = `${info.get('role') ?? ''} ${info.get('master_failover_state') ?? ''}`
    if (info.has('master_failover_state') && standing !== this.#countedAs) {
      this.#switchovers.count(failoverCount(fieldsOf(textOf(await connection.call('info', 'commandstats')))))
      this.#countedAs = standing
    }
    // Sentinels subscribe to the channel. Quorate subscribes to it as a pattern, which NUMSUB does not count.
    const listeners =
      info.get('pubsub_channels') === '0' ? null : await this.#ifAllowed(connection, 'pubsub', 'numsub', HELLO_CHANNEL)
    const hasSentinels = Array.isArray(listeners) && Number(listeners[1]) > 0
    const heard = this.#listener.take()
    const firstHello = hasSentinels ? this.#listener.firstHello() : null
    const subscribed = hasSentinels ? await this.#ifAllowed(connection, 'psubscribe', HELLO_CHANNEL) : null
    this.#isListening = subscribed !== null && !(subscribed instanceof Refusal)
    return {
      ...answerOfServer(asked, { master: this.#master, hasSentinels, ...heard }),
      ...(this.#isListening && firstHello !== null && { moreToTell: firstHello }),
    }
  }

  async #askSentinel(connection: Connection, asked: Asked): Promise<Answer> {
    const primary = chosenPrimary(asked, recordsOf(await connection.call('sentinel', 'masters')), this.#master)
    const about = (what: string): Promise<unknown> => connection.call('sentinel', what, primary.get('name') ?? '')
    const [replicas, sentinels, noQuorum, id] = await Promise.all([
      about('replicas'),
      about('sentinels'),
      refusalOf(about('ckquorum')),
      this.#ifAllowed(connection, 'sentinel', 'myid'),
    ])
    if (noQuorum !== null && noQuorum.code !== 'NOQUORUM') throw noQuorum
    const run = typeof id === 'string' && ID.test(id) ? id : required(asked.info.value, 'run_id', ID)
    return answerOfSentinel(asked, {
      master: this.#master,
      run,
      primary,
      replicas: recordsOf(replicas),
      sentinels: recordsOf(sentinels),
      noQuorum: noQuorum && wordsOf(this.#line.access, noQuorum),
    })
  }

  /**
   * The reply, or the `Refusal`, as also of a server that is too old for the command. Null while the right is known to
   * be missing.
   */
  async #ifAllowed(connection: Connection, ...command: Parameters<Connection['call']>): Promise<unknown> {
    const right = rightFor(command)
    if (performance.now() - (this.#refusedAtMs.get(right) ?? -Infinity) >= REFUSED_RETRY_MS) {
      const reply = connection.call(...command)
      const refusal = await refusalOf(reply)
      if (refusal?.code !== 'NOPERM') return refusal ?? reply
      this.#refusedAtMs.set(right, performance.now())
    }
    this.#missing.add(right)
    return null
  }
}

export const { connect, examine } = driverOf(REDIS, (line) => new RedisSession(line))
export { openCanary } from './canary'
