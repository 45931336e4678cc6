/**
 * The polls of a controller that is no broker. Its state comes through the brokers. Its own listener is often closed to
 * clients, or secured differently, so that is only asked whether it runs, and gets no password.
 */
import { unknown } from '#core/observation'
import type { ConnectionConfig, MemberClient, MemberResponse, PollResult } from '../../engine'
import type { KnownMember } from '../../polling/membership'
import { buildObservation, NOT_REPORTED, timed } from '../../polling/observation-builders'
import { createSessionDriver } from '../../polling/session'
import { KafkaClient } from './client'
import type { Cluster } from './cluster'
import { KAFKA } from './description'
import { featuresOf } from './features'
import { SOFTWARE } from './login'
import { hasRole, quorumGroupsOf } from './members'

const WAIT_MS = 300
/** The leader holds a fetch for up to 500 ms, so it may note one after its sender has died. */
const LAST_FETCH_MS = 1_500
const UNMEASURED = buildObservation({ rttMs: unknown('not-measured'), version: NOT_REPORTED, groups: [] })

const listener = createSessionDriver(KAFKA, (connection) => {
  const client = new KafkaClient(connection)
  return {
    async read() {
      const { value, rttMs } = await timed(() => client.send('API_VERSIONS', SOFTWARE))
      return {
        clusterId: null,
        memberId: null,
        members: null,
        report: { ...UNMEASURED, rttMs, version: featuresOf(value).version ?? NOT_REPORTED },
      }
    },
  }
})

const resultOf = (cluster: Cluster, id: string, members: readonly KnownMember[], report = UNMEASURED): PollResult => ({
  ok: true,
  response: {
    clusterId: null,
    memberId: id,
    members: null,
    report: { ...report, groups: quorumGroupsOf(cluster, id, members), extras: { 'process.roles': 'controller' } },
  },
})

/** Before Kafka 3.9, the quorum's description has no addresses. */
export function relayedControllers(cluster: Cluster, members: readonly KnownMember[]): Pick<MemberResponse, 'relayed'> {
  const running = members.filter(
    (each) => !hasRole(each, 'broker') && each.addresses.length === 0 && cluster.quorum.hasHeardFrom(each.id),
  )
  return running.length === 0 ? {} : { relayed: new Map(running.map(({ id }) => [id, resultOf(cluster, id, members)])) }
}

export class ControllerPolls {
  readonly #listener: MemberClient
  /** Undefined until it has been tried. */
  #isOpen: boolean | undefined

  constructor(endpoint: string, access: ConnectionConfig) {
    this.#listener = listener.connect(endpoint, { ...access, auth: null })
  }

  async poll(cluster: Cluster, id: string, timeoutMs: number, known: readonly KnownMember[]): Promise<PollResult> {
    const { quorum } = cluster
    const isVouchedFor = (): boolean => this.#isOpen !== true && quorum.state === 'described' && !quorum.isSilent(id)
    const [direct] = await Promise.all([
      isVouchedFor() && this.#isOpen === false ? null : this.#listener.poll(timeoutMs, known),
      quorum.untilCurrent(WAIT_MS),
    ])
    const goneByMs = (cluster.failingSinceMs.get(id) ?? Infinity) + LAST_FETCH_MS
    if (direct?.ok) this.#isOpen = true
    else if (this.#isOpen === undefined || quorum.hasHeardFrom(id, goneByMs)) this.#isOpen = false
    // A listener that objects to the handshake runs.
    if (direct?.ok === false && direct.connectionError.step !== 'tls' && !isVouchedFor()) return direct
    cluster.onResponse(id)
    return resultOf(cluster, id, known, direct?.ok ? direct.response.report : undefined)
  }

  close(): void {
    this.#listener.close()
  }
}
