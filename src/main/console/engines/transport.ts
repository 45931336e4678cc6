/**
 * The way to an endpoint, step by step: name, connection, TLS, and who answers there. Used to tell why a member is out
 * of reach.
 */
import { lookup } from 'node:dns/promises'
import { connect, isIP } from 'node:net'
import type { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { CONSOLE_SENTENCES, type ConsoleSentenceKey } from '../../../contract/console-sentences'
import type { ProbeStep } from '../../../contract/engines'
import { say, type Sentence } from '../../../core/observe'
import type { Access, Expected, Greeting } from './engine'
import { orAfter } from '../time/or-after'
import { tlsOptionsOf, type TlsMaterial } from './pem'
import type { Tunnel } from './ports'
import {
  fromSocket,
  fromTls,
  fromTunnel,
  plainToTls,
  timedOut,
  tlsToPlain,
  trouble as troubleOf,
  wrongEngine,
  type Trouble,
} from './trouble'

export interface TransportReport {
  readonly steps: readonly ProbeStep[]
  readonly trouble: Trouble | null
  readonly greeting: Greeting
}

const GREETING_TIMEOUT_MS = 1_500
const GREETING_BYTES_MAX = 16 * 1024

export function splitEndpoint(endpoint: string): { readonly host: string; readonly port: number } {
  const at = endpoint.lastIndexOf(':')
  return { host: endpoint.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(endpoint.slice(at + 1)) }
}

/** What is sent to get the greeting, as Latin-1. */
export const questionOf = ({ greeting }: Expected, host: string): string =>
  'path' in greeting
    ? `GET ${greeting.path} HTTP/1.1\r\nHost: ${host.includes(':') ? `[${host}]` : host}\r\nConnection: close\r\n\r\n`
    : greeting.send

/**
 * "MySQL 9.6.0" if this is the first packet of MySQL or of a fork such as Percona Server; else null. After protocol 10
 * and the version come 13 bytes and the capabilities, whose lowest bit is CLIENT_MYSQL. Other servers of this protocol
 * clear it, or begin their version with 5.5.5.
 */
export function mysqlIn(bytes: Buffer): string | null {
  const [, version, flags = '\0'] =
    /^.{3}\0\n(?!5\.5\.5-)(\d{1,3}\.\d{1,3}\.\d{1,3})[ -~]*\0.{13}(.)/s.exec(bytes.toString('latin1')) ?? []
  return version === undefined || flags.charCodeAt(0) % 2 === 0 ? null : `MySQL ${version}`
}

export const unsupported = (endpoint: string, server: string): Trouble =>
  troubleOf(
    'wrong-engine',
    'unknown',
    'status',
    `${endpoint} runs ${server}, which is not supported.`,
    'Give the address of a supported engine.',
  )

const isMysql = (greeting: Greeting): greeting is { readonly kind: 'other'; readonly what: `MySQL ${string}` } =>
  greeting.kind === 'other' && greeting.what.startsWith('MySQL ')

export function greetingOf(bytes: Buffer, { greeting }: Expected): Greeting {
  if (bytes.length === 0) return { kind: 'silent' }
  // A TLS alert record: content type 21, then the version, 3.x.
  if (bytes[0] === 0x15 && bytes[1] === 0x03) return { kind: 'expects-tls' }
  const text = bytes.toString('latin1')
  if (text.includes('HTTP request to an HTTPS server')) return { kind: 'expects-tls' }
  if (greeting.pattern.test(text)) return { kind: 'expected' }
  const line = /^HTTP\/[\d.]+ (\d{3})/.exec(text)
  if (line !== null) {
    const server = /\r\nserver: ([^\r\n]{1,80})/i.exec(text)?.[1]
    return {
      kind: 'http',
      what: `an HTTP server (${server === undefined ? '' : `${server}, `}status ${line[1] ?? ''}${'path' in greeting ? ` for ${greeting.path}` : ''})`,
    }
  }
  return {
    kind: 'other',
    what: mysqlIn(bytes) ?? `it says ${JSON.stringify(text.slice(0, 40).replace(/[^\x20-\x7e]/g, '.'))}`,
  }
}

type Outcome<Value> = { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly trouble: Trouble }

async function resolveName(endpoint: string, host: string, timeoutMs: number): Promise<Outcome<string>> {
  if (isIP(host) !== 0) return { ok: true, value: host }
  const found = lookup(host).then(
    ({ address }): Outcome<string> => ({ ok: true, value: address }),
    (error: unknown): Outcome<string> => ({ ok: false, trouble: fromSocket(endpoint, error as NodeJS.ErrnoException) }),
  )
  return orAfter(found, timeoutMs, { ok: false, trouble: timedOut(endpoint, 'dns', timeoutMs) })
}

/** Makes one connection to an endpoint. */
type Dial = () => Promise<Outcome<Duplex>>

const dialThrough =
  (endpoint: string, tunnel: Tunnel): Dial =>
  async () => {
    const { via } = tunnel
    const dialled = await tunnel.dial()
    return dialled.ok
      ? dialled
      : { ok: false, trouble: fromTunnel(endpoint, via, tunnel.failure ?? { ...dialled.error, isBehindHost: false }) }
  }

function dial(endpoint: string, address: string, port: number, timeoutMs: number): Promise<Outcome<Duplex>> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port })
    const timer = setTimeout(() => {
      socket.destroy()
      resolve({ ok: false, trouble: timedOut(endpoint, 'tcp', timeoutMs) })
    }, timeoutMs)
    socket.once('connect', () => {
      clearTimeout(timer)
      resolve({ ok: true, value: socket })
    })
    socket.on('error', (error) => {
      clearTimeout(timer)
      resolve({ ok: false, trouble: fromSocket(endpoint, error) })
    })
  })
}

function handshake(
  expected: Expected,
  endpoint: string,
  socket: Duplex,
  host: string,
  tls: TlsMaterial,
  timeoutMs: number,
): Promise<Outcome<Duplex>> {
  return new Promise((resolve) => {
    const secure = connectTls({
      socket,
      ...tlsOptionsOf(tls, host),
      ...('path' in expected.greeting && { ALPNProtocols: ['http/1.1'] }),
    })
    const timer = setTimeout(() => {
      secure.destroy()
      resolve({ ok: false, trouble: timedOut(endpoint, 'tls', timeoutMs) })
    }, timeoutMs)
    const failed = (error: NodeJS.ErrnoException): void => {
      clearTimeout(timer)
      resolve({ ok: false, trouble: fromTls(endpoint, error, tls.certificate !== null, expected) })
    }
    secure.once('secureConnect', () => {
      clearTimeout(timer)
      resolve({ ok: true, value: secure })
    })
    secure.on('error', failed)
    secure.once('close', () => {
      failed(new Error('the member closed the connection'))
    })
  })
}

/** With TLS 1.3 a member tells that it wants another client certificate only now, with the first read. */
function greet(
  expected: Expected,
  endpoint: string,
  socket: Duplex,
  host: string,
  tls: TlsMaterial | null,
): Promise<Outcome<Greeting>> {
  return new Promise((resolve) => {
    const parts: Buffer[] = []
    let bytes = 0
    const give = (outcome: Outcome<Greeting>): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(outcome)
    }
    const done = (): void => {
      give({ ok: true, value: greetingOf(Buffer.concat(parts), expected) })
    }
    const timer = setTimeout(done, GREETING_TIMEOUT_MS)
    socket.on('data', (part: Buffer) => {
      bytes += part.length
      parts.push(part)
      const greeting = greetingOf(Buffer.concat(parts), expected)
      if (bytes > GREETING_BYTES_MAX || greeting.kind === 'expected' || isMysql(greeting)) done()
    })
    socket.on('end', done)
    socket.on('close', done)
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (tls === null || bytes > 0 || error.code === 'ECONNRESET') done()
      else give({ ok: false, trouble: fromTls(endpoint, error, tls.certificate !== null, expected) })
    })
    socket.write(questionOf(expected, host), 'latin1')
  })
}

/**
 * A TLS port that closes plain connections without a word. Nothing is sent over this connection, so no certificate is
 * verified.
 */
async function speaksTls(dialled: Dial, timeoutMs: number): Promise<boolean> {
  const plain = await dialled()
  if (!plain.ok) return false
  return new Promise((resolve) => {
    const socket = connectTls({ socket: plain.value, rejectUnauthorized: false })
    const give = (speaks: boolean): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(speaks)
    }
    const timer = setTimeout(
      () => {
        give(false)
      },
      Math.min(timeoutMs, GREETING_TIMEOUT_MS),
    )
    socket.once('secureConnect', () => {
      give(true)
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      give(/alert/i.test(`${error.code ?? ''} ${error.message}`))
    })
    socket.once('close', () => {
      give(false)
    })
  })
}

/** A plain port that closes a TLS connection without a word. */
async function speaksPlain(expected: Expected, endpoint: string, host: string, dialled: Dial): Promise<boolean> {
  const socket = await dialled()
  if (!socket.ok) return false
  const greeting = await greet(expected, endpoint, socket.value, host, null)
  return greeting.ok && (greeting.value.kind === 'expected' || greeting.value.kind === 'http')
}

export const passed = (
  endpoint: string,
  step: ProbeStep['step'],
  key: ConsoleSentenceKey,
  parameters: Sentence['parameters'] = {},
): ProbeStep => ({
  endpoint,
  step,
  ok: true,
  text: say({ key, parameters }, CONSOLE_SENTENCES),
  sentence: { key, parameters },
})
export const membersNamed = (endpoint: string, names: readonly string[]): ProbeStep =>
  passed(endpoint, 'members', 'passed.members', { count: names.length, names: names.join(', ') })
export const failedStep = (endpoint: string, { step, code, message, hint }: Trouble): ProbeStep => ({
  endpoint,
  step,
  ok: false,
  code,
  text: message,
  hint,
})

/** Never throws; ends within about `timeoutMs` for each step. A tunnel has its own limits. */
export async function examineTransport(
  expected: Expected,
  endpoint: string,
  { tunnel, ...access }: Pick<Access, 'tls' | 'tunnel'>,
  timeoutMs: number,
): Promise<TransportReport> {
  const tls = expected.startsPlain === true ? null : access.tls
  const { host, port } = splitEndpoint(endpoint)
  const steps: ProbeStep[] = []
  const end = (trouble: Trouble, greeting: Greeting = { kind: 'silent' }): TransportReport => ({
    steps: [...steps, failedStep(endpoint, trouble)],
    trouble,
    greeting,
  })
  // A host that stands between looks the name up itself.
  const address = tunnel === null ? await resolveName(endpoint, host, timeoutMs) : { ok: true as const, value: host }
  if (!address.ok) return end(address.trouble)
  if (tunnel === null)
    steps.push(
      passed(endpoint, 'dns', address.value === host ? 'passed.address' : 'passed.resolved', {
        host,
        address: address.value,
      }),
    )
  const dialled = tunnel === null ? () => dial(endpoint, address.value, port, timeoutMs) : dialThrough(endpoint, tunnel)
  const socket = await dialled()
  if (tunnel !== null && (socket.ok || socket.trouble.step !== 'ssh'))
    steps.push(passed(endpoint, 'ssh', 'passed.ssh', { host: tunnel.via }))
  if (!socket.ok) return end(socket.trouble)
  steps.push(passed(endpoint, 'tcp', 'passed.tcp', { port: String(port) }))
  const stream = tls === null ? socket : await handshake(expected, endpoint, socket.value, host, tls, timeoutMs)
  if (!stream.ok) {
    socket.value.destroy()
    // A plain port may take the handshake for the beginning of a line, and wait for the rest.
    const plain =
      (stream.trouble.code === 'tls-failed' || stream.trouble.reachability === 'timeout') &&
      (await speaksPlain(expected, endpoint, host, dialled))
    return end(plain ? tlsToPlain(endpoint, expected) : stream.trouble)
  }
  const greeting = await greet(expected, endpoint, stream.value, host, tls)
  socket.value.destroy()
  if (!greeting.ok) return end(greeting.trouble)
  // A proxy may greet as MySQL, so a driver of that protocol still gets its turn.
  if (isMysql(greeting.value) && expected.otherSchemes?.includes('mysql') !== true)
    return end(unsupported(endpoint, greeting.value.what), greeting.value)
  const silent = tls === null && greeting.value.kind === 'silent'
  const expectsTls = greeting.value.kind === 'expects-tls' || (silent && (await speaksTls(dialled, timeoutMs)))
  // An engine that starts plain may have another kind of port, which does not.
  if (expectsTls && expected.startsPlain === true && access.tls !== null)
    return { steps, trouble: null, greeting: { kind: 'expects-tls' } }
  if (expectsTls) return end(plainToTls(endpoint, expected), { kind: 'expects-tls' })
  if (tls !== null) steps.push(passed(endpoint, 'tls', 'passed.tls'))
  return { steps, trouble: null, greeting: greeting.value }
}

/** What a failed question means, given who answers the greeting there. */
export function explain(
  expected: Expected,
  endpoint: string,
  { trouble, greeting }: Pick<TransportReport, 'trouble' | 'greeting'>,
  failed: Trouble,
): Trouble {
  if (trouble !== null) return trouble
  if (isMysql(greeting)) return unsupported(endpoint, greeting.what)
  if (greeting.kind === 'http' || greeting.kind === 'other') return wrongEngine(endpoint, expected, greeting.what)
  if (greeting.kind === 'silent' && failed.code === 'unreachable' && failed.reachability === 'unknown') {
    return wrongEngine(endpoint, expected, `it takes connections and says nothing that ${expected.name} would`)
  }
  return failed
}
