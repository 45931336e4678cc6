/** The routes of service discovery. */
import * as v from 'valibot'
import {
  CONSUL_NODE,
  instanceAddress,
  parseInstance,
  parseLagLimit,
  parseListenAddress,
  serviceName,
  serviceTag,
  type DiscoveryName,
  type Query,
} from '#contract/discovery'
import { groupId } from '#contract/fields'
import { lookUpCluster, parseDuration, type Result } from '#core/base'
import { SERVICE_ROLES } from '#core/observe'
import { publicAnswer, publicInstance } from '../../public-json/discovery'
import { clusterNamed } from './clusters'
import { ApiError, described, route, type Call } from './route'

function valid<Value>(parsed: Result<Value>): Value {
  if (!parsed.ok) throw new ApiError({ ...parsed.error, code: 'invalid-input' })
  return parsed.value
}

const text = v.pipe(v.string(), v.maxLength(2_048))
const optional = <Schema extends v.GenericSchema>(schema: Schema, description: string) =>
  v.exactOptional(described(schema, description))
const milliseconds = (given: string | undefined): number | undefined =>
  given === undefined ? undefined : valid(parseDuration(given))

const role = v.picklist(SERVICE_ROLES)
const candidate = { id: v.string(), name: v.string(), reason: v.string() }
const ANSWER = {
  addresses: v.array(v.string()),
  isStale: v.boolean(),
  reason: v.string(),
  via: v.nullable(v.string()),
  endpoints: v.array(v.looseObject({ ...candidate, address: v.string(), role: v.string() })),
  excluded: v.array(v.looseObject({ ...candidate, address: v.nullable(v.string()) })),
}
const INSTANCE = v.looseObject({
  name: v.string(),
  address: v.string(),
  tags: v.array(v.string()),
  health: v.picklist(['passing', 'failing', 'pending']),
})
const listener = v.nullable(v.object({ host: v.string(), port: v.number() }))
const STATUS = {
  dns: listener,
  checks: listener,
  consul: v.nullable(v.looseObject({ url: v.string(), node: v.string() })),
  errors: v.record(v.string(), v.string()),
  declared: v.array(v.string()),
}

function serviceNamed(name: string): string {
  const parsed = v.safeParse(serviceName, name)
  if (parsed.success) return parsed.output
  throw new ApiError({ code: 'not-found', message: 'There is no such service.', hint: 'GET /services lists them.' })
}

/** Returns one target group for each member, since labels apply to a whole group. */
async function targetGroups(call: Call, { label, name, clusterId }: DiscoveryName, query: Query, listsAll: boolean) {
  const { endpoints, excluded, isStale } = await call('discovery.resolve', query)
  const others = listsAll ? excluded.map((each) => ({ ...each, role: 'none', tags: [] })) : []
  return [...endpoints, ...others].flatMap((each) => {
    const labels = {
      name: label,
      [clusterId === null ? 'service' : 'cluster']: name,
      member: each.name,
      role: each.role,
      tags: each.tags.length === 0 ? '' : `,${each.tags.join(',')},`,
      stale: String(isStale),
    }
    const entries = Object.entries(labels).map(([key, value]) => [`__meta_quorate_${key}`, value] as const)
    return each.address === null ? [] : [{ targets: [each.address], labels: Object.fromEntries(entries) }]
  })
}

export const DISCOVERY_ROUTES = [
  route({
    id: 'resolveCluster',
    method: 'GET',
    path: '/clusters/{name}/resolve',
    summary: 'The client addresses of the primary or the replicas, as `quorate resolve`',
    through: 'discovery.resolve',
    query: {
      role: optional(role, 'Default: primary.'),
      group: optional(groupId, 'The queue, shard or stream, in a cluster of several.'),
      maxLag: optional(text, 'The lag limit of replicas, such as 5s, 16MB or 1000entries.'),
    },
    response: ANSWER,
    handle: async ({ call, parameter, query: { maxLag, ...query } }) => {
      const { id: clusterId } = await clusterNamed(call, parameter)
      const limit = maxLag !== undefined && { maxLag: valid(parseLagLimit(maxLag)) }
      return publicAnswer(await call('discovery.resolve', { clusterId, role: 'primary', ...query, ...limit }))
    },
  }),
  route({
    id: 'listInstances',
    method: 'GET',
    path: '/services',
    summary: 'The instances of all services, with their health',
    through: 'services.list',
    response: { instances: v.array(INSTANCE) },
    handle: async ({ call }) => ({ instances: (await call('services.list', {})).map(publicInstance) }),
  }),
  route({
    id: 'registerInstance',
    method: 'POST',
    path: '/services',
    summary: 'Register an instance of a service, or replace the one at that address',
    through: 'services.register',
    body: {
      name: text,
      address: described(text, 'HOST:PORT'),
      tags: v.exactOptional(v.array(text)),
      check: optional(text, 'An HTTP address, tcp://HOST:PORT or none. Default: a TCP check of the address.'),
      ttl: optional(text, 'Instead of a check: the longest time between two heartbeats, such as 30s.'),
      interval: v.exactOptional(text),
      timeout: v.exactOptional(text),
      rise: v.exactOptional(v.number()),
      fall: v.exactOptional(v.number()),
    },
    status: 201,
    response: { instance: INSTANCE },
    handle: async ({ call, body: { ttl, interval, timeout, ...draft } }) => {
      const times = { ttlMs: milliseconds(ttl), intervalMs: milliseconds(interval), timeoutMs: milliseconds(timeout) }
      return { instance: publicInstance(await call('services.register', valid(parseInstance({ ...draft, ...times })))) }
    },
  }),
  route({
    id: 'deregisterInstances',
    method: 'DELETE',
    path: '/services/{service}',
    summary: 'Deregister the instance at `?address=`, or the whole service',
    through: 'services.deregister',
    query: { address: v.exactOptional(instanceAddress) },
    response: { deregistered: v.array(v.string()) },
    handle: async ({ call, parameter, query }) => ({
      deregistered: await call('services.deregister', { name: serviceNamed(parameter), ...query }),
    }),
  }),
  route({
    id: 'sendHeartbeat',
    method: 'POST',
    path: '/services/{service}/heartbeat',
    summary: 'Keep an instance with a TTL healthy',
    through: 'services.heartbeat',
    body: { address: instanceAddress },
    response: { instance: INSTANCE },
    handle: async ({ call, parameter, body }) => ({
      instance: publicInstance(await call('services.heartbeat', { name: serviceNamed(parameter), ...body })),
    }),
  }),
  route({
    id: 'resolveService',
    method: 'GET',
    path: '/services/{service}/resolve',
    summary: 'The addresses of the healthy instances',
    through: 'discovery.resolve',
    query: { tag: v.exactOptional(serviceTag) },
    response: ANSWER,
    handle: async ({ call, parameter, query }) =>
      publicAnswer(await call('discovery.resolve', { service: serviceNamed(parameter), ...query })),
  }),
  route({
    id: 'getDiscovery',
    method: 'GET',
    path: '/discovery',
    summary: 'Where DNS and the HTTP checks listen, and the Consul that is published to',
    through: 'discovery.status',
    response: STATUS,
    handle: ({ call }) => call('discovery.status', {}),
  }),
  route({
    id: 'configureDiscovery',
    method: 'POST',
    path: '/discovery',
    summary: 'Turn those on, or off with null',
    through: 'discovery.configure',
    body: {
      dns: optional(v.nullable(text), 'IP:PORT, or a port on loopback.'),
      checks: optional(v.nullable(text), 'IP:PORT, or a port on loopback.'),
      consul: v.exactOptional(
        v.nullable(v.strictObject({ url: text, node: v.exactOptional(text), token: v.exactOptional(text) })),
      ),
    },
    response: STATUS,
    handle: ({ call, body: { dns, checks, consul } }) =>
      call('discovery.configure', {
        ...(dns !== undefined && { dns: dns === null ? null : valid(parseListenAddress(dns)) }),
        ...(checks !== undefined && { checks: checks === null ? null : valid(parseListenAddress(checks)) }),
        ...(consul !== undefined && { consul: consul && { node: CONSUL_NODE, ...consul } }),
      }),
  }),
  route({
    id: 'listTargets',
    method: 'GET',
    path: '/discovery/prometheus',
    summary: "Targets for Prometheus' `http_sd_configs`",
    through: 'discovery.names',
    query: {
      name: optional(text, 'Only this cluster or service.'),
      role: optional(role, 'Default: any.'),
      all: optional(v.picklist(['true', 'false']), 'Also the members that do not qualify, with the role none.'),
    },
    response: {},
    list: v.object({ targets: v.array(v.string()), labels: v.record(v.string(), v.string()) }),
    handle: async ({ call, query: { name, role: wanted = 'any', all } }) => {
      const names = (await call('discovery.names', {})).map((each) => ({ ...each, id: each.label }))
      const named = name === undefined ? undefined : lookUpCluster(names, name)
      // A service that is deregistered has no targets. After an error, Prometheus would keep the old ones.
      const chosen = names.filter((each) => name === undefined || each === named)
      const groups = []
      for (const each of chosen) {
        const { label: service, clusterId, needsGroup } = each
        if (wanted !== 'any' && (clusterId === null || needsGroup)) continue
        const query = clusterId === null ? { service } : { clusterId, role: wanted }
        groups.push(...(await targetGroups(call, each, query, all === 'true')))
      }
      return groups
    },
  }),
]
