import type { MemberConnection } from '../../connection/member-connection'
import { RequestChannel } from './channel'
import { KafkaError, type ApiName, type RequestOf, type ResponseOf } from './codec'
import { logIn } from './login'
import type { RawResponse } from './wire'

/**
 * A client of one node. It connects at its first request, and again after it broke, but never repeats a request. It has
 * no timeouts. A request that can hang, such as DescribeQuorum, blocks the later ones and needs a client of its own.
 */
export class KafkaClient {
  readonly connection: MemberConnection
  #channel: RequestChannel | null = null
  #ready: Promise<RequestChannel> | null = null
  #isConnecting = false

  constructor(connection: MemberConnection) {
    this.connection = connection
  }

  /** True if its socket has closed, and the next request would open another. */
  get isBroken(): boolean {
    return this.#channel?.isClosed === true
  }

  /** Throws a `KafkaError` for the response's own error code. Those of its topics and partitions are the caller's. */
  async send<Name extends ApiName>(name: Name, request: RequestOf<Name>): Promise<ResponseOf<Name>> {
    return (await this.sendRaw(name, request)).decode()
  }

  /** For a large response that need not be decoded if it equals the last. */
  async sendRaw<Name extends ApiName>(name: Name, request: RequestOf<Name>): Promise<RawResponse<ResponseOf<Name>>> {
    const raw = await (await this.#connect()).sendRaw(name, request)
    const decode = async (): Promise<ResponseOf<Name>> => {
      const response = await raw.decode()
      const { errorCode } = response as { errorCode?: number }
      if (errorCode) throw new KafkaError(errorCode)
      return response
    }
    return { body: raw.body, decode }
  }

  /** The version that `send` uses; null if the node lacks the request. */
  async versionOf(name: ApiName): Promise<number | null> {
    return (await this.#connect()).codecOf(name)?.apiVersion ?? null
  }

  /** Fails the requests in flight. The next one connects again. */
  disconnect(error?: Error): void {
    this.#channel?.close(error)
  }

  /** Closes the `MemberConnection`, with all its clients. */
  close(): void {
    this.connection.close()
  }

  #connect(): Promise<RequestChannel> {
    if (this.#ready !== null && (this.#isConnecting || this.#channel?.isUsable)) return this.#ready
    this.#isConnecting = true
    const open = (): RequestChannel => {
      this.disconnect()
      return (this.#channel = new RequestChannel(this.connection))
    }
    return (this.#ready = logIn(this.connection, open)
      .catch((error: unknown) => {
        this.disconnect()
        throw error
      })
      .finally(() => (this.#isConnecting = false)))
  }
}
