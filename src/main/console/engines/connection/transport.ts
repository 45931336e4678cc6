/**
 * Tests the transport to an endpoint step by step: DNS, TCP, TLS, and which server responds. Used to explain why a
 * member is unreachable.
 */
import { connect, isIP, Socket, type LookupFunction } from 'node:net'
import type { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { CONSOLE_MESSAGES, type ConsoleMessageKey } from '#contract/console-messages'
import { isSocketFile, type ConnectionTestStep } from '#contract/engines'
import { bracketed, localize, splitHostPort, t, TextError, textOf } from '#core/base'
import { renderMessage, type LocalizedMessage } from '#core/observe'
import { pollLookup } from '#main/outgoing'
import { intercept } from '../../platform/seam'
import type { ConnectionConfig, EngineSpec, Greeting } from '../engine'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { keepGreeted } from './greeted'
import { negotiatesTls } from './tls-mode'
import { tlsOptionsOf, type TlsMaterial } from './tls'
import type { Destination, Tunnel } from '../ports'
import {
  fromSocketError,
  fromTlsError,
  fromTunnelFailure,
  tlsRequiredError,
  timeoutError,
  tlsNotSupportedError,
  wrongEngineError,
  type ConnectionError,
} from './errors'

export interface TransportReport {
  readonly steps: readonly ConnectionTestStep[]
  readonly connectionError: ConnectionError | null
  readonly greeting: Greeting
}

const GREETING_TIMEOUT_MS = 1_500
const GREETING_BYTES_MAX = 16 * 1024

/** A socket file has the host `localhost`, which HTTP and TLS need, and port 0. */
export function splitEndpoint(endpoint: string): { readonly host: string; readonly port: number } {
  return isSocketFile(endpoint) ? { host: 'localhost', port: 0 } : splitHostPort(endpoint)
}

export const destinationOf = (endpoint: string): Destination =>
  isSocketFile(endpoint) ? { path: endpoint } : splitEndpoint(endpoint)

/** The options of `net.connect`. A connection that may carry commands always waits for the current address. */
export function dialOptionsOf(
  endpoint: string,
  { tunnel, mayChange }: Pick<ConnectionConfig, 'tunnel' | 'mayChange'>,
): Destination & { readonly lookup?: LookupFunction } {
  if (tunnel && tunnel.redirect === undefined) return { path: tunnel.file }
  return { ...destinationOf(tunnel?.redirect ?? endpoint), ...(!mayChange && { lookup: pollLookup }) }
}

/** Returns the Latin-1 request that elicits the greeting. */
export const greetingRequest = ({ greeting }: EngineSpec, host: string): string =>
  'path' in greeting
    ? `GET ${greeting.path} HTTP/1.1\r\nHost: ${bracketed(host)}\r\nConnection: close\r\n\r\n`
    : greeting.send

export function classifyGreeting(bytes: Buffer, { greeting }: EngineSpec): Greeting {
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
  return { kind: 'other', what: t`it sent ${JSON.stringify(text.slice(0, 40).replace(/[^\x20-\x7e]/g, '.'))}` }
}

type Outcome<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly connectionError: ConnectionError }

async function resolveName(endpoint: string, host: string, timeoutMs: number): Promise<Outcome<string>> {
  if (isIP(host) !== 0) return { ok: true, value: host }
  const found = new Promise<Outcome<string>>((resolve) =>
    pollLookup(host, { all: false }, (error, address) =>
      resolve(
        error
          ? { ok: false, connectionError: fromSocketError(endpoint, error) }
          : { ok: true, value: address as string },
      ),
    ),
  )
  return withTimeoutOr(found, timeoutMs, { ok: false, connectionError: timeoutError(endpoint, 'dns', timeoutMs) })
}

/** Opens one connection to an endpoint. */
type Dial = () => Promise<Outcome<Duplex>>

const dialThrough =
  (endpoint: string, tunnel: Tunnel): Dial =>
  async () => {
    const { via } = tunnel
    const dialled = await tunnel.dial()
    return dialled.ok
      ? dialled
      : {
          ok: false,
          connectionError: fromTunnelFailure(
            endpoint,
            via,
            tunnel.failure ?? { ...dialled.error, isBehindHost: false },
          ),
        }
  }

function dial(endpoint: string, address: string, port: number, timeoutMs: number): Promise<Outcome<Duplex>> {
  return new Promise((resolve) => {
    const socket = connect(isSocketFile(endpoint) ? { path: endpoint } : { host: address, port })
    const timer = setTimeout(() => {
      socket.destroy()
      resolve({ ok: false, connectionError: timeoutError(endpoint, 'tcp', timeoutMs) })
    }, timeoutMs)
    socket.once('connect', () => {
      clearTimeout(timer)
      resolve({ ok: true, value: socket })
    })
    socket.on('error', (error) => {
      clearTimeout(timer)
      resolve({ ok: false, connectionError: fromSocketError(endpoint, error) })
    })
  })
}

function handshake(
  spec: EngineSpec,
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
      ...('path' in spec.greeting && { ALPNProtocols: ['http/1.1'] }),
    })
    const timer = setTimeout(() => {
      secure.destroy()
      resolve({ ok: false, connectionError: timeoutError(endpoint, 'tls', timeoutMs) })
    }, timeoutMs)
    const failed = (error: NodeJS.ErrnoException): void => {
      clearTimeout(timer)
      resolve({ ok: false, connectionError: fromTlsError(endpoint, error, tls, spec) })
    }
    secure.once('secureConnect', () => {
      clearTimeout(timer)
      resolve({ ok: true, value: secure })
    })
    secure.on('error', failed)
    secure.once('close', () => {
      failed(new TextError(t`the member closed the connection`))
    })
  })
}

/**
 * Sends the greeting and classifies the response. With TLS 1.3, a rejected client certificate shows only here, on the
 * first read. `keep` takes the socket over if the response is the expected one.
 */
function greet(
  spec: EngineSpec,
  endpoint: string,
  socket: Duplex,
  host: string,
  tls: TlsMaterial | null,
  keep?: (response: Buffer) => void,
): Promise<Outcome<Greeting>> {
  return new Promise((resolve) => {
    const parts: Buffer[] = []
    let bytes = 0
    const finish = (outcome: Outcome<Greeting>): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(outcome)
    }
    const done = (): void => {
      finish({ ok: true, value: classifyGreeting(Buffer.concat(parts), spec) })
    }
    const timer = setTimeout(done, GREETING_TIMEOUT_MS)
    socket.on('data', (part: Buffer) => {
      bytes += part.length
      parts.push(part)
      const greeting = classifyGreeting(Buffer.concat(parts), spec)
      if (keep && greeting.kind === 'expected') {
        clearTimeout(timer)
        keep(Buffer.concat(parts))
        resolve({ ok: true, value: greeting })
      } else if (bytes > GREETING_BYTES_MAX || greeting.kind === 'expected') done()
    })
    socket.on('end', done)
    socket.on('close', done)
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (tls === null || bytes > 0 || error.code === 'ECONNRESET') done()
      else finish({ ok: false, connectionError: fromTlsError(endpoint, error, tls, spec) })
    })
    socket.write(greetingRequest(spec, host), 'latin1')
  })
}

/**
 * Detects a TLS port that silently closes plaintext connections. No data is sent, so the certificate is not verified.
 */
async function speaksTls(dialled: Dial, timeoutMs: number): Promise<boolean> {
  const plain = await dialled()
  if (!plain.ok) return false
  return new Promise((resolve) => {
    const socket = connectTls({ socket: plain.value, rejectUnauthorized: false })
    const finish = (speaks: boolean): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(speaks)
    }
    const timer = setTimeout(
      () => {
        finish(false)
      },
      Math.min(timeoutMs, GREETING_TIMEOUT_MS),
    )
    socket.once('secureConnect', () => {
      finish(true)
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      finish(/alert/i.test(`${error.code ?? ''} ${error.message}`))
    })
    socket.once('close', () => {
      finish(false)
    })
  })
}

/** Detects a plaintext port that silently closes TLS connections. */
async function speaksPlain(spec: EngineSpec, endpoint: string, host: string, dialled: Dial): Promise<boolean> {
  const socket = await dialled()
  if (!socket.ok) return false
  const greeting = await greet(spec, endpoint, socket.value, host, null)
  return greeting.ok && (greeting.value.kind === 'expected' || greeting.value.kind === 'http')
}

export const passedStep = (
  endpoint: string,
  step: ConnectionTestStep['step'],
  key: ConsoleMessageKey,
  parameters: LocalizedMessage['parameters'] = {},
): ConnectionTestStep => ({
  endpoint,
  step,
  ok: true,
  text: renderMessage({ key, parameters }, CONSOLE_MESSAGES),
  sentence: { key, parameters },
})
export function tlsStep(endpoint: string, { tls, trust }: Pick<ConnectionConfig, 'tls' | 'trust'>): ConnectionTestStep {
  if (tls !== null) return passedStep(endpoint, 'tls', tls.verify === 'none' ? 'passed.unverified' : 'passed.tls')
  const isVerified = !trust?.changeAt(endpoint) && trust?.trustedAt(endpoint)?.publicNames !== undefined
  return passedStep(endpoint, 'tls', isVerified ? 'passed.tls' : 'passed.unverified')
}
export const membersStep = (endpoint: string, names: readonly string[]): ConnectionTestStep =>
  passedStep(endpoint, 'members', 'passed.members', { count: names.length, names: names.join(', ') })
export const failedStep = (endpoint: string, error: ConnectionError): ConnectionTestStep => ({
  endpoint,
  step: error.step,
  ok: false,
  code: error.code,
  ...localize({ text: textOf(error, 'message'), hint: textOf(error, 'hint') }),
})

/** Never throws. Each step takes about `timeoutMs` at most. A tunnel has its own timeouts. */
export const testTransport: typeof runSteps = (spec, endpoint, ...rest) =>
  intercept('transport-test', endpoint, () => runSteps(spec, endpoint, ...rest))

async function runSteps(
  spec: EngineSpec,
  endpoint: string,
  access: Pick<ConnectionConfig, 'tls' | 'tunnel' | 'options'>,
  timeoutMs: number,
): Promise<TransportReport> {
  const tls = spec.startsPlain === true ? null : access.tls
  const redirect = access.tunnel?.redirect
  const tunnel = redirect === undefined ? access.tunnel : null
  const { host } = splitEndpoint(endpoint)
  const { host: dialledHost, port } = splitEndpoint(redirect ?? endpoint)
  const steps: ConnectionTestStep[] = []
  const end = (connectionError: ConnectionError, greeting: Greeting = { kind: 'silent' }): TransportReport => ({
    steps: [...steps, failedStep(endpoint, connectionError)],
    connectionError,
    greeting,
  })
  // With a tunnel, the SSH host resolves the name.
  const resolves = tunnel === null && !isSocketFile(endpoint)
  const address = resolves
    ? await resolveName(redirect ?? endpoint, dialledHost, timeoutMs)
    : { ok: true as const, value: host }
  if (!address.ok) return end(address.connectionError)
  if (resolves)
    steps.push(
      passedStep(endpoint, 'dns', address.value === host ? 'passed.address' : 'passed.resolved', {
        host,
        address: address.value,
      }),
    )
  const dialled =
    tunnel === null ? () => dial(redirect ?? endpoint, address.value, port, timeoutMs) : dialThrough(endpoint, tunnel)
  const socket = await dialled()
  if (tunnel !== null && (socket.ok || socket.connectionError.step !== 'ssh'))
    steps.push(passedStep(endpoint, 'ssh', 'passed.ssh', { host: tunnel.via }))
  if (!socket.ok) return end(socket.connectionError)
  steps.push(
    isSocketFile(endpoint)
      ? passedStep(endpoint, 'tcp', 'passed.socket')
      : passedStep(endpoint, 'tcp', 'passed.tcp', { port: String(port) }),
  )
  const stream = tls === null ? socket : await handshake(spec, endpoint, socket.value, host, tls, timeoutMs)
  if (!stream.ok) {
    socket.value.destroy()
    // A plaintext port may treat the handshake as the start of a line and wait for the rest.
    const plain =
      (stream.connectionError.code === 'tls-failed' || stream.connectionError.reachability === 'timeout') &&
      (await speaksPlain(spec, endpoint, host, dialled))
    return end(plain ? tlsNotSupportedError(endpoint, spec) : stream.connectionError)
  }
  const plain = stream.value
  const keep =
    spec.blocksHosts && tunnel === null && plain instanceof Socket
      ? (response: Buffer): void => keepGreeted(access, endpoint, plain, response)
      : undefined
  const greeting = await greet(spec, endpoint, plain, host, tls, keep)
  if (!keep) socket.value.destroy()
  if (!greeting.ok) return end(greeting.connectionError)
  const silent = tls === null && greeting.value.kind === 'silent'
  const expectsTls = greeting.value.kind === 'expects-tls' || (silent && (await speaksTls(dialled, timeoutMs)))
  // An engine that normally upgrades from plaintext may also have a TLS-only port. Another may try TLS by itself.
  if (expectsTls && (spec.startsPlain === true ? access.tls !== null : negotiatesTls(spec, access)))
    return { steps, connectionError: null, greeting: { kind: 'expects-tls' } }
  if (expectsTls) return end(tlsRequiredError(endpoint, spec), { kind: 'expects-tls' })
  if (tls !== null) steps.push(tlsStep(endpoint, { tls }))
  return { steps, connectionError: null, greeting: greeting.value }
}

/** Refines the error of a failed request by what responded to the greeting. */
export function diagnoseFailure(
  spec: EngineSpec,
  endpoint: string,
  { connectionError, greeting }: Pick<TransportReport, 'connectionError' | 'greeting'>,
  failed: ConnectionError,
): ConnectionError {
  if (connectionError !== null) return connectionError
  if (failed.relative !== undefined) return failed
  if (greeting.kind === 'http' || greeting.kind === 'other') return wrongEngineError(endpoint, spec, greeting.what)
  if (greeting.kind === 'silent' && failed.code === 'unreachable' && failed.reachability === 'unknown') {
    return wrongEngineError(endpoint, spec, t`it accepts connections but does not respond as ${spec.name} would`)
  }
  return failed
}
