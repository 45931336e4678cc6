/** Whether a newcomer needs nothing that a person has not already approved outside any page. Pure. */
import { isLoopbackHost } from '#contract/loopback'
import { isControlled, type Service } from '#contract/operation-settings'
import { sshHostOf } from '#core/observe'
import { splitEndpoint } from '../repair/address'
import type { Newcomer } from '../verb'

/** A member of any cluster that has host access. */
export interface Hosted {
  readonly clusterId: string
  readonly endpoint: string
  readonly service: Service
}

/**
 * Commands must be approved on its host already, and its address must be one by which that host is known. Its own
 * commands must be those of a member of its cluster, and must not control another server on that host.
 */
export function isAlreadyApproved(clusterId: string, newcomer: Newcomer, members: readonly Hosted[]): boolean {
  const { host, sshConfig, start, stop, dataDir, configFile } = newcomer.service
  const address = splitEndpoint(newcomer.endpoint).host
  const controlled = members.filter(({ service }) => isControlled(service) && service.daemon === undefined)
  const neighbours = controlled.filter(({ service }) => service.host === host && service.sshConfig === sshConfig)
  const namesHost = (each: Hosted): boolean =>
    [splitEndpoint(each.endpoint).host, sshHostOf(host)].some((name) => name.toLowerCase() === address) &&
    // Another cluster's loopback may be the far end of a tunnel.
    (!isLoopbackHost(address) || each.clusterId === clusterId)
  const isModel = (each: Hosted): boolean =>
    each.clusterId === clusterId && each.service.start === start && each.service.stop === stop
  return (
    (dataDir ?? configFile) === undefined &&
    controlled.some(isModel) &&
    neighbours.some(namesHost) &&
    neighbours.every(({ service }) => service.stop !== stop)
  )
}
