/** Asks one server, whose INFO tells whether it is a sentinel, a node of a cluster, or neither. */
import type { Reading } from '../../../../core/observation'
import type { Access, Answer } from '../engine'
import type { Line } from '../line'
import type { KnownMember } from '../membership'
import { timed } from '../said'
import { driverOf, type Session } from '../session'
import { noRights, tooOld, trouble, TroubleError, wrongPassword, type Trouble } from '../trouble'
import { answerOfNode } from './cluster'
import { open, Refusal, type Connection } from './connection'
import { REDIS } from './description'
import { amountOf, fieldsOf, ID, pairsOf, recordsOf, required, textOf, type Fields } from './fields'
import { HELLO_CHANNEL, Listener } from './listener'
import { answerOfSentinel, answerOfServer, chosenPrimary } from './sentinel'
import { versionOf, type Asked } from './server'

const OLDEST_MAJOR = 5
const REFUSAL_CHARACTERS_MAX = 160
/** Each refusal fills the ACL log of the server, so a command that is not needed is tried again only after this time. */
const REFUSED_RETRY_MS = 30_000
const WITH_SUBCOMMANDS = ['cluster', 'sentinel', 'config', 'pubsub']
/** A server that takes no password says so, and lets everybody in. */
const NO_PASSWORD = /no password is set|without any password configured/

const modeOf = (info: Fields): string | undefined => info.get('redis_mode') ?? info.get('server_mode')

/** The arguments of AUTH, in the order in which they are tried. Servers without ACLs take only a password. That of the sentinels may be of the user, or of nobody. */
function loginsOf({ user, password, secondPassword }: NonNullable<Access['auth']>): string[][] {
  const named = user === REDIS.defaultUser ? [] : [user]
  const second = secondPassword === undefined ? [] : [...(named.length > 0 ? [[user, secondPassword]] : []), [secondPassword]]
  return [[...named, password], ...second]
}

/** As ACL SETUSER takes it. */
function rightFor([name = '', first = '']: readonly string[]): string {
  if (name === 'psubscribe') return `+psubscribe +punsubscribe &${first}`
  return WITH_SUBCOMMANDS.includes(name) ? `+${name}|${first}` : `+${name}`
}

class RedisSession implements Session {
  readonly #line: Line
  readonly #master: string | undefined
  readonly #listener: Listener
  /** By right: when a command was refused that Quorate can do without. */
  readonly #refusedAtMs = new Map<string, number>()
  #connection: Connection | null = null
  #isListening = false

  constructor(line: Line) {
    const master = line.access.options?.['master']
    this.#line = line
    this.#master = master === '' ? undefined : master
    this.#listener = new Listener(this.#master)
  }

  async read(known: readonly KnownMember[]): Promise<Answer> {
    try {
      const answer = await this.#ask(this.#connection ??= await this.#connect(), known)
      const rights = [...this.#refusedAtMs.keys()]
      const lacks: Reading[] = rights.length === 0 ? [] : [{ rule: 'redis.right-missing', about: null, detail: this.#grantOf(rights.join(' ')) }]
      return { ...answer, said: { ...answer.said, readings: [...(answer.said.readings ?? []), ...lacks] } }
    } catch (error) {
      throw error instanceof Refusal ? new TroubleError(this.#troubleOf(error)) : error
    }
  }

  close(): void {
    this.#listener.stopWaiting()
  }

  async #connect(): Promise<Connection> {
    const { endpoint, access: { auth } } = this.#line
    const connection = await open(this.#line, (message) => { this.#listener.hear(message) })
    if (auth === null) return connection
    for (const login of loginsOf(auth)) {
      const refusal = await refusalOf(connection.call('auth', ...login))
      if (refusal === null || (NO_PASSWORD.test(refusal.message) && auth.user === REDIS.defaultUser)) return connection
      if (/^(DENIED|ERR max number)/.test(refusal.message)) throw refusal
    }
    // Sentinels are often open while the data is not.
    if (modeOf(fieldsOf(await connection.call('info', 'server').then(textOf, () => ''))) === 'sentinel') return connection
    throw new TroubleError(wrongPassword(endpoint, auth))
  }

  async #ask(connection: Connection, known: readonly KnownMember[]): Promise<Answer> {
    const { endpoint, certificateEndsAtMs, tlsOptions } = this.#line
    // A connection that listens takes no questions, so it listens between the rounds.
    if (this.#isListening) await connection.call('punsubscribe', HELLO_CHANNEL)
    const timing = await timed(() => connection.call('info'))
    const info = fieldsOf(textOf(timing.value))
    if (Number.parseInt(versionOf(info)) < OLDEST_MAJOR) throw new TroubleError(tooOld(endpoint, REDIS, versionOf(info), `${OLDEST_MAJOR}.0`))
    const setting = info.get('role') === 'master' && info.has('min_slaves_good_slaves') ? await this.#ifAllowed(connection, 'config', 'get', 'min-replicas-to-write') : null
    const asked: Asked = { info: { ...timing, value: info }, endpoint, known, certificateEndsAtMs, replicasToWrite: amountOf(pairsOf(setting ?? []).get('min-replicas-to-write')) }
    if (modeOf(info) === 'sentinel') return this.#askSentinel(connection, asked)
    if (modeOf(info) !== 'cluster') return this.#askServer(connection, asked)
    const [state, nodes] = await Promise.all([connection.call('cluster', 'info'), connection.call('cluster', 'nodes')])
    return answerOfNode(asked, fieldsOf(textOf(state)), textOf(nodes), tlsOptions !== null)
  }

  async #askServer(connection: Connection, asked: Asked): Promise<Answer> {
    // Sentinels subscribe to the channel. Quorate subscribes to it as a pattern, which NUMSUB does not count.
    const listeners = asked.info.value.get('pubsub_channels') === '0' ? null : await this.#ifAllowed(connection, 'pubsub', 'numsub', HELLO_CHANNEL)
    const hasSentinels = Array.isArray(listeners) && Number(listeners[1]) > 0
    const heard = this.#listener.take()
    const firstHello = hasSentinels ? this.#listener.firstHello() : null
    this.#isListening = hasSentinels && (await this.#ifAllowed(connection, 'psubscribe', HELLO_CHANNEL)) !== null
    return { ...answerOfServer(asked, { master: this.#master, hasSentinels, ...heard }), ...(this.#isListening && firstHello !== null && { moreToTell: firstHello }) }
  }

  async #askSentinel(connection: Connection, asked: Asked): Promise<Answer> {
    const primary = chosenPrimary(asked, recordsOf(await connection.call('sentinel', 'masters')), this.#master)
    const about = (what: string): Promise<unknown> => connection.call('sentinel', what, primary.get('name') ?? '')
    const [replicas, sentinels, noQuorum, id] = await Promise.all([about('replicas'), about('sentinels'), refusalOf(about('ckquorum')), this.#ifAllowed(connection, 'sentinel', 'myid')])
    if (noQuorum !== null && !noQuorum.message.startsWith('NOQUORUM')) throw noQuorum
    const run = typeof id === 'string' && ID.test(id) ? id : required(asked.info.value, 'run_id', ID)
    return answerOfSentinel(asked, { master: this.#master, run, primary, replicas: recordsOf(replicas), sentinels: recordsOf(sentinels), noQuorum: noQuorum && this.#wordsOf(noQuorum) })
  }

  /** Null if the command is refused, as also by a server that is too old for it, or where it was renamed. */
  async #ifAllowed(connection: Connection, ...command: Parameters<Connection['call']>): Promise<unknown> {
    const right = rightFor(command)
    if (performance.now() - (this.#refusedAtMs.get(right) ?? -Infinity) < REFUSED_RETRY_MS) return null
    const reply = connection.call(...command)
    const refusal = await refusalOf(reply)
    if (refusal?.message.startsWith('NOPERM') === true) this.#refusedAtMs.set(right, performance.now())
    else this.#refusedAtMs.delete(right)
    return refusal === null ? reply : null
  }

  #grantOf(rights: string): string {
    return `ACL SETUSER ${this.#line.access.auth?.user ?? 'default'} ${rights}`
  }

  /** An error reply may repeat the arguments of a command. */
  #wordsOf({ message }: Refusal): string {
    const { password = '', secondPassword = '' } = this.#line.access.auth ?? {}
    return [password, secondPassword].filter(Boolean).reduce((text, secret) => text.replaceAll(secret, '…'), message).slice(0, REFUSAL_CHARACTERS_MAX).replace(/\.$/, '')
  }

  #troubleOf(refusal: Refusal): Trouble {
    const { endpoint, access } = this.#line
    const [code, right] = [refusal.message.split(' ', 1)[0], rightFor(refusal.command)]
    if (code === 'NOAUTH') return wrongPassword(endpoint, access.auth)
    if (code === 'NOPERM') return noRights(endpoint, `the right ${right}`, this.#grantOf(right))
    if (code === 'DENIED') return trouble('auth-failed', 'auth-failed', 'auth', `${endpoint} is in protected mode, and takes only local clients.`, 'Set a password there, or reach it through its own host.')
    return trouble('bad-answer', 'unknown', 'status', `${endpoint} refuses to tell its state: ${this.#wordsOf(refusal)}.`, 'Wait if it is loading or busy; else read its log.')
  }
}

/** Null if the command succeeds. */
const refusalOf = (reply: Promise<unknown>): Promise<Refusal | null> => reply.then(() => null, (error: unknown) => {
  if (error instanceof Refusal) return error
  throw error
})

export const { connect, examine } = driverOf(REDIS, (line) => new RedisSession(line))
