/** The members of all clusters, with the names that their hosts go by. */
import { addressHostOf, sshHostOf } from '#core/observe'
import type { ClustersModule } from '../clusters/module'
import type { PlacedMember } from './host-names'
import type { HostsModule } from './module'

interface Needs {
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
}

export const placedMembers = ({ clusters: { registry, placements }, hosts }: Needs): PlacedMember[] =>
  registry.list().flatMap(({ id: clusterId }) => {
    const services = new Map(hosts.members.inCluster(clusterId).map(({ nodeId, service }) => [nodeId, service.host]))
    return placements.membersOf(clusterId).map(({ id, host, endpoint }) => ({
      clusterId,
      nodeId: id,
      // The address of a pod names no machine.
      names: [services.get(id), host, host && addressHostOf(endpoint)].map((each) => each && sshHostOf(each)),
    }))
  })
