/** The context's own address. It is polled only until it has named the API servers, which are the members. */
import { splitAddresses, t, TextError, textOf } from '#core/base'
import type { ApiClient } from '#main/kubernetes'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { withPort } from '../../attach/address'
import { connectionError, DriverError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import type { MemberResponse } from '../../engine'
import { endpointId } from '../../polling/membership'
import { buildObservation } from '../../polling/observation-builders'
import { isDialable } from '../../polling/sanitize'
import type { Session } from '../../polling/session'
import { contextOf, openClient, readVersion } from './api'
import { KUBERNETES } from './description'
import { announcedServers } from './servers'

const WAIT_MS = 400
const PROBE_TIMEOUT_MS = 2_000

function namedServers({ access }: MemberConnection): string[] {
  const named = splitAddresses(access.options?.['servers'] ?? '').map((host) => withPort(host, KUBERNETES.defaultPort))
  const invalid = named.find((each) => !isDialable(each))
  if (invalid === undefined) return named
  throw new DriverError(
    connectionError(
      'bad-name',
      'unknown',
      'dns',
      t`${invalid} is not in host:port format.`,
      t`Use the format ?servers=HOST:PORT,HOST:PORT.`,
    ),
  )
}

export class ContextSession implements Session {
  readonly #connection: MemberConnection
  readonly #clients: ApiClient[] = []
  #servers: Promise<readonly string[]> | null = null

  constructor(connection: MemberConnection) {
    this.#connection = connection
  }

  async read(): Promise<MemberResponse> {
    const [context, named] = [await contextOf(this.#connection), namedServers(this.#connection)]
    const own = this.#clients[0] ?? this.#open()
    const { version, rttMs } = await Promise.any(
      [own, ...named.map((each) => this.#open(each))].map((client) => readVersion(client, context.endpoint)),
    ).catch(({ errors }: AggregateError) => Promise.reject(errors[0] as Error))
    this.#servers ??= named.length > 0 ? Promise.resolve(named) : this.#discover(own, context)
    const servers = await withTimeoutOr<readonly string[] | null>(this.#servers, WAIT_MS, null)
    return {
      clusterId: context.endpoint,
      clusterName: context.name,
      memberId: null,
      members: servers?.map((each) => ({ id: endpointId(each), name: each, addresses: [each], voter: true })) ?? null,
      ...(servers === null && { pendingUpdate: this.#servers.then(() => undefined) }),
      report: buildObservation({ rttMs, version, groups: [] }),
    }
  }

  close(): void {
    for (const client of this.#clients) client.close()
  }

  #open(endpoint?: string): ApiClient {
    const client = openClient(this.#connection, endpoint)
    this.#clients.push(client)
    return client
  }

  /**
   * Behind a load balancer, the announced addresses are often private. The context's address then stands for them all.
   * Without verified TLS nothing proves who is at such an address, so it gets no credentials.
   */
  async #discover(client: ApiClient, { endpoint, isVerified }: { endpoint: string; isVerified: boolean }) {
    const announced = await announcedServers(client)
    const servers = announced.ok && isVerified ? announced.value.filter(isDialable) : []
    const probes = servers.map(async (each) => {
      const probe = await this.#open(each).send({ path: '/version', privilege: '', timeoutMs: PROBE_TIMEOUT_MS })
      return probe.ok ? servers : Promise.reject(new TextError(textOf(probe.error, 'message')))
    })
    return Promise.any(probes).catch(() => [endpoint])
  }
}
