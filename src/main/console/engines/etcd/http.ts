/** One page of a member's client port, read with the same credentials and through the same tunnel as gRPC. */
import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http'
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https'
import { TLSSocket, type DetailedPeerCertificate } from 'node:tls'
import { gunzipSync } from 'node:zlib'
import type { Access } from '../engine'
import type { TlsMaterial } from '../pem'
import { CHAIN_LENGTH_MAX, PAGE_BYTES_MAX } from './limits'

export interface Page {
  readonly status: number
  /** Null unless the status is 200 and the whole body came within the limits. */
  readonly text: string | null
  /** The member's clock in whole seconds; NaN if it is not told. */
  readonly dateMs: number
  /** When the first certificate of its chain ends; Infinity without TLS. */
  readonly certificateEndsAtMs: number
}

export class PageReader {
  readonly #url: string
  readonly #request: typeof httpRequest
  readonly #agent: HttpAgent
  readonly #socketPath: string | undefined

  /** The connection is kept, unless each reading is to see the certificate: only a new handshake shows a renewed one. */
  constructor(endpoint: string, path: string, { tls, tunnel }: Pick<Access, 'tls' | 'tunnel'>, handshake: 'once' | 'each-time') {
    this.#socketPath = tunnel?.file
    this.#url = `${tls === null ? 'http' : 'https'}://${endpoint}${path}`
    this.#request = tls === null ? httpRequest : httpsRequest
    this.#agent = tls === null
      ? new HttpAgent({ keepAlive: true, maxSockets: 1 })
      : new HttpsAgent({ keepAlive: handshake === 'once', maxSockets: 1, maxCachedSessions: 0, ...tlsOptions(tls) })
  }

  /** Null if no answer began in time, for whatever reason. */
  async read(timeoutMs: number): Promise<Page | null> {
    if (timeoutMs <= 0) return null
    const options = { agent: this.#agent, socketPath: this.#socketPath, headers: { 'accept-encoding': 'gzip' }, signal: AbortSignal.timeout(Math.ceil(timeoutMs)) }
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      this.#request(this.#url, options, resolve).on('error', reject).on('close', reject).end()
    }).catch(() => null)
    if (answer === null) return null
    const head = { status: answer.statusCode ?? 0, dateMs: Date.parse(answer.headers.date ?? ''), certificateEndsAtMs: chainEndOf(answer) }
    const text = await textOf(answer).catch(() => null)
    return { ...head, text: head.status === 200 ? text : null }
  }

  close(): void {
    this.#agent.destroy()
  }
}

async function textOf(answer: IncomingMessage): Promise<string | null> {
  const parts: Buffer[] = []
  let bytes = 0
  for await (const part of answer as AsyncIterable<Buffer>) {
    bytes += part.length
    if (bytes > PAGE_BYTES_MAX) return null
    parts.push(part)
  }
  const body = Buffer.concat(parts)
  return (answer.headers['content-encoding'] === 'gzip' ? gunzipSync(body, { maxOutputLength: PAGE_BYTES_MAX }) : body).toString('utf8')
}

function chainEndOf({ socket }: IncomingMessage): number {
  let endMs = Infinity
  let certificate: Partial<DetailedPeerCertificate> | undefined = socket instanceof TLSSocket ? socket.getPeerCertificate(true) : undefined
  // A root is its own issuer.
  for (let depth = 0; certificate?.valid_to !== undefined && depth < CHAIN_LENGTH_MAX; depth += 1) {
    endMs = Math.min(endMs, Date.parse(certificate.valid_to))
    certificate = certificate.issuerCertificate
  }
  return endMs
}

function tlsOptions({ ca, certificate, key, serverName }: TlsMaterial) {
  return {
    ca: ca ?? undefined, cert: certificate ?? undefined, key: key ?? undefined, ...(serverName === null ? {} : { servername: serverName }),
  }
}
