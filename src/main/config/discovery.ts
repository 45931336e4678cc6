/** The sections `discovery` and `services`. */
import * as v from 'valibot'
import {
  CHECK_DURATION,
  checkThreshold,
  CONSUL_NODE,
  httpUrl,
  instanceAddress,
  INSTANCES_MAX,
  LISTEN_RULE,
  parseInstance,
  parseListenAddress,
  SERVICE_INSTANCES_MAX,
  serviceName,
  serviceTag,
  type Instance,
} from '../../contract/discovery'
import { formatAddress, isTokenText } from '../../contract/loopback'
import { formatExactly, type Result } from '../../core/base'
import type { DeclaredPublishing, StoredPublishing } from '../console/traffic/discovery'
import {
  checkKeys,
  converting,
  duration,
  optional,
  required,
  secretKeys,
  secretOf,
  textFile,
  type Source,
} from './fields'
import { isMapping } from './keys'
import { compact, type Mapping, type Variables } from './write'

const orError = <Value>(parsed: Result<Value>): Value | Error =>
  parsed.ok ? parsed.value : new Error(`${parsed.error.message} ${parsed.error.hint ?? ''}`)

const listen = v.pipe(
  v.union([v.string(), v.number()], LISTEN_RULE),
  converting((given: string | number) => orError(parseListenAddress(String(given)))),
)

export const discoverySection = (source: Source) =>
  v.pipe(
    v.strictObject({
      dns: optional(listen, 'Serves the zone quorate on this IP:PORT, or on this port of 127.0.0.1.'),
      checks: optional(listen, 'Serves the 200-or-503 checks on this IP:PORT, or on this port of 127.0.0.1.'),
      consul: optional(
        v.strictObject({
          url: required(httpUrl, "The address of Consul's HTTP API."),
          node: optional(serviceName, `The external node that holds the entries. Default: ${CONSUL_NODE}.`),
          ...secretKeys(source, 'token', 'an ACL token', (token) => (isTokenText(token) ? null : 'That is no token.')),
          caFile: optional(textFile(source), "The authority of Consul's certificate. Default: those of the system."),
        }),
        "Publishes the answers into Consul's catalog.",
      ),
    }),
    v.transform(({ consul, ...listeners }): DeclaredPublishing => ({
      ...listeners,
      ...(consul && {
        consul: {
          url: consul.url,
          node: consul.node ?? CONSUL_NODE,
          token: secretOf(consul, 'token') ?? null,
          ...(consul.caFile && { ca: consul.caFile.text }),
        },
      }),
    })),
  )

const checkTime = duration(CHECK_DURATION)

const instanceKeys = v.strictObject({
  address: required(instanceAddress, 'HOST:PORT, as clients reach it.'),
  tags: optional(v.array(serviceTag), 'Labels by which queries and routes select instances.'),
  check: optional(v.string(), 'An HTTP address, tcp://HOST:PORT or none. Default: a TCP check of the address.'),
  ttl: optional(checkTime, 'Instead of a check: the longest time between two heartbeats.'),
  interval: optional(checkTime, 'The time between two checks. Default: 2s.'),
  timeout: optional(checkTime, 'How long a check may take. Default: 2s.'),
  rise: optional(checkThreshold, 'The successes in a row after which it is healthy again. Default: 2.'),
  fall: optional(checkThreshold, 'The failures in a row after which it is unhealthy. Default: 2.'),
})

/** The name is a placeholder, which the service's entry replaces. */
const instance = v.pipe(
  instanceKeys,
  converting(({ ttl, interval, timeout, ...rest }: v.InferOutput<typeof instanceKeys>) =>
    orError(parseInstance({ ...rest, name: 'service', ttlMs: ttl, intervalMs: interval, timeoutMs: timeout })),
  ),
)

export const servicesSection = v.pipe(
  v.array(
    v.strictObject({
      name: required(serviceName, 'Its DNS label.'),
      instances: required(
        v.pipe(
          v.array(instance),
          v.minLength(1),
          v.maxLength(SERVICE_INSTANCES_MAX),
          checkKeys(function* (list) {
            const addresses = Object.values(list).map((each) => (isMapping(each) ? each['address'] : undefined))
            for (const [index, address] of addresses.entries())
              if (address !== undefined && addresses.indexOf(address) < index)
                yield [[index, 'address'], 'The service already has an instance at this address.']
          }),
        ),
        'Where it runs.',
      ),
    }),
  ),
  v.transform((services): Instance[] =>
    services.flatMap(({ name, instances }) => instances.map((each) => ({ ...each, name }))),
  ),
  v.maxLength(INSTANCES_MAX, `Give at most ${INSTANCES_MAX} instances in all.`),
)

/** Returns the section `discovery` for the stored settings, apart from the `declared` keys. */
export const exportPublishing = (
  { dns, checks, consul, consulToken }: StoredPublishing,
  declared: readonly string[],
  variables: Variables,
): Mapping =>
  compact({
    dns: dns && formatAddress(dns.host, dns.port),
    checks: checks && formatAddress(checks.host, checks.port),
    consul:
      consul === null || declared.includes('consul')
        ? null
        : { ...consul, ...(consulToken.kind !== 'none' && variables.reference('token', 'consul')) },
  })

function exportInstance({ address, tags, check }: Instance): Mapping {
  if (check.kind === 'none' || check.kind === 'ttl')
    return compact({
      address,
      tags,
      ...(check.kind === 'ttl' ? { ttl: formatExactly(check.ttlMs) } : { check: 'none' }),
    })
  const { intervalMs, timeoutMs, rise, fall } = check
  const target = check.kind === 'http' ? check.url : `tcp://${check.address}`
  return compact({
    address,
    tags,
    check: target,
    interval: formatExactly(intervalMs),
    timeout: formatExactly(timeoutMs),
    rise,
    fall,
  })
}

/** Returns the entries of the section `services` for registered instances. */
export const exportServices = (instances: readonly Instance[]): Mapping[] =>
  [...new Set(instances.map(({ name }) => name))].map((name) => ({
    name,
    instances: instances.filter((each) => each.name === name).map(exportInstance),
  }))
