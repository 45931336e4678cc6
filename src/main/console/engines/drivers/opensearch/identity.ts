/** Finds out what responds at an endpoint: one node, or a load balancer in front of several. */
import { DriverError, versionTooOldError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { MEMBERS_MAX } from '../../limits'
import { canonicalEndpoint, endpointId, type KnownMember } from '../../polling/membership'
import { isDialable } from '../../polling/sanitize'
import { isVersionAtLeast } from '../../versions'
import { Api, hiddenStateError } from './api'
import { OPENSEARCH } from './description'
import { PEERS, ROOT, SELF, type NodeInfo } from './responses'

/** The release from which OpenSearch was forked. */
const ELASTICSEARCH_MIN = '7.10'
/** A balancer may choose a node only once for each connection. */
const SAMPLED_CONNECTIONS = 5
const DIRECT_TIMEOUT_MS = 2_000

export interface Identity {
  /** `entrance`: a balancer whose nodes can be polled at their own addresses. `relay`: one whose nodes cannot. */
  readonly kind: 'node' | 'entrance' | 'relay'
  readonly id: string
  readonly info: NodeInfo
  readonly label: string
}

/** A publish address is `ip:port`, or `name/ip:port`. The name comes first, since certificates have that. */
export function addressesOf(info: NodeInfo | undefined): string[] {
  const [, name, ip, port] = /^(?:(.*)\/)?(.+)(:\d+)$/.exec(info?.http?.publish_address ?? '') ?? []
  return [name, ip].flatMap((host) => (host ? `${host}${port}` : [])).filter(isDialable)
}

export const isEligible = ({ roles }: NodeInfo): boolean =>
  roles.includes('cluster_manager') || roles.includes('master')

async function nodeAt(connection: MemberConnection, endpoint: string): Promise<string | undefined> {
  const api = new Api(connection.openSibling(endpoint))
  const response = await api.get(SELF, DIRECT_TIMEOUT_MS).catch(() => undefined)
  api.close()
  return Object.keys(response?.nodes ?? {})[0]
}

export async function identify(
  api: Api,
  connection: MemberConnection,
  known: readonly KnownMember[],
): Promise<Identity> {
  const { endpoint } = connection
  const { version, tagline } = await api.get(ROOT)
  const name = version.distribution === 'opensearch' || tagline?.includes('OpenSearch') ? 'OpenSearch' : 'Elasticsearch'
  if (name === 'Elasticsearch' && !isVersionAtLeast(version.number, ELASTICSEARCH_MIN))
    throw new DriverError(versionTooOldError(endpoint, { ...OPENSEARCH, name }, version.number, ELASTICSEARCH_MIN))
  const [own] = version.build_flavor === 'serverless' ? [] : Object.entries((await api.get(SELF)).nodes)
  if (own === undefined) throw new DriverError(hiddenStateError(endpoint))
  const [id, info] = own
  const node: Identity = { kind: 'node', id, info, label: `${name} ${info.version ?? version.number}` }
  const relay: Identity = { ...node, kind: 'relay', id: endpointId(endpoint) }
  const addresses = addressesOf(info).map(canonicalEndpoint)
  if (addresses.length === 0 || known.some((member) => member.id === relay.id)) return relay
  if (addresses.includes(canonicalEndpoint(endpoint))) return node
  const sampled = await Promise.all(Array.from({ length: SAMPLED_CONNECTIONS }, () => nodeAt(connection, endpoint)))
  if (sampled.every((each = id) => each === id)) return node
  const peers = Object.entries((await api.get(PEERS)).nodes).slice(0, MEMBERS_MAX)
  const reached = await Promise.all(
    peers.map(async ([peerId, peer]) => {
      const [address] = addressesOf(peer)
      return address !== undefined && (await nodeAt(connection, address)) === peerId
    }),
  )
  return reached.includes(true) ? { ...node, kind: 'entrance' } : relay
}
