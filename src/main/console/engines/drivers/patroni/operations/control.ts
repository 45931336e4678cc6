/** The connection of an operation to one member's REST API. Only changes carry the operator login. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { parseBoundedJson } from '#console/engines/polling/bounded-json'
import type { Explanation } from '#contract/plans'
import { bySurface, errorText, listedNames, remedy, t, TextError, truncate } from '#core/base'
import { namesOf } from '#console/operations/members'
import { OperationError, type Condition, type Context } from '#console/operations/verb'
import type { HttpClient } from '#console/engines/connection/http-client'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { splitEndpoint } from '#console/engines/connection/transport'
import type { ControlConfig } from '#console/engines/engine'
import { readCasualties, type Casualties } from '../../postgres/operations/casualties'
import type { PostgresControl } from '../../postgres/operations/control'
import { databaseAccess } from '../database'
import { DcsReader, type Sighting } from '../dcs-reader'
import { parseMemberStatus } from '../responses'
import type { Cluster, History, MemberStatus, Settings } from '../responses'
import { UNCHECKED } from './casualties'

const READ_TIMEOUT_MS = 4_000
/** Patroni answers a restart only once it is over. The step's own timeout ends the wait earlier. */
const CHANGE_TIMEOUT_MS = 3_600_000
const ANSWER_CHARACTERS_MAX = 200

export interface Member {
  readonly id: string
  readonly name: string
}

export interface Change {
  readonly method: 'POST' | 'PATCH'
  readonly path: string
  readonly body: Readonly<Record<string, string | number | boolean | object | null>>
}

export interface Answer {
  readonly status: number
  /** One bounded line. Empty if the request succeeded: `/config` answers with its passwords. */
  readonly reason: string
}

/** Which login sends commands to PostgreSQL. Reads always use the database login. */
export type DatabaseLogin = 'dbAuth' | 'auth'

export interface PatroniControl {
  status(): Promise<MemberStatus>
  /** Makes the member read the DCS, if that is safe. */
  cluster(): Promise<Cluster>
  settings(): Promise<Settings>
  config(): Promise<string>
  history(): Promise<History>
  /** Reads the member's PostgreSQL at `address`. Never throws. */
  casualties(address: string | undefined): Promise<Casualties>
  /** Runs `work` on a connection of its own to the member's PostgreSQL. */
  inDatabase<Value>(
    address: string | undefined,
    work: (control: PostgresControl) => Promise<Value>,
    login?: DatabaseLogin,
  ): Promise<Value>
  send(change: Change): Promise<Answer>
  close(): void
}
export type PatroniContext = Context<PatroniControl>

export function openControl(endpoint: string, access: ControlConfig): PatroniControl {
  const connection = new MemberConnection(endpoint, access)
  const clients = { reads: connection.httpClient(), changes: connection.httpClient({ auth: access.auth }) }
  let isClosed = false
  const get: HttpClient['get'] = (path, timeoutMs) =>
    clients.reads.get(path, timeoutMs).catch((cause: NodeJS.ErrnoException) => {
      const why = cause.code === 'ABORT_ERR' ? 'timeout' : errorText(cause)
      throw new TextError(t`${endpoint} is not responding to GET ${path} (${why})`, { cause })
    })
  const look = async (): Promise<Sighting> => {
    const { status, text: body, dateMs } = await get('/patroni', READ_TIMEOUT_MS)
    if (status !== 200) throw new TextError(t`${endpoint} responded to GET /patroni with status ${status}`)
    return { own: parseMemberStatus(body), dateMs, atMs: performance.now() }
  }
  const dcs = new DcsReader(endpoint, { get })
  const databases = new Set<PostgresControl>()
  const inDatabase: PatroniControl['inDatabase'] = async (address, work, login = 'dbAuth') => {
    const { dbAuth, tunnels, mayChange = false } = access
    if (dbAuth === undefined)
      throw new TextError(t`This needs a database login: add one to the cluster’s connection settings.`)
    if (address === undefined) throw new TextError(t`The member does not report its database address.`)
    const [postgres, own] = await Promise.all([
      import('../../postgres/operations/control'),
      databaseAccess(access, access[login] ?? dbAuth),
    ])
    if (isClosed) throw new TextError(t`the connection is closed`)
    const tunnel = tunnels?.open(splitEndpoint(address)) ?? null
    const control = new postgres.PostgresControl(address, {
      ...own,
      tunnel,
      mayChange,
      readsInBulk: true,
      monitoringAuth: dbAuth,
      replication: null,
    })
    databases.add(control)
    try {
      return await work(control)
    } finally {
      databases.delete(control)
      control.close()
      tunnel?.close()
    }
  }
  return {
    inDatabase,
    status: async () => (await look()).own,
    cluster: async () => dcs.readCluster(await look()),
    settings: async () => dcs.readSettings(await look()),
    config: async () => dcs.readConfig(await look()),
    history: async () => dcs.readHistory(await look()),
    casualties: (address) => inDatabase(address, readCasualties).catch(() => UNCHECKED),
    async send({ method, path, body }) {
      const request = { method, body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }
      const sendWith = (client: HttpClient) => client.get(path, CHANGE_TIMEOUT_MS, request)
      const first = await sendWith(clients.changes)
      // The login for changes may be a database role, and the cluster's own login that of restapi.authentication.
      const { monitoringAuth: auth } = access
      const triesOwn = first.status === 401 && auth && !isDeepStrictEqual(auth, access.auth)
      const { status, text: answer } = triesOwn ? await sendWith(connection.httpClient({ auth })) : first
      const isPlain = status >= 300 && !answer.trimStart().startsWith('<')
      return { status, reason: isPlain ? truncate(answer, ANSWER_CHARACTERS_MAX).replace(/\s+/g, ' ').trim() : '' }
    },
    close() {
      isClosed = true
      connection.close()
      for (const control of databases) control.close()
    },
  }
}

export const formatChange = ({ method, path, body }: Change): string => `${method} ${path} ${JSON.stringify(body)}`

export const readLog = ({ name }: Member) => t`Read the Patroni log on ${name}, and make a new plan.`

function whyDenied({ name }: Member, { status, reason }: Answer): Explanation | null {
  if (status === 401)
    return {
      message: t`${name} accepts changes only with the login set in restapi.authentication (${reason || status}).`,
      advice: bySurface(
        t`Enter that login in the Settings tab, or with: quorate cluster operator CLUSTER --user USER --password-file FILE`,
        t`Enter that login ${remedy.with('cluster operator')}`,
      ),
    }
  if (status !== 403 && status !== 405) return null
  return {
    message: t`${name} does not accept changes from this machine (${reason || status}).`,
    advice: t`Add this machine to restapi.allowlist. If restapi.verify_client is set, attach with a client certificate. If there is a proxy, it must forward POST and PATCH requests.`,
  }
}

/** Returns the error for a change that Patroni has declined, or that has failed. */
export function rejection(member: Member, answer: Answer, hadNoEffect = true): OperationError {
  const quoted = `${answer.status} ${answer.reason}`.trim()
  const explanation = whyDenied(member, answer) ?? {
    message: t`Patroni on ${member.name} responded: ${quoted}.`,
    advice: readLog(member),
  }
  return new OperationError(explanation, { hadNoEffect })
}

/** Runs reads that involve a member. If one fails, the error names that member and says what to do. */
export async function ask<Value>({ name }: Member, read: () => Promise<Value>): Promise<Value> {
  try {
    return await read()
  } catch (error) {
    if (error instanceof OperationError || !(error instanceof Error)) throw error
    throw new OperationError({
      message: t`${name} cannot be checked: ${errorText(error)}.`,
      advice: t`Check Patroni on ${name}, and its connection to the store.`,
    })
  }
}

/** Patroni checks access only for changes, so the first one finds out. Its rejection changes nothing. */
export const mayChange = (members: readonly Member[]): Condition<PatroniControl> => ({
  code: 'privileges',
  text: t`The REST API on ${listedNames(namesOf(members))} is responding; whether it accepts changes is unknown until the first request`,
  async check(context) {
    await Promise.all(members.map((member) => ask(member, () => context.control(member.id).status())))
    return null
  },
})

const configSchema = v.looseObject({
  postgresql: v.nullish(v.object({ parameters: v.nullish(v.record(v.string(), v.unknown())) })),
})

export type Config = v.InferOutput<typeof configSchema>

/** The dynamic configuration, which may hold passwords. */
export const configOf = async (control: PatroniControl): Promise<Config> =>
  v.parse(configSchema, parseBoundedJson(await control.config()))

/** PostgreSQL's settings in the dynamic configuration. */
export const parametersOf = async (control: PatroniControl): Promise<Readonly<Record<string, unknown>>> =>
  (await configOf(control)).postgresql?.parameters ?? {}
