/** The driver of Patroni. */
import type { Driver } from '../engine'
import { OBSERVE_TIMEOUT_MS } from '../limits'
import { failedStep, passed } from '../transport'
import { Database } from './database'
import { apiDriver, PatroniMember } from './member'

export { openCanary } from './database'

export const connect: Driver['connect'] = (endpoint, access) => new PatroniMember(endpoint, access)

/** A database login that fails is a failed step. The cluster can be attached all the same. */
export const examine: Driver['examine'] = async (endpoint, access, greeting, deadlineMs) => {
  const { steps, outcome } = await apiDriver().examine(endpoint, access, greeting, deadlineMs)
  const address = outcome.ok ? outcome.answer.said.clientAddress : undefined
  if (address === undefined || access.dbAuth === undefined) return { steps, outcome }
  const database = new Database(address, access)
  const login = await database.ask(Math.max(OBSERVE_TIMEOUT_MS, deadlineMs - Date.now()), [])
  database.close()
  const step = login.ok
    ? passed(address, 'auth', access.dbAuth.password === '' ? 'passed.user' : 'passed.password')
    : failedStep(address, { ...login.trouble, step: 'auth' })
  return { steps: [...steps, step], outcome }
}

/** The key that Patroni writes to its store when it creates a cluster, in the default namespace. */
export function storeKeys(engineClusterId: string): { readonly key: string; readonly value: string } | null {
  const [, scope, system] = /^(.+) (\d+)$/.exec(engineClusterId) ?? []
  return scope === undefined || system === undefined
    ? null
    : { key: `/service/${scope}/initialize`.replace(/\/+/g, '/'), value: system }
}
