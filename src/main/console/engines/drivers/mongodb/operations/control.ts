/**
 * The connections of an operation to one member. Reads use the monitoring login, and commands the login for changes.
 */
import type { Document } from 'bson'
import * as v from 'valibot'
import { errorText, mapText, remedy, t, TextError, truncate } from '#core/base'
import { OperationError } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { DriverError } from '#console/engines/connection/errors'
import { MemberConnection } from '#console/engines/connection/member-connection'
import type { ControlConfig } from '#console/engines/engine'
import { Client, CommandError } from '../client'
import { logIn } from '../login'
import { helloSchema, statusSchema, type Status } from '../responses'

const RESPONSE_TIMEOUT_MS = 4_000

const privilegesSchema = v.object({
  authInfo: v.object({
    authenticatedUsers: v.array(v.unknown()),
    authenticatedUserPrivileges: v.array(
      v.object({
        resource: v.object({ cluster: v.optional(v.boolean()), anyResource: v.optional(v.boolean()) }),
        actions: v.array(v.string()),
      }),
    ),
  }),
})

export const SET_LOGIN = t`Set the login for changes ${remedy.with('cluster operator')}`

type Purpose = 'monitoringAuth' | 'auth'

export class MongoControl {
  readonly #endpoint: string
  readonly #access: ControlConfig
  readonly #open = new Map<Purpose, { readonly client: Client; readonly login: Promise<void> }>()
  #isClosed = false

  constructor(endpoint: string, access: ControlConfig) {
    this.#endpoint = endpoint
    this.#access = access
  }

  async status(): Promise<Status> {
    return v.parse(statusSchema, await this.#run('monitoringAuth', { replSetGetStatus: 1 }))
  }

  read(command: Document): Promise<Document> {
    return this.#run('monitoringAuth', command)
  }

  /** A new primary accepts writes only after it has applied what it fetched. */
  async isWritable(): Promise<boolean> {
    return v.parse(helloSchema, await this.#run('monitoringAuth', { hello: 1 })).isWritablePrimary
  }

  /** Without a login, the member is taken to have no access control. */
  async mayPerform(action: string): Promise<boolean> {
    const { authInfo } = v.parse(privilegesSchema, await this.send({ connectionStatus: 1, showPrivileges: true }))
    return (
      authInfo.authenticatedUsers.length === 0 ||
      authInfo.authenticatedUserPrivileges.some(
        ({ resource, actions }) =>
          (resource.cluster ?? resource.anyResource) === true &&
          (actions.includes(action) || actions.includes('anyAction')),
      )
    )
  }

  /** Throws an OperationError if the login fails or the member rejects the command. `waitsMs` is what it may take. */
  async send(command: Document, waitsMs = 0): Promise<Document> {
    try {
      return await this.#run('auth', command, waitsMs)
    } catch (error) {
      const isLogin = error instanceof DriverError && error.connectionError.step === 'auth'
      if (!isLogin && !(error instanceof CommandError)) throw error
      const name = Object.keys(command)[0] ?? ''
      const reason = mapText(errorText(error), (each) => truncate(each, 300).replace(/[.。]$/, ''))
      const message = t`${this.#endpoint} rejected ${name}: ${reason}.`
      throw new OperationError({ message, ...(isLogin && { advice: SET_LOGIN }) }, { hadNoEffect: true, cause: error })
    }
  }

  close(): void {
    this.#isClosed = true
    for (const { client } of this.#open.values()) client.connection.close()
  }

  async #run(purpose: Purpose, command: Document, waitsMs = 0): Promise<Document> {
    const session = this.#open.get(purpose) ?? this.#connect(purpose)
    const { client, login } = session
    client.connection.resetByteCount()
    try {
      const sent = login.then(() => client.command(command))
      const reply = await withTimeoutOr(sent, RESPONSE_TIMEOUT_MS + waitsMs, null)
      if (reply === null) throw new TextError(t`The request timed out.`)
      return reply
    } catch (error) {
      client.connection.close()
      if (this.#open.get(purpose) === session) this.#open.delete(purpose)
      throw error
    }
  }

  #connect(purpose: Purpose) {
    if (this.#isClosed) throw new TextError(t`the connection is closed`)
    const client = new Client(new MemberConnection(this.#endpoint, { ...this.#access, auth: this.#access[purpose] }))
    const session = { client, login: logIn(client) }
    this.#open.set(purpose, session)
    return session
  }
}
