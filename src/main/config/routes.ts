/** The section `routes`: ports of HAProxy that lead to a cluster's members or a service's instances. */
import * as v from 'valibot'
import { LISTEN_RULE } from '../../contract/discovery'
import { parseListen, ROUTE_LIMITS, routeFields, routeName, whyInconsistent, type Route } from '../../contract/routes'
import {
  checkKeys,
  clusterReference,
  converting,
  filePath,
  optional,
  required,
  requireOneOf,
  type Source,
} from './fields'

const listen = v.pipe(
  v.union([v.string(), v.number()], LISTEN_RULE),
  converting((given: string | number) => parseListen(String(given)) ?? new Error(LISTEN_RULE)),
)

const route = (source: Source) =>
  v.pipe(
    v.strictObject({
      name: required(routeName, 'Lower-case letters, digits and dashes.'),
      cluster: optional(clusterReference(source), 'The cluster that it leads to.'),
      service: optional(routeFields.service.wrapped, 'Or the registered service that it leads to.'),
      listen: required(listen, 'A port, or an IP address with a port. A port alone is on 127.0.0.1.'),
      to: optional(routeFields.to, "Which of the cluster's members. Default: primary."),
      group: optional(routeFields.group.wrapped, 'The shard, queue or stream, in a cluster of many groups.'),
      maxLag: optional(routeFields.maxLag.wrapped, 'Leaves out replicas that lag more: 5s, 16MB or 1000entries.'),
      fallback: optional(v.boolean(), 'Uses the primary while no replica qualifies.'),
      split: optional(routeFields.split.wrapped, "By tag, the percentage of a service's traffic."),
      http: optional(v.boolean(), 'Balances HTTP requests instead of TCP connections.'),
      check: optional(v.boolean(), 'Whether HAProxy checks the members itself. Default: true.'),
      host: optional(routeFields.host.wrapped, "The SSH host of the proxy. Default: the server's machine."),
      copyKey: optional(v.boolean(), "Copies the cluster's client key to `host`, for the proxy's checks."),
      sshConfig: optional(filePath(source), "An SSH configuration other than the user's own."),
      serveAs: optional(routeFields.serveAs.wrapped, 'Accepts only callers of the mesh, under this identity.'),
      callAs: optional(routeFields.callAs.wrapped, 'Calls the identity `service` through the mesh, under this one.'),
    }),
    requireOneOf('cluster', 'service'),
    checkKeys((entries) => {
      const mistake =
        'cluster' in entries && 'service' in entries
          ? 'Give either cluster or service.'
          : whyInconsistent(entries, 'service' in entries)
      return mistake === null ? [] : [[null, mistake]]
    }),
  )

export const routesSection = (source: Source) =>
  v.pipe(
    v.array(route(source)),
    v.maxLength(ROUTE_LIMITS.routesMax),
    v.checkItems(
      (each, index, all) =>
        all.findIndex((other) => other.listen === each.listen && other.host === each.host) === index,
      'Another route listens on the same address.',
    ),
  )

/** Returns a stored route as the file would declare it. */
export const exportRoute = ({ name, clusterId: _id, to, ...others }: Route, cluster: string | null): object => ({
  name,
  ...(cluster !== null && { cluster, to }),
  ...others,
})
