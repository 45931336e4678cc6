/** A route: a port of HAProxy that leads to a cluster's members or a service's instances. */
import * as v from 'valibot'
import { saying } from '#contract/issues'
import { LISTEN_RULE } from '#contract/discovery'
import { marked } from '#contract/marks'
import {
  parseListen,
  ROUTE_LIMITS,
  routeFields,
  routeName,
  routeSchema,
  whyInconsistent,
  type Route,
} from '#contract/routes'
import { t, TextError } from '#core/base'
import {
  checkKeys,
  clusterReference,
  converting,
  filePath,
  optional,
  required,
  requireOneOf,
  type Source,
} from '#main/config/fields'
import { defineResource, enabledKey, isEnabled, listSection, type Clusters } from '../../platform/resources'

/** `id` is the name. */
export type StoredRoute = Route & { readonly id: string }
export type RouteSpec = v.InferOutput<ReturnType<typeof route>>

const DESCRIPTION = 'Ports of HAProxy that lead to the right member.'

const flag = marked(v.boolean(), 'audited')
const listen = v.pipe(
  marked(v.union([v.string(), v.number()], saying(LISTEN_RULE)), 'audited'),
  converting((given: string | number) => parseListen(String(given)) ?? new TextError(LISTEN_RULE)),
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
      fallback: optional(flag, 'Uses the primary while no replica qualifies.'),
      split: optional(routeFields.split.wrapped, "By tag, the percentage of a service's traffic."),
      http: optional(flag, 'Balances HTTP requests instead of TCP connections.'),
      check: optional(flag, 'Whether HAProxy checks the members itself. Default: true.'),
      host: optional(routeFields.host.wrapped, "The SSH host of the proxy. Default: the server's machine."),
      copyKey: optional(flag, "Copies the cluster's client key to `host`, for the proxy's checks."),
      sshConfig: optional(filePath(source), "An SSH configuration other than the user's own."),
      serveAs: optional(routeFields.serveAs.wrapped, 'Accepts only callers of the mesh, under this identity.'),
      callAs: optional(routeFields.callAs.wrapped, 'Calls the identity `service` through the mesh, under this one.'),
      ...enabledKey,
    }),
    requireOneOf('cluster', 'service'),
    checkKeys((entries) => {
      const mistake =
        'cluster' in entries && 'service' in entries
          ? t`Specify either cluster or service.`
          : whyInconsistent(entries, 'service' in entries)
      return mistake === null ? [] : [[null, mistake]]
    }),
  )

const routesSection = (source: Source) =>
  v.pipe(
    v.array(route(source)),
    v.maxLength(ROUTE_LIMITS.routesMax),
    v.checkItems(
      (each, index, all) =>
        !isEnabled(each) ||
        all.findIndex((other) => isEnabled(other) && other.listen === each.listen && other.host === each.host) ===
          index,
      saying(t`Another route listens on the same address.`),
    ),
  )

/** A declared route whose cluster is not attached waits for it, and its proxy goes on. */
export const storedRouteOf = ({ cluster, ...fields }: RouteSpec, clusters: Clusters): StoredRoute =>
  cluster === undefined
    ? { id: fields.name, ...fields, clusterId: null, to: 'any' }
    : { id: fields.name, to: 'primary', ...fields, clusterId: clusters.idOf(cluster) ?? cluster }

export const routeResource = defineResource<RouteSpec, StoredRoute>({
  kind: 'route',
  plural: 'routes',
  description: DESCRIPTION,
  schema: route,
  section: listSection('routes', DESCRIPTION, routesSection),
  columns: ['listen', 'host', 'cluster', 'service', 'to'],
  stored: { file: 'routes', entry: v.object({ id: v.string(), ...routeSchema.entries }) },
  key: ({ name }) => name,
  countMax: ROUTE_LIMITS.routesMax,
  sharing: 'all-servers',
  onDetach: 'keep',
  access: { read: 'read', write: 'admin', scope: 'console' },
  canDisable: true,
  startsProcesses: true,
  entryOf: storedRouteOf,
  specOf: ({ id: _id, name, clusterId, to, ...others }, clusters) => ({
    name,
    ...(clusterId !== null && { cluster: clusters.nameOf(clusterId), to }),
    ...others,
  }),
})
