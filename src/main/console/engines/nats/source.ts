/**
 * Where a server tells its VARZ and JSZ: at the client port to a user of the system account, or at the monitoring port
 * to anybody.
 */
import * as v from 'valibot'
import { orAfter } from '../../time/or-after'
import { jsonOf } from '../json'
import { ABANDON_AFTER_MS } from '../limits'
import type { Line } from '../line'
import { plainToTls, trouble, TroubleError, wrongEngine, type Trouble } from '../trouble'
import { GROUPS_MAX, infoSchema, type Info } from './answers'
import { NATS } from './description'
import { Wire } from './wire'

export interface Source {
  /** Null: the client port is asked. */
  readonly monitoringPort: number | null
  /** Infinity without TLS. */
  readonly certificateEndsAtMs: number
  /** Only the client port tells. */
  readonly isLameDuck?: boolean
  ask(page: keyof typeof PAGES): Promise<unknown>
}

const PAGES = {
  VARZ: { path: '/varz', body: '' },
  JSZ: {
    path: `/jsz?consumers=true&config=true&limit=${GROUPS_MAX}`,
    body: JSON.stringify({ accounts: true, streams: true, consumer: true, config: true, limit: GROUPS_MAX }),
  },
} as const
const PAGE_BYTES_MAX = 64 * 1024 * 1024
/** A port that says nothing for this long may be a monitoring port, and is asked as one too. */
const FIRST_WORD_MS = 200
/** How long a question may take whose only answer may be silence. */
const DOUBT_MS = 2_000
/** Monitoring ports as NATS' own documents choose them: 8222 for 4222, 8223 for 4223. */
const [USUAL_PORT, USUAL_DISTANCE, PORT_MAX] = [8222, 4_000, 65_535]

const replySchema = v.object({
  data: v.optional(v.unknown()),
  error: v.optional(v.object({ description: v.string() })),
})

function monitoringAt(line: Line, port: number): Source {
  const readers = { VARZ: line.pages({ port }), JSZ: line.pages({ port, bytesMax: PAGE_BYTES_MAX }) }
  const source = {
    monitoringPort: port,
    certificateEndsAtMs: Infinity,
    async ask(page: keyof typeof PAGES) {
      const { status, text, certificateEndsAtMs } = await readers[page].get(PAGES[page].path, 4 * ABANDON_AFTER_MS)
      if (status === 400 && text.includes('HTTP request to an HTTPS server'))
        throw new TroubleError(plainToTls(line.endpoint, NATS))
      if (status !== 200)
        throw new TroubleError(
          wrongEngine(line.endpoint, NATS, `an HTTP server (status ${status} for /${page.toLowerCase()})`),
        )
      source.certificateEndsAtMs = certificateEndsAtMs
      return jsonOf(text)
    },
  }
  return source
}

function lacksSystemAccount({ endpoint, host, access }: Line, { auth_required: needsUser }: Info): Trouble {
  const hint =
    `Give a user of the system account, or the monitoring port: nats://${host.includes(':') ? `[${host}]` : host}:${USUAL_PORT}. ` +
    `In the server's configuration, add the user with accounts { $SYS { users: [{ user: quorate, password: … }] } }, or open the port with http_port: ${USUAL_PORT}.`
  if (access.auth !== null)
    return trouble('no-rights', 'auth-failed', 'auth', `The user may not ask the system account at ${endpoint}.`, hint)
  return trouble(
    needsUser === true ? 'auth-failed' : 'no-rights',
    'auth-failed',
    'auth',
    `${endpoint} tells its state only to a user of the system account.`,
    hint,
  )
}

/** No password goes to a guessed port, and it counts only if the very same server answers there. */
async function guessMonitoring(line: Line, info: Info): Promise<Source> {
  const ports = [...new Set([line.port + USUAL_DISTANCE, USUAL_PORT])].filter((port) => port <= PORT_MAX)
  const found = await orAfter(
    Promise.any(
      ports.map(async (port) => {
        const source = monitoringAt(line, port)
        if (v.parse(infoSchema, await source.ask('VARZ')).server_id !== info.server_id)
          throw new Error('another server answers')
        return source
      }),
    ).catch(() => null),
    DOUBT_MS,
    null,
  )
  if (found === null) throw new TroubleError(lacksSystemAccount(line, info))
  return found
}

/** Null if the user may not ask. */
async function systemAccountAt(line: Line, wire: Wire, info: Info): Promise<Source | null> {
  await wire.secure(info)
  // A server with client certificates may take its user from them.
  if (info.auth_required === true && line.access.auth === null && !line.access.tls?.certificate) return null
  await wire.logIn()
  const request = (page: keyof typeof PAGES) =>
    wire.request(`$SYS.REQ.SERVER.${info.server_id}.${page}`, PAGES[page].body)
  // In another account, a subscriber of all subjects takes the request and never answers. A server that hangs does not
  // answer the ping either.
  const first = request('VARZ')
  if (
    (await orAfter(first, DOUBT_MS, undefined).then(async (text) =>
      text === undefined ? wire.ping().then(() => orAfter(first, DOUBT_MS / 2, null)) : text,
    )) === null
  )
    return null
  line.answerBytesMax = PAGE_BYTES_MAX
  return {
    monitoringPort: null,
    certificateEndsAtMs: line.certificateEndsAtMs,
    get isLameDuck() {
      return wire.isLameDuck
    },
    async ask(page) {
      const text = await request(page)
      if (text === null) throw new TroubleError(lacksSystemAccount(line, info))
      const { data, error } = v.parse(replySchema, jsonOf(text))
      if (error !== undefined) throw new Error(error.description)
      return data
    },
  }
}

export async function sourceAt(line: Line): Promise<Source> {
  const wire = new Wire(line)
  const orMonitoring = async (): Promise<Info | Source> => {
    const source = monitoringAt(line, line.port)
    // A client port that was only slow has spoken by the time it has refused the question.
    return source.ask('VARZ').then(
      () => source,
      async (error: unknown) => (await orAfter(wire.info, FIRST_WORD_MS, null)) ?? Promise.reject(error as Error),
    )
  }
  const first = (await orAfter(wire.info, FIRST_WORD_MS, null)) ?? (await Promise.race([wire.info, orMonitoring()]))
  const source = 'ask' in first ? first : await systemAccountAt(line, wire, first)
  if (source?.monitoringPort !== null) wire.close()
  return source ?? guessMonitoring(line, await wire.info)
}
