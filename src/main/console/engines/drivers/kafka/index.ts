import { withPort } from '../../attach/address'
import type { Driver } from '../../engine'
import { findMemberByAddress } from '../../polling/membership'
import { createSessionDriver } from '../../polling/session'
import { clusterOf } from './cluster'
import { ControllerPolls } from './controller'
import { KAFKA } from './description'
import { unreachableAddressError } from './identify'
import { hasRole } from './members'
import { BrokerSession } from './session'

const brokers = createSessionDriver(KAFKA, (connection) => new BrokerSession(connection))

export const { testConnection } = brokers

const ZOOKEEPER_PORT = 2181

export const storeEndpoints: NonNullable<Driver['storeEndpoints']> = ({ extras }) =>
  (
    String(extras['zookeeper.connect'] ?? '')
      .split('/')[0]
      ?.match(/[^,\s]+/g) ?? []
  ).map((host) => withPort(host, ZOOKEEPER_PORT))

export const connect: Driver['connect'] = (endpoint, access) => {
  const [broker, controller] = [brokers.connect(endpoint, access), new ControllerPolls(endpoint, access)]
  return {
    async poll(timeoutMs, known) {
      const member = findMemberByAddress(known, endpoint)
      if (member === undefined) return broker.poll(timeoutMs, known)
      const [{ id }, cluster, isBroker] = [
        member,
        clusterOf(access, member.notes?.['cluster'] ?? ''),
        hasRole(member, 'broker'),
      ]
      const result = await (isBroker ? broker.poll(timeoutMs, known) : controller.poll(cluster, id, timeoutMs, known))
      if (result.ok && (result.response.memberId ?? id) === id) return result
      cluster.onFailure(id, result.ok ? null : result.connectionError)
      return !result.ok && cluster.misaddressed.has(id)
        ? { ok: false, connectionError: unreachableAddressError(endpoint) }
        : result
    },
    close() {
      broker.close()
      controller.close()
    },
  }
}
