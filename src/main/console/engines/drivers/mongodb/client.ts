/** Sends commands as OP_MSG on one socket of a member's connection. */
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { deserialize, serialize, type Document } from 'bson'
import { isValiError } from 'valibot'
import { t, TextError } from '#core/base'
import { intercept } from '#console/platform/seam'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { DriverError, responseTooLargeError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { negotiate, type Attempt } from '../../connection/negotiation'
import { ANY_USER, hasNoTlsMode } from '../../connection/tls-mode'
import { assertMaySend } from '../../connection/read-only'

const OP_MSG = 2013
/** The offsets in a message: its length is at 0, and its only section is one document. */
const AT = { requestId: 4, responseTo: 8, opCode: 12, document: 21 } as const

const READS = [
  'hello',
  'buildInfo',
  'saslStart',
  'saslContinue',
  'authenticate',
  'connectionStatus',
  'getLog',
  'serverStatus',
  'replSetGetStatus',
  'replSetGetConfig',
  'getParameter',
  'getCmdLineOpts',
  'collStats',
  'usersInfo',
  'rolesInfo',
  'listDatabases',
  'listCollections',
  'listIndexes',
]
const READING_STAGES = ['$currentOp', '$match', '$sort', '$limit', '$project', '$group']

const isRead = (name: string, { pipeline }: Document): boolean =>
  name === 'aggregate' && Array.isArray(pipeline)
    ? pipeline.flatMap((stage: Document) => Object.keys(stage)).every((stage) => READING_STAGES.includes(stage))
    : READS.includes(name)

export const CLOSED = t`the connection closed before the response was complete`
export const CODES = { unauthorized: 13, maxTimeExpired: 50, commandNotFound: 59 } as const

/** The server has rejected a command. */
export class CommandError extends TextError {
  readonly serverCode: number

  constructor({ code, errmsg }: Document) {
    super(errmsg === undefined ? t`the command failed` : String(errmsg).replace(/\p{Cc}/gu, ' '))
    this.serverCode = Number(code)
  }
}

export const hasCode = (error: unknown, code: number): boolean =>
  error instanceof CommandError && error.serverCode === code

/** Any other error has broken the connection. */
export const isFatal = (error: unknown): boolean => !(error instanceof CommandError) && !isValiError(error)

export function encodeMessage(document: Document, requestId: number, responseTo = 0): Buffer {
  const message = Buffer.concat([Buffer.alloc(AT.document), serialize(document, { ignoreUndefined: true })])
  message.writeInt32LE(message.length)
  message.writeInt32LE(requestId, AT.requestId)
  message.writeInt32LE(responseTo, AT.responseTo)
  message.writeInt32LE(OP_MSG, AT.opCode)
  return message
}

/** A checksum may follow the document. */
export const decodeMessage = (message: Buffer): Document =>
  deserialize(message.subarray(AT.document), { allowObjectSmallerThanBufferSize: true, bsonRegExp: true })

export class Client {
  readonly connection: MemberConnection
  readonly #wire: Pick<Wire, 'send'>

  constructor(connection: MemberConnection) {
    this.connection = connection
    this.#wire = intercept('mongodb', connection, () => openWire(connection))
  }

  /** Throws a `CommandError` if the server rejects the command. */
  async command(command: Document, database = String(command['$db'] ?? 'admin')): Promise<Document> {
    const [name = ''] = Object.keys(command)
    assertMaySend(this.connection.access, isRead(name, command), name)
    const reply = await this.#wire.send({ ...command, $db: database })
    if (reply['ok'] !== 1) throw new CommandError(reply)
    return reply
  }
}

/** Not `hello`: only the first of those may name the client. */
const PING = { ping: 1, $db: 'admin' }
/** A proxy, or another product, may take the handshake for the start of a long message. */
const FIRST_HANDSHAKE_MS = 2_000

async function greeted(wire: Wire): Promise<Wire> {
  await wire.send(PING)
  return wire
}

/** Nothing announces TLS, and a server without it just closes the connection. So does a proxy before a dead one. */
async function connect(connection: MemberConnection, attempt: Attempt): Promise<Wire> {
  const inPlaintext = (): Promise<Wire> => greeted(new Wire(connection, connection.openPlainSocket()))
  if (!attempt.asksForTls) return inPlaintext()
  const plain = connection.openPlainSocket()
  await Promise.race([once(plain, 'connect'), once(plain, 'close')])
  if (plain.destroyed) throw new TextError(CLOSED)
  const socket = connection.upgradeToTls(plain)
  const secured = attempt.secure(socket).then(
    () => true,
    (error: NodeJS.ErrnoException) => (error.code === 'ECONNRESET' ? false : Promise.reject(error)),
  )
  const isKnown = connection.access.trust?.trustedAt(connection.endpoint) !== undefined
  if (await (isKnown ? secured : withTimeoutOr(secured, FIRST_HANDSHAKE_MS, false)))
    return greeted(new Wire(connection, socket))
  socket.destroy()
  const wire = await inPlaintext()
  attempt.onDeclined({ isCostly: true })
  return wire
}

function openWire(connection: MemberConnection): Pick<Wire, 'send'> {
  if (!hasNoTlsMode(connection.access)) return new Wire(connection, connection.openSocket())
  let wire: Promise<Wire> | undefined
  // A server that wants a client certificate closes the connection after the handshake, whoever the user is.
  const open = (): Promise<Wire> =>
    negotiate(connection, (attempt) => connect(connection, attempt), { login: ANY_USER, rejectsTls: () => true })
  return { send: async (command) => (await (wire ??= open())).send(command) }
}

class Wire {
  readonly #connection: MemberConnection
  readonly #socket: Socket
  readonly #waiting = new Map<number, { resolve(reply: Document): void; reject(error: Error): void }>()
  #received: Buffer = Buffer.alloc(0)
  #requestId = 0
  #failure: Error | null = null

  constructor(connection: MemberConnection, socket: Socket) {
    this.#connection = connection
    this.#socket = socket
      .on('data', (part: Buffer) => {
        try {
          this.#receive(part)
        } catch (error) {
          this.#fail(error as Error)
        }
      })
      .on('error', (error) => this.#fail(error))
      .on('close', () => this.#fail(new TextError(CLOSED)))
  }

  async send(command: Document): Promise<Document> {
    if (this.#failure !== null) throw this.#failure
    const id = (this.#requestId = (this.#requestId + 1) % 2 ** 31)
    this.#socket.write(encodeMessage(command, id))
    return new Promise<Document>((resolve, reject) => this.#waiting.set(id, { resolve, reject }))
  }

  close(): void {
    this.#socket.destroy()
  }

  #receive(part: Buffer): void {
    const { endpoint, responseBytesMax } = this.#connection
    this.#received = Buffer.concat([this.#received, part])
    while (this.#received.length >= AT.document) {
      const [length, id] = [this.#received.readInt32LE(), this.#received.readInt32LE(AT.responseTo)]
      const request = this.#waiting.get(id)
      if (request === undefined || length <= AT.document || this.#received.readInt32LE(AT.opCode) !== OP_MSG)
        throw new TextError(t`it is not a reply in the MongoDB wire protocol`)
      if (length > responseBytesMax) throw new DriverError(responseTooLargeError(endpoint, responseBytesMax))
      if (this.#received.length < length) return
      request.resolve(decodeMessage(this.#received.subarray(0, length)))
      this.#waiting.delete(id)
      this.#received = this.#received.subarray(length)
    }
  }

  #fail(error: Error): void {
    this.#failure ??= error
    for (const request of this.#waiting.values()) request.reject(this.#failure)
    this.#waiting.clear()
    this.#socket.destroy()
  }
}
