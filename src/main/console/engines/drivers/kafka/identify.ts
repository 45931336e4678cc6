/** Finds out which broker responds at an endpoint. No request says so directly. */
import { t } from '#core/base'
import { untestedProduct } from '#core/observation'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { authFailedError, connectionError, DriverError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { canonicalEndpoint, findMemberByAddress, type KnownMember } from '../../polling/membership'
import { isDialable } from '../../polling/sanitize'
import { KafkaClient } from './client'
import type { Features } from './features'
import { controllerPortError } from './login'
import { readBrokers, type Broker, type BrokerList } from './metadata'

const BROKER_RESOURCE = 4
const SETTINGS = ['process.roles', 'controller.quorum.voters', 'zookeeper.connect']
const REACH_TIMEOUT_MS = 800
const TRIED_MAX = 3

export interface Identity extends BrokerList, Pick<Features, 'mode'> {
  /** Null for a bootstrap address, such as a load balancer's. The brokers are then polled at their own. */
  readonly id: string | null
  /** Empty if ACLs hide them. */
  readonly settings: Readonly<Record<string, string>>
  /** The console does not reach it at its advertised address. */
  readonly isMisaddressed: boolean
}

export const unreachableAddressError = (address: string): ReturnType<typeof connectionError> =>
  connectionError(
    'unreachable',
    'unknown',
    'members',
    t`A running broker advertises ${address}, but Quorate cannot reach it at that address.`,
    t`Connect through an SSH host in the broker’s network, specify an address for each broker, or correct advertised.listeners.`,
  )

/** Returns the running brokers that advertise an address. */
export const advertisersOf = (brokers: readonly Broker[], address: string): Broker[] =>
  brokers.filter((each) => !each.isFenced && canonicalEndpoint(each.address) === canonicalEndpoint(address))

/** A broker describes only its own settings, and names itself when it is asked for another's. */
async function readSettings(
  client: KafkaClient,
  id: string,
  mayRetry = true,
): Promise<Pick<Identity, 'id' | 'settings'> | null> {
  if ((await client.versionOf('DESCRIBE_CONFIGS')) === null) return null
  const {
    results: [result],
  } = await client.send('DESCRIBE_CONFIGS', {
    resources: [{ resourceType: BROKER_RESOURCE, resourceName: id, configurationKeys: SETTINGS }],
    includeSynonyms: false,
  })
  if (result?.errorCode === 0)
    return {
      id,
      settings: Object.fromEntries(
        result.configs.flatMap(({ name, value }) =>
          value && SETTINGS.includes(name) ? [[name, value.slice(0, 2_000)]] : [],
        ),
      ),
    }
  const actual = /expected (\d{1,10})\b/.exec(result?.errorMessage ?? '')?.[1]
  return actual !== undefined && mayRetry ? readSettings(client, actual, false) : null
}

async function isServedAt(connection: MemberConnection, address: string, clusterId: string | null): Promise<boolean> {
  if (!isDialable(address)) return false
  const client = new KafkaClient(connection.openSibling(address))
  const isSame = readBrokers(client).then(
    (list) => list.clusterId === clusterId,
    () => false,
  )
  return withTimeoutOr(isSame, REACH_TIMEOUT_MS, false).finally(() => client.close())
}

export async function identify(client: KafkaClient, known: readonly KnownMember[]): Promise<Omit<Identity, 'mode'>> {
  const { connection } = client
  const { endpoint, access } = connection
  if ((await client.versionOf('METADATA')) === null) throw controllerPortError(endpoint)
  const list = await readBrokers(client).catch(async (error: unknown) => {
    if (access.auth !== null) throw error
    // A SASL listener just closes the connection. Only such a one rejects a mechanism as unsupported.
    const refusal = await client.send('SASL_HANDSHAKE', { mechanism: 'PLAIN' }).then(
      () => null,
      (each: unknown) => each,
    )
    const usesSasl = refusal === null || (refusal instanceof Error && refusal.message === 'UNSUPPORTED_SASL_MECHANISM')
    throw usesSasl ? new DriverError(authFailedError(endpoint, null)) : error
  })
  const { brokers, clusterId } = list
  // Redpanda commits by a majority, and lists dead replicas as in sync.
  if (clusterId?.startsWith('redpanda.')) connection.untested = untestedProduct('Redpanda', 'quorum')
  const aliases = [endpoint, ...(access.tunnels?.aliasesOf?.(endpoint) ?? [])]
  const [advertiser, rival] = new Set(aliases.flatMap((each) => advertisersOf(brokers, each)))
  if (rival !== undefined)
    throw new DriverError(
      connectionError(
        'bad-answer',
        'unknown',
        'members',
        t`Several brokers advertise ${endpoint}, so clients cannot reach a particular one.`,
        t`Give each broker its own address in advertised.listeners. A load balancer can serve only as the bootstrap address.`,
      ),
    )
  const likelyId =
    advertiser?.id ?? findMemberByAddress(known, endpoint)?.id ?? (brokers.length === 1 ? brokers[0]?.id : undefined)
  const { id = likelyId ?? null, settings = {} } = (await readSettings(client, likelyId ?? brokers[0]?.id ?? '0')) ?? {}
  const candidates = brokers.filter((each) => !each.isFenced && each.id === (id ?? each.id)).slice(0, TRIED_MAX)
  // In a pod, a broker is polled under a name that it does not advertise.
  const isOwnAddress =
    advertiser !== undefined ||
    known.some((each) => each.id === id && access.tunnels?.podAt && findMemberByAddress([each], endpoint))
  if (isOwnAddress || (id !== null && candidates.length === 0)) return { ...list, id, settings, isMisaddressed: false }
  const reached = await Promise.all(
    candidates.map(
      async ({ address }) => advertisersOf(brokers, address).length === 1 && isServedAt(connection, address, clusterId),
    ),
  )
  if (reached.includes(true)) return { ...list, id: null, settings, isMisaddressed: false }
  if (id === null) throw new DriverError(unreachableAddressError(candidates[0]?.address.slice(0, 300) ?? endpoint))
  return { ...list, id, settings, isMisaddressed: true }
}
