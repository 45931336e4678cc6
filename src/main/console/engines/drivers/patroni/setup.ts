/** The roles in Patroni's PostgreSQL, and the store that a member's configuration file names. */
import { parseDocument } from 'yaml'
import { t, TextError } from '#core/base'
import { splitEndpoint } from '../../connection/transport'
import { parseAddress, withPort } from '../../attach/address'
import type { EngineSetup } from '../../engine'
import { FEATURES, orClose, type StoreAddress } from '../../setup'
import { connect, SETUP as POSTGRES } from '../postgres/setup'
import { databaseAccess } from './database'
import { firstValue } from './discovery'

const STORES = [
  { section: 'etcd3', engine: 'etcd', port: 2379 },
  { section: 'etcd', engine: 'etcd', port: 2379 },
  { section: 'consul', engine: 'consul', port: 8500 },
  { section: 'zookeeper', engine: 'zookeeper', port: 2181 },
]

function parse(text: string): StoreAddress | null {
  const file = parseDocument(text)
  const store = STORES.find(({ section }) => file.has(section))
  const option = (...names: string[]) => firstValue(file, ...names.map((name) => `${store?.section}.${name}`))
  const configured = option('hosts', 'host', 'url', 'proxy')
  if (store === undefined || configured === undefined) return null
  return {
    engine: store.engine,
    endpoints: configured
      .split(',')
      .flatMap((each) => parseAddress(each.trim(), [])?.hosts ?? each.trim())
      .map((host) => withPort(host, option('port') ?? store.port)),
    isSecure:
      option('protocol', 'scheme') === 'https' || option('use_ssl') === 'true' || configured.startsWith('https:'),
  }
}

export const SETUP: EngineSetup = {
  separator: POSTGRES.separator,
  script: POSTGRES.script,
  // Patroni promotes and rewinds with its own superuser, so the login for changes only ends sessions.
  grants: (logins) =>
    POSTGRES.grants(logins).filter(({ role, buys }) => role !== 'operator' || !buys || buys === FEATURES.sessions),
  hasApiOperator: true,
  operationsNote: t`If Patroni has restapi.authentication, that login must be the cluster’s own login or the login for changes.`,
  administrator: {
    usualName: 'postgres',
    async connect({ endpoint, clientAddress }, access) {
      if (clientAddress === undefined) throw new TextError(t`${endpoint} does not report a PostgreSQL address.`)
      const login = await databaseAccess(access, access.auth)
      const tunnel = access.tunnels?.open(splitEndpoint(clientAddress)) ?? null
      const connection = await orClose(connect({ endpoint: clientAddress }, { ...login, tunnel }), tunnel)
      return {
        ...connection,
        close() {
          connection.close()
          tunnel?.close()
        },
      }
    },
  },
  store: {
    engines: STORES.map(({ engine }) => engine),
    filter: `/^[^ #]/ { inside = /^"?(${STORES.map(({ section }) => section).join('|')})"? *:/ } inside && !/^ *(password|token) *:/`,
    parse,
  },
}
