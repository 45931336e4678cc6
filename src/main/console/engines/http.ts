/**
 * Pages of a member's HTTP port, read with the cluster's certificates and through its tunnel. Redirects are never
 * followed.
 */
import { Agent as HttpAgent, request as httpRequest } from 'node:http'
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https'
import { TLSSocket, type DetailedPeerCertificate } from 'node:tls'
import { gunzipSync } from 'node:zlib'
import type { Access } from './engine'
import { ANSWER_BYTES_MAX, CHAIN_LENGTH_MAX } from './limits'
import { tlsOptionsOf } from './pem'
import { splitEndpoint } from './transport'
import { tooLarge, TroubleError } from './trouble'

export interface Page {
  readonly status: number
  readonly text: string
  /** The member's clock in whole seconds; NaN if it is not told. */
  readonly dateMs: number
  /** When the first certificate of its chain ends; Infinity without TLS. */
  readonly certificateEndsAtMs: number
}

export interface PageOptions {
  /** Connections are kept, unless each reading is to see the certificate: only a new handshake shows a renewed one. */
  readonly handshake?: 'once' | 'each-time'
  /** Of one page, packed and unpacked. */
  readonly bytesMax?: number
  /** Sent with each request, as basic authentication. */
  readonly auth?: Access['auth']
  /** Sent with each request, as a bearer token. */
  readonly token?: string
}

/** A slow page delays no other, as long as fewer than this many are read at once. */
const CONNECTIONS_MAX = 4
const CHUNK_BYTES = { min: 1_024, max: 1024 * 1024 } as const

/** gzip ends with the size of what it holds. With room for all of that, zlib need not join pieces. */
function unpacked(body: Buffer, bytesMax: number): Buffer {
  const toldBytes = body.length < 4 ? 0 : body.readUInt32LE(body.length - 4)
  return gunzipSync(body, {
    maxOutputLength: bytesMax,
    chunkSize: Math.min(CHUNK_BYTES.max, toldBytes + CHUNK_BYTES.min),
  })
}

export class PageReader {
  readonly #endpoint: string
  readonly #isSecure: boolean
  readonly #agent: HttpAgent
  readonly #socketPath: string | undefined
  readonly #options: PageOptions

  constructor(endpoint: string, { tls, tunnel }: Pick<Access, 'tls' | 'tunnel'>, options: PageOptions = {}) {
    this.#endpoint = endpoint
    this.#isSecure = tls !== null
    this.#socketPath = tunnel?.file
    this.#options = options
    this.#agent =
      tls === null
        ? new HttpAgent({ keepAlive: true, maxSockets: CONNECTIONS_MAX })
        : new HttpsAgent({
            keepAlive: options.handshake !== 'each-time',
            maxSockets: CONNECTIONS_MAX,
            maxCachedSessions: 0,
            ...tlsOptionsOf(tls, splitEndpoint(endpoint).host),
          })
  }

  /**
   * Rejects unless the whole page came in time and within the limit. `question` is posted, for servers that take their
   * questions so.
   */
  async get(
    path: string,
    timeoutMs: number,
    question?: { readonly body: string; readonly headers: Readonly<Record<string, string>> },
  ): Promise<Page> {
    const { auth, token, bytesMax = ANSWER_BYTES_MAX } = this.#options
    const options = {
      ...splitEndpoint(this.#endpoint),
      path,
      agent: this.#agent,
      socketPath: this.#socketPath,
      method: question ? 'POST' : 'GET',
      headers: {
        'accept-encoding': 'gzip',
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        ...question?.headers,
      },
      ...(auth && { auth: `${auth.user}:${auth.password}` }),
    }
    const request = (this.#isSecure ? httpsRequest : httpRequest)(options)
    let timer: NodeJS.Timeout | undefined
    const whole = new Promise<Omit<Page, 'text'> & { readonly body: Buffer; readonly isPacked: boolean }>(
      (resolve, reject) => {
        const stop = (error: Error): void => {
          reject(error)
          request.destroy()
        }
        // AbortSignal.timeout would wake the process and make an error for each page, long after the page has come.
        timer = setTimeout(
          () => {
            stop(Object.assign(new Error('The operation was aborted'), { name: 'AbortError', code: 'ABORT_ERR' }))
          },
          Math.max(0, timeoutMs),
        ).unref()
        request
          .on('error', reject)
          .on('response', (answer) => {
            const head = {
              status: answer.statusCode ?? 0,
              dateMs: Date.parse(answer.headers.date ?? ''),
              certificateEndsAtMs: chainEndOf(answer.socket),
              isPacked: answer.headers['content-encoding'] === 'gzip',
            }
            const parts: Buffer[] = []
            let bytes = 0
            const { socket } = answer
            answer
              .on('error', reject)
              .on('end', () => {
                resolve({ ...head, body: Buffer.concat(parts) })
                // The server has closed its side. Node would first send a shutdown and wait for it.
                if (!request.shouldKeepAlive) socket.destroy()
              })
              .on('data', (part: Buffer) => {
                if ((bytes += part.length) > bytesMax) stop(new TroubleError(tooLarge(this.#endpoint, bytesMax)))
                else parts.push(part)
              })
            request.off('close', endedEarly)
          })
          .on('close', endedEarly)
          .end(question?.body)
        function endedEarly(): void {
          reject(new Error('the connection ended before the answer did'))
        }
      },
    )
    const { body, isPacked, ...head } = await whole.finally(() => {
      clearTimeout(timer)
    })
    return { ...head, text: (isPacked ? unpacked(body, bytesMax) : body).toString('utf8') }
  }

  /** The same for a page that one can do without: null if it did not come, for whatever reason. */
  read(path: string, timeoutMs: number): Promise<Page | null> {
    return timeoutMs <= 0 ? Promise.resolve(null) : this.get(path, timeoutMs).catch(() => null)
  }

  close(): void {
    this.#agent.destroy()
  }
}

/** When the first certificate of the peer's chain ends; Infinity without TLS. */
export function chainEndOf(socket: unknown): number {
  let endMs = Infinity
  let certificate: Partial<DetailedPeerCertificate> | undefined =
    socket instanceof TLSSocket ? socket.getPeerCertificate(true) : undefined
  // A root is its own issuer.
  for (let depth = 0; certificate?.valid_to !== undefined && depth < CHAIN_LENGTH_MAX; depth += 1) {
    endMs = Math.min(endMs, Date.parse(certificate.valid_to))
    certificate = certificate.issuerCertificate
  }
  return endMs
}
