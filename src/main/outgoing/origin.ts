/** Requests by URL, through the proxy that the environment names. */
import { setMaxListeners } from 'node:events'
import type { Agent } from 'node:http'
import type { Duplex } from 'node:stream'
import { t, TextError } from '#core/base'
import { connectDirectly, connectToProxy, destinationOf, openConnection, startTls, type Deadline } from './connect'
import { ProxyError } from './errors'
import { agentOf, exchange, readBody, type Reader } from './exchange'
import { credentialsIn, isSocks, proxyFor, systemProxyFor } from './proxy'

const CONNECTIONS_MAX = 4
const REDIRECTS_MAX = 5
const REDIRECT_STATUSES = [301, 302, 303, 307, 308]

interface Route {
  /** For each whole request. */
  readonly timeoutMs: number
  /** PEM. It replaces the system's authorities. */
  readonly ca?: string | undefined
  /** The name in the certificate. Default: the URL's. */
  readonly serverName?: string | undefined
  /** The proxy variables do not apply. */
  readonly isDirect?: boolean
  /** A Unix socket that leads to the server, such as a tunnel's. It takes the place of a proxy. */
  readonly socketPath?: string | undefined
  readonly keepAlive?: boolean
}

interface Message {
  /** Default: GET. */
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>> | undefined
  readonly body?: string | undefined
  readonly signal?: AbortSignal | undefined
}

/** The connections to one server. A login in its URL is sent as basic authentication. */
export class Origin {
  readonly #url: URL
  readonly #route: Route
  readonly #proxy: URL | null
  /** The proxy, if it forwards the requests. Otherwise they pass it in a tunnel, which shows only host and port. */
  readonly #forwarder: URL | null
  readonly #agent: Agent
  readonly #closed = new AbortController()
  /** An agent's own limit overlooks the connections that are still being opened. */
  readonly #running = new Set<Promise<unknown>>()

  /** Throws if the proxy variable is not usable. */
  constructor(url: URL, route: Route) {
    this.#url = url
    this.#route = route
    this.#proxy = route.isDirect || route.socketPath !== undefined ? null : proxyFor(url)
    this.#forwarder = this.#proxy && url.protocol === 'http:' && !isSocks(this.#proxy) ? this.#proxy : null
    this.#agent = agentOf(() => this.#open(), { keepAlive: route.keepAlive })
    setMaxListeners(0, this.#closed.signal)
  }

  async request<Value>(path: string, message: Message, read: Reader<Value>): Promise<Value> {
    const { method = 'GET', body, signal = this.#closed.signal } = message
    const [url, forwarder, untilMs] = [this.#url, this.#forwarder, performance.now() + this.#route.timeoutMs]
    while (this.#running.size >= CONNECTIONS_MAX) await Promise.race(this.#running)
    const headers = {
      Host: url.host,
      'User-Agent': 'Quorate',
      ...(forwarder && credentialsIn(forwarder, 'Proxy-Authorization')),
      ...credentialsIn(url, 'Authorization'),
      ...message.headers,
    }
    const result = exchange(
      { method, path: forwarder ? url.origin + path : path, headers, agent: this.#agent },
      { body, signal, timeoutMs: untilMs - performance.now(), isRepeatable: method === 'GET' },
      (response) => {
        if (forwarder && response.statusCode === 407)
          throw new ProxyError(t`responded with status ${response.statusCode}`)
        return read(response)
      },
    )
    const ended: Promise<unknown> = Promise.allSettled([result]).then(() => this.#running.delete(ended))
    this.#running.add(ended)
    return result
  }

  close(): void {
    this.#closed.abort()
    this.#agent.destroy()
  }

  /** The system's proxy may want a login that only a browser can give, so a direct connection follows its failure. */
  async #connect(deadline: Deadline): Promise<Duplex> {
    const to = destinationOf(this.#url)
    const system = this.#route.isDirect ? null : await systemProxyFor(this.#url)
    const tunnel =
      system && (await openConnection(to, system, { ...deadline, timeoutMs: deadline.timeoutMs / 3 }).catch(() => null))
    return tunnel ?? openConnection(to, this.#proxy, deadline)
  }

  async #open(): Promise<Duplex> {
    const to = destinationOf(this.#url)
    const { timeoutMs, ca, serverName = to.host, socketPath: path } = this.#route
    const deadline = { timeoutMs, signal: this.#closed.signal }
    if (this.#forwarder) return connectToProxy(this.#forwarder, deadline)
    const socket = await (path === undefined ? this.#connect(deadline) : connectDirectly({ path }, deadline))
    return this.#url.protocol === 'http:' ? socket : startTls(socket, serverName, { ca }, deadline)
  }
}

/** One request, on a connection of its own. */
export async function send<Value>(url: URL, request: Route & Message, read: Reader<Value>): Promise<Value> {
  const origin = new Origin(url, request)
  return origin.request(url.pathname + url.search, request, read).finally(() => origin.close())
}

/** The only request that follows redirects. It never leaves TLS, and a login in the URL stays with its origin. */
export async function download(from: URL, { timeoutMs, signal }: Deadline, bytesMax: number): Promise<Buffer> {
  const untilMs = performance.now() + timeoutMs
  for (let [url, redirects] = [from, 0]; redirects <= REDIRECTS_MAX; redirects++) {
    const result = await send<Buffer | string>(url, { signal, timeoutMs: untilMs - performance.now() }, (response) => {
      const { statusCode = 0, headers } = response
      if (statusCode === 200) return readBody(response, bytesMax)
      if (REDIRECT_STATUSES.includes(statusCode) && headers.location !== undefined) return headers.location
      throw new TextError(t`the server responded with status ${statusCode}`)
    })
    if (typeof result !== 'string') return result
    // Only a relative location inherits the login.
    const next = new URL(result, url)
    if (next.protocol !== 'https:' && next.protocol !== url.protocol)
      throw new TextError(t`a redirect points to a non-HTTPS URL`)
    url = next
  }
  throw new TextError(t`there are too many redirects`)
}
