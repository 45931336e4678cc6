/** The Patroni driver. */
import type { ConnectionTestStep } from '#contract/engines'
import type { ConnectionConfig, Driver } from '../../engine'
import { POLL_TIMEOUT_MS } from '../../limits'
import { usesTls } from '../../connection/tls-mode'
import { failedStep, passedStep, tlsStep } from '../../connection/transport'
import { databaseAccess, DatabaseConnection } from './database'
import { apiDriver, PatroniMember } from './member'

export { entryProbe, openCanary } from './database'

export const connect: Driver['connect'] = (endpoint, access) => new PatroniMember(endpoint, access)

async function databaseTlsSteps(endpoint: string, access: ConnectionConfig): Promise<ConnectionTestStep[]> {
  const own = await databaseAccess(access, access.dbAuth ?? null)
  return usesTls(endpoint, own) ? [tlsStep(endpoint, own)] : []
}

/** A failed database login is reported as a failed step. The cluster can still be attached. */
export const testConnection: Driver['testConnection'] = async (endpoint, access, greeting, deadlineMs) => {
  const driver = apiDriver(undefined, (deadlineMs - Date.now()) / 2)
  const { steps, outcome } = await driver.testConnection(endpoint, access, greeting, deadlineMs)
  const address = outcome.ok ? outcome.response.report.clientAddress : undefined
  if (address === undefined || access.dbAuth === undefined) return { steps, outcome }
  const database = new DatabaseConnection(address, access)
  const login = await database.poll(Math.max(POLL_TIMEOUT_MS, deadlineMs - Date.now()), [])
  database.close()
  const step = login.ok
    ? passedStep(address, 'auth', access.dbAuth.password === '' ? 'passed.user' : 'passed.password')
    : failedStep(address, { ...login.connectionError, step: 'auth' })
  const tls = login.ok ? await databaseTlsSteps(address, access) : []
  return { steps: [...steps, ...tls, step], outcome }
}

/** Returns the key that Patroni writes to its DCS when it bootstraps a cluster, in the default namespace. */
export function storeKeys(engineClusterId: string): { readonly key: string; readonly value: string } | null {
  const [, scope, system] = /^(.+) (\d+)$/.exec(engineClusterId) ?? []
  return scope === undefined || system === undefined
    ? null
    : { key: `/service/${scope}/initialize`.replace(/\/+/g, '/'), value: system }
}
