/**
 * Finds out which engine answers at a port. No secret is sent, and connections are few: servers block hosts that break
 * off many handshakes, and some log a line of HTTP as an attack. So the likeliest engine is asked first, and HTTP is
 * spoken last.
 */
import { TLSSocket } from 'node:tls'
import type { Expected } from './engine'
import { Line } from './line'
import type { TlsMaterial } from './pem'
import type { Tunnel } from './ports'
import { greetingOf, mysqlIn, questionOf, splitEndpoint, unsupported } from './transport'
import { fromSocket, fromTunnel, timedOut, type Trouble } from './trouble'

/** How long a server may take to speak by itself. One that is slower is still heard in the next round. */
const LISTEN_MS = 500
const ANSWER_TIMEOUT_MS = 2_000
const ANSWER_BYTES_MAX = 16 * 1024
const UNVERIFIED: TlsMaterial = { ca: null, certificate: null, key: null, serverName: null, verify: 'none' }

export interface Answering {
  /** Null if the port answers as none of the engines. */
  readonly engine: Expected | null
  readonly isSecure: boolean
  /** Why nobody was asked, or that the server is known and not supported; else null. */
  readonly trouble: Trouble | null
}

/** What one connection brought. */
interface Heard {
  engine: Expected | null
  /** The name and version, if MySQL has greeted. */
  mysql: string | null
  kind: ReturnType<typeof greetingOf>['kind']
  isConnected: boolean
  speaksTls: boolean
  error: Error | null
}

const speaksFirst = ({ greeting }: Expected): boolean => 'send' in greeting && greeting.send === ''
const speaksHttp = ({ greeting }: Expected): boolean => 'path' in greeting

/**
 * Greets as `asked` expects it, or only listens. A decisive answer closes the line, and so ends the other questions of
 * its round.
 */
function hear(line: Line, asked: Expected | null, engines: readonly Expected[]): Promise<Heard> {
  const heard: Heard = { engine: null, mysql: null, kind: 'silent', isConnected: false, speaksTls: false, error: null }
  const candidates = engines.filter((each) => asked === null || each === asked || speaksFirst(each))
  const plain = line.plain().once('connect', () => {
    heard.isConnected = true
  })
  const socket =
    line.tlsOptions === null
      ? plain
      : line.secure(plain).once('secureConnect', () => {
          heard.speaksTls = true
        })
  const timer = setTimeout(() => socket.destroy(), asked === null ? LISTEN_MS : ANSWER_TIMEOUT_MS)
  let bytes = Buffer.alloc(0)
  socket.on('data', (part: Buffer) => {
    bytes = Buffer.concat([bytes, part])
    heard.engine = candidates.find((each) => greetingOf(bytes, each).kind === 'expected') ?? null
    heard.mysql = mysqlIn(bytes)
    heard.kind = asked === null ? 'other' : greetingOf(bytes, asked).kind
    if (
      heard.engine !== null ||
      heard.mysql !== null ||
      heard.kind === 'expects-tls' ||
      (heard.kind === 'http' && asked !== null && !speaksHttp(asked))
    )
      line.close()
    else if (bytes.length > ANSWER_BYTES_MAX) socket.destroy()
  })
  socket.on('error', (error: NodeJS.ErrnoException) => {
    heard.error = error
    heard.speaksTls ||= socket instanceof TLSSocket && /alert/i.test(`${error.code ?? ''} ${error.message}`)
  })
  if (asked !== null) socket.write(questionOf(asked, line.host), 'latin1')
  return new Promise((resolve) =>
    socket.once('close', () => {
      clearTimeout(timer)
      resolve(heard)
    }),
  )
}

async function askInRounds(
  endpoint: string,
  tls: TlsMaterial | null,
  tunnel: Tunnel | null,
  engines: readonly Expected[],
): Promise<readonly Heard[]> {
  const likely = engines.filter(
    ({ defaultPort }) => engines.length === 1 || defaultPort === splitEndpoint(endpoint).port,
  )
  const others = engines.filter((each) => !likely.includes(each) && !speaksFirst(each))
  const inBytes = others.filter((each) => !speaksHttp(each))
  const all: Heard[] = []
  for (const round of [likely.length > 0 ? likely : [null], inBytes, others.filter(speaksHttp)]) {
    if (round === inBytes && all.some(({ kind }) => kind === 'http')) continue
    const line = new Line(endpoint, { tls, tunnel, auth: null })
    all.push(...(await Promise.all(round.map((asked) => hear(line, asked, engines)))))
    line.close()
    const isInVain =
      tls === null
        ? all.every(({ isConnected, error }) => !isConnected && error !== null) || tunnel?.failure
        : all.every(({ speaksTls, error }) => !speaksTls && (error !== null || round[0] !== null))
    if (isInVain || all.some(({ engine, mysql, kind }) => engine !== null || mysql !== null || kind === 'expects-tls'))
      break
  }
  return all
}

/**
 * Never throws. `tls` says that TLS is likelier, and brings the client certificate. The server's certificate is not
 * verified, as nothing secret is sent.
 */
export async function recognise(
  endpoint: string,
  { tls, tunnel }: { readonly tls: TlsMaterial | null; readonly tunnel: Tunnel | null },
  engines: readonly Expected[],
): Promise<Answering> {
  const secure: TlsMaterial = { ...(tls ?? UNVERIFIED), verify: 'none' }
  const all: Heard[] = []
  for (const way of tls === null ? [null, secure] : [secure, null]) {
    const heard = await askInRounds(
      endpoint,
      way,
      tunnel,
      engines.filter(({ startsPlain }) => way === null || startsPlain !== true),
    )
    all.push(...heard)
    const engine = heard.find((each) => each.engine !== null)?.engine ?? null
    if (engine !== null || heard.some(({ speaksTls }) => speaksTls))
      return { engine, isSecure: way !== null, trouble: null }
    const mysql = heard.find((each) => each.mysql !== null)?.mysql ?? null
    if (mysql !== null) return { engine: null, isSecure: false, trouble: unsupported(endpoint, mysql) }
    if (tunnel?.failure)
      return { engine: null, isSecure: false, trouble: fromTunnel(endpoint, tunnel.via, tunnel.failure) }
  }
  const error = all.find((each) => each.error !== null)?.error
  const trouble = all.some(({ isConnected }) => isConnected)
    ? null
    : error
      ? fromSocket(endpoint, error)
      : timedOut(endpoint, 'tcp', ANSWER_TIMEOUT_MS)
  return { engine: null, isSecure: false, trouble }
}
