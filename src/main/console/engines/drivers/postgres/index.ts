/** The PostgreSQL driver. */
import type { ConnectionConfig, Driver } from '../../engine'
import { createSessionDriver } from '../../polling/session'
import * as inPods from './cloudnativepg'
import { clusterNameIn } from './cloudnativepg/address'
import { POSTGRES } from './description'
import { openSession } from './session'

const onHosts = createSessionDriver(POSTGRES, openSession)
const driverFor = ({ tunnels, options }: ConnectionConfig): Driver =>
  tunnels?.podAt !== undefined || clusterNameIn(options) !== undefined ? inPods : onHosts

export const connect: Driver['connect'] = (endpoint, access) => driverFor(access).connect(endpoint, access)
export const testConnection: Driver['testConnection'] = (endpoint, access, ...rest) =>
  driverFor(access).testConnection(endpoint, access, ...rest)
export { openCanary } from './canary'
export { entryProbe } from './entry-probe'
