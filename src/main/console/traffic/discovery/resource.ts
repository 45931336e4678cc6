/** A service of the user's own: a name with its instances. */
import * as v from 'valibot'
import { messageWithHint } from '#contract/failure'
import { saying } from '#contract/issues'
import {
  CHECK_DURATION,
  checkThreshold,
  INSTANCES_MAX,
  instanceSchema,
  parseInstance,
  SERVICE_INSTANCES_MAX,
  serviceName,
  serviceTag,
  type Instance,
} from '#contract/discovery'
import type { SharedList } from '#contract/ha'
import { marked } from '#contract/marks'
import { STORED, type Spec } from '#contract/resources'
import { fail, formatExactly, ok, t, TextError, type Result } from '#core/base'
import { checkKeys, converting, duration, optional, required } from '#main/config/fields'
import { isMapping } from '#main/config/keys'
import { compact, type Mapping } from '#main/config/write'
import { defineResource, enabledKey, listSection, type StoredList } from '../../platform/resources'

export interface Service {
  readonly name: string
  readonly instances: readonly Instance[]
  readonly enabled?: boolean
}

const storedInstances = v.array(v.object({ id: v.string(), ...instanceSchema.entries, ...enabledKey }))
type StoredInstance = v.InferOutput<typeof storedInstances>[number]

const DESCRIPTION = 'Your own services, whose healthy instances resolve like members.'

const checkTime = duration(CHECK_DURATION)

const instanceKeys = v.strictObject({
  address: required(instanceSchema.entries.address, 'HOST:PORT, as clients reach it.'),
  tags: optional(v.array(serviceTag), 'Labels by which queries and routes select instances.'),
  check: optional(
    marked(v.string(), 'address'),
    'An HTTP address, tcp://HOST:PORT or none. Default: a TCP check of the address.',
  ),
  ttl: optional(checkTime, 'Instead of a check: the longest time between two heartbeats.'),
  interval: optional(checkTime, 'The time between two checks. Default: 2s.'),
  timeout: optional(checkTime, 'How long a check may take. Default: 2s.'),
  rise: optional(
    marked(checkThreshold, 'audited'),
    'The successes in a row after which it is healthy again. Default: 2.',
  ),
  fall: optional(marked(checkThreshold, 'audited'), 'The failures in a row after which it is unhealthy. Default: 2.'),
})

/** The name is a placeholder, which the service's entry replaces. */
const instance = v.pipe(
  instanceKeys,
  converting(({ ttl, interval, timeout, ...rest }: v.InferOutput<typeof instanceKeys>) => {
    const parsed = parseInstance({ ...rest, name: 'service', ttlMs: ttl, intervalMs: interval, timeoutMs: timeout })
    return parsed.ok ? parsed.value : new TextError(messageWithHint(parsed.error))
  }),
)

const service = v.pipe(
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
    ...enabledKey,
  }),
  v.transform((given): Service => ({
    ...given,
    instances: given.instances.map((each) => ({ ...each, name: given.name })).sort(byAddress),
  })),
)

const services = v.pipe(
  v.array(service),
  v.check(
    (all) => all.flatMap(({ instances }) => instances).length <= INSTANCES_MAX,
    saying(t`Specify at most ${INSTANCES_MAX} instances in total.`),
  ),
)

const byAddress = (one: Instance, other: Instance): number => (one.address < other.address ? -1 : 1)

export const instanceIdOf = ({ name, address }: Pick<Instance, 'name' | 'address'>): string => `${name}/${address}`

/** An instance that another server registered meanwhile does not enable its service. */
function servicesOf(stored: readonly StoredInstance[]): Service[] {
  const byName = new Map<string, Service>()
  for (const { id: _id, enabled, ...each } of stored.toSorted(byAddress)) {
    const known = byName.get(each.name) ?? { name: each.name, instances: [] }
    byName.set(each.name, { ...known, instances: [...known.instances, each], ...(enabled === false && { enabled }) })
  }
  return [...byName.values()].sort((one, other) => one.name.localeCompare(other.name))
}

/** Each instance is stored alone, so that two servers can register instances of one service at the same time. */
function byService(list: SharedList<StoredInstance>): StoredList<Service> {
  let last: { readonly from: readonly StoredInstance[]; readonly all: Service[] } | undefined
  return {
    ...list,
    get: () => (last = last?.from === list.get() ? last : { from: list.get(), all: servicesOf(list.get()) }).all,
    set: (all) =>
      list.set(
        all.flatMap(({ instances, enabled }) =>
          instances.map((each) => ({ id: instanceIdOf(each), ...each, ...(enabled === false && { enabled }) })),
        ),
      ),
  }
}

/** The query of a check's address may hold a secret. */
const withoutQuery = (url: string): string => url.replace(/\?.*/, `?${STORED}`)

/** Puts back the queries that a spec hides, each only for the same instance and URL. */
export function withStoredQueries(given: Service, previous: Service | undefined): Result<Service, 'invalid-input'> {
  const instances: Instance[] = []
  for (const each of given.instances) {
    const [{ check }, before] = [each, previous?.instances.find(({ address }) => address === each.address)?.check]
    if (check.kind !== 'http' || !check.url.includes(`?${STORED}`)) instances.push(each)
    else if (before?.kind === 'http' && withoutQuery(before.url) === check.url)
      instances.push({ ...each, check: { ...check, url: before.url } })
    else
      return fail(
        'invalid-input',
        t`No query string is stored for this health check of ${each.address}.`,
        t`Specify the health check’s full URL.`,
      )
  }
  return ok({ ...given, instances })
}

function instanceSpecOf({ address, tags, check }: Instance, shown: (url: string) => string): Mapping {
  if (check.kind === 'none' || check.kind === 'ttl')
    return compact({
      address,
      tags,
      ...(check.kind === 'ttl' ? { ttl: formatExactly(check.ttlMs) } : { check: 'none' }),
    })
  const { intervalMs, timeoutMs, rise, fall } = check
  const target = check.kind === 'http' ? shown(check.url) : check.address === address ? null : `tcp://${check.address}`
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

const specOf = ({ name, instances, enabled }: Service, shown = (url: string) => url): Spec => ({
  name,
  instances: instances.map((each) => instanceSpecOf(each, shown)),
  ...(enabled === false && { enabled }),
})

export const serviceResource = defineResource<Service, Service>({
  kind: 'service',
  plural: 'services',
  description: DESCRIPTION,
  schema: () => service,
  section: {
    ...listSection('services', DESCRIPTION, () => services),
    // The file has no other way to give a query, so an export has it.
    write: (stored, written, _variables, { document }) => {
      const names = new Set(stored.map(({ name }) => name))
      const own = servicesOf(document('services.json', storedInstances, []).get()).filter(({ name }) => names.has(name))
      return { services: [written['services'] ?? [], own.map((each) => specOf(each))].flat() }
    },
  },
  columns: ['instances'],
  stored: {
    file: 'services',
    open: (_document, openShared) => byService(openShared('services', storedInstances, { isEdited: true })),
  },
  key: ({ name }) => name,
  countMax: INSTANCES_MAX,
  sharing: 'all-servers',
  onDetach: 'keep',
  access: { read: 'read', write: 'admin', scope: 'console' },
  canDisable: true,
  entryOf: (parsed) => parsed,
  specOf: (entry) => specOf(entry, withoutQuery),
})
