/**
 * The connections of an operation to one server. Reads use the monitoring login, and requests the login for changes,
 * which may belong to another account.
 */
import * as v from 'valibot'
import { errorText, joinHostPort, remedy, t, TextError } from '#core/base'
import { OperationError } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { MemberConnection } from '#console/engines/connection/member-connection'
import type { ControlConfig } from '#console/engines/engine'
import { parseBoundedJson, parseWithSchema } from '#console/engines/polling/bounded-json'
import { jszQuery, openMonitoringSource, type MonitoringSource } from '../monitoring-source'
import { ProtocolClient } from '../protocol-client'
import { reportedGroups, type ReportedGroup } from '../raft-groups'
import { jszSchema, varzSchema, type Varz } from '../responses'
import type { GroupName } from './group-name'

const RESPONSE_TIMEOUT_MS = 2_000

async function inTime<Value>(work: Promise<Value>): Promise<Value> {
  const response = await withTimeoutOr(
    work.then((value) => ({ value })),
    RESPONSE_TIMEOUT_MS,
    null,
  )
  if (response === null) throw new TextError(t`The request timed out.`)
  return response.value
}

/** `isTlsFirst` is unknown at the monitoring port. A client port that sends no INFO then waits for the handshake. */
async function openClient(connection: MemberConnection, isTlsFirst: boolean | undefined): Promise<ProtocolClient> {
  const client = new ProtocolClient(connection, isTlsFirst)
  if (isTlsFirst !== undefined || connection.tlsOptions === null) return client
  if ((await withTimeoutOr(client.info, RESPONSE_TIMEOUT_MS / 2, null)) !== null) return client
  client.close()
  return new ProtocolClient(connection, true)
}

const replySchema = v.object({
  error: v.optional(v.object({ err_code: v.optional(v.unknown()), description: v.string() })),
  data: v.optional(v.unknown()),
})
export type Reply = v.InferOutput<typeof replySchema>

interface Reader {
  readonly connection: MemberConnection
  readonly source: Promise<MonitoringSource>
}

export class NatsControl {
  /** The user for changes; null without a login. */
  readonly user: string | null
  readonly #root: MemberConnection
  readonly #access: ControlConfig
  #reader: Reader | null = null
  #isClosed = false

  constructor(endpoint: string, access: ControlConfig) {
    this.user = access.auth?.user ?? null
    this.#root = new MemberConnection(endpoint, access)
    this.#access = access
  }

  /** Returns the group as the server `self` sees it now; undefined if it has no such group. */
  async group(self: string, { id, account }: GroupName): Promise<ReportedGroup | undefined> {
    const jsz = parseWithSchema(jszSchema, await this.#read('JSZ', jszQuery(account)))
    return reportedGroups(jsz, self).find(({ groupId }) => groupId === id)
  }

  async varz(): Promise<Varz> {
    return parseWithSchema(varzSchema, await this.#read('VARZ'))
  }

  /**
   * Sends one request on a new connection. Returns null if the user may not publish it, or nobody serves it in the
   * user's account. Throws an OperationError if the login fails.
   */
  async request(subject: string, body: string): Promise<Reply | null> {
    // The cluster may be attached at its monitoring ports.
    const { port } = await this.varz()
    const isMonitoringPort = (await this.#reader?.source)?.monitoringPort === this.#root.port
    const connection = this.#root.openSibling(
      isMonitoringPort ? joinHostPort(this.#root.host, port) : this.#root.endpoint,
    )
    try {
      const client = await this.#logIn(connection)
      const reply = await inTime(client.request(subject, body))
      return reply === null ? null : v.parse(replySchema, parseBoundedJson(reply))
    } finally {
      connection.close()
    }
  }

  close(): void {
    this.#isClosed = true
    this.#reader?.connection.close()
    this.#root.close()
  }

  async #logIn(connection: MemberConnection): Promise<ProtocolClient> {
    try {
      const client = await openClient(connection, (await this.#reader?.source)?.isTlsFirst)
      await inTime(client.info.then((info) => client.upgradeToTls(info)).then(() => client.logIn()))
      return client
    } catch (error) {
      const message = t`The login for changes failed. ${errorText(error)}`
      const advice = t`Check that the client port can be reached, and set the login ${remedy.with('cluster operator')}`
      throw new OperationError({ message, advice }, { hadNoEffect: true, cause: error })
    }
  }

  /** After a failure, the next read connects again. */
  async #read(...query: Parameters<MonitoringSource['request']>): Promise<unknown> {
    const reader = (this.#reader ??= this.#openReader())
    reader.connection.resetByteCount()
    try {
      return await inTime(reader.source.then((source) => source.request(...query)))
    } catch (error) {
      reader.connection.close()
      if (this.#reader === reader) this.#reader = null
      throw error
    }
  }

  #openReader(): Reader {
    if (this.#isClosed) throw new TextError(t`the connection is closed`)
    const connection = new MemberConnection(this.#root.endpoint, { ...this.#access, auth: this.#access.monitoringAuth })
    return { connection, source: openMonitoringSource(connection) }
  }
}
