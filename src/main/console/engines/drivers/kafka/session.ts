import { t, TextError } from '#core/base'
import type { MemberConnection } from '../../connection/member-connection'
import type { MemberResponse } from '../../engine'
import type { KnownMember } from '../../polling/membership'
import { buildObservation, NOT_REPORTED, timed } from '../../polling/observation-builders'
import type { Session } from '../../polling/session'
import { BrokerPolls } from './broker'
import { KafkaClient } from './client'
import { clusterOf } from './cluster'
import { featuresOf } from './features'
import { identify, type Identity } from './identify'
import { SOFTWARE } from './login'
import { membersOf } from './members'

/** How long a poll waits for more than ApiVersions. Both stay below the timeout that applies then. */
const WAIT_MS = { first: 1_000, later: 300 } as const

/** A session with a broker, or with a bootstrap address. */
export class BrokerSession implements Session {
  readonly #client: KafkaClient
  #identity: Identity | undefined
  #polls: BrokerPolls | undefined

  constructor(connection: MemberConnection) {
    this.#client = new KafkaClient(connection)
  }

  async read(known: readonly KnownMember[]): Promise<MemberResponse> {
    const [client, startedAtMs] = [this.#client, performance.now()]
    // Another broker may respond on a new socket, so that takes a new session.
    if (this.#identity !== undefined && client.isBroken) throw new TextError(t`the connection closed`)
    const found = this.#identity ?? (await identify(client, known))
    const { id, clusterId } = found
    const { value, rttMs } = await timed(() => client.send('API_VERSIONS', SOFTWARE))
    const [features, cluster] = [featuresOf(value), clusterOf(client.connection.access, clusterId ?? '')]
    const identity = (this.#identity ??= { ...found, mode: features.mode })
    if (id === null)
      return {
        clusterId,
        memberId: null,
        members: membersOf(cluster, identity, known),
        report: buildObservation({ rttMs, groups: [], version: features.version ?? NOT_REPORTED }),
      }
    cluster.isOutside ||= identity.isMisaddressed
    this.#polls ??= new BrokerPolls(client, id, identity, cluster)
    const waitMs = cluster.metadata === null ? WAIT_MS.first : WAIT_MS.later
    return this.#polls.poll(features, rttMs, known, Math.max(0, startedAtMs + waitMs - performance.now()))
  }

  probe(fresh: MemberConnection): Promise<unknown> {
    return new KafkaClient(fresh).versionOf('METADATA')
  }

  close(): void {
    this.#polls?.close()
  }
}
