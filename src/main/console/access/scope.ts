/** Runs a request for a caller that is limited to some clusters. */
import type { ViewChange } from '#contract/clusters'
import type { Sees } from '#contract/define'
import { fullNameOf, siteOf } from '#contract/sites'
import { fail, nameKey, ok, t, type Result } from '#core/base'
import type { Caller, Narrowing, Request } from '#wire/handlers'
import { isObject, textAt } from './details'
import { mask, maskFailure, type Masking } from './masking'
import type { SitePorts } from './site-access'

export interface ScopePorts extends Pick<SitePorts, 'siteOfInput'> {
  /** The attached, managed and detached clusters. */
  readonly clusters: () => readonly { readonly id: string; readonly name: string }[]
  readonly clustersAt: (site: string) => Masking['linked']
  /** `SITE/NAME` for a cluster of a site. */
  readonly nameOf: (clusterId: string) => string | undefined
  readonly dependencyOf: (clusterId: string) => string | null
  /** The cluster of a plan or of a request for approval. */
  readonly clusterOfPlan: (planId: string) => string | null
  readonly clusterOfSilence: (silenceId: string) => string | null
  readonly clustersOfIncident: (incidentId: string) => readonly string[]
}

/** The most entries that are read to fill a page with visible ones. */
const SCANNED_MAX = 100_000

/** The same as for something that does not exist, so that a refusal reveals nothing. */
const NOT_FOUND = fail(
  'not-found',
  t`There is no such item in the clusters that you can access.`,
  t`The item may have been removed.`,
)

/** Returns the clusters that an input refers to, its own first. Null: something unknown, or about all clusters. */
export function clustersNamedBy(input: unknown, ports: ScopePorts): (string | null)[] {
  const at = (path: string, resolve = (id: string): string | null => id): (string | null)[] => {
    const id = textAt(input, path)
    return id === undefined ? [] : [resolve(id)]
  }
  return [
    ...at('clusterId'),
    ...at('filter.clusterId'),
    ...at('id', ports.clusterOfPlan),
    ...at('alertId', (id) => id.split('/')[0] ?? null),
    ...at('silenceId', ports.clusterOfSilence),
    ...at('on'),
    ...at('replaces', ports.clusterOfSilence),
  ]
}

function maskingFor(
  { clusters: names, clusterIds }: Caller,
  ports: ScopePorts,
): Required<Omit<Masking, 'linked'>> & { readonly links: () => Masking } {
  const [keys, ids] = [new Set(names?.map(nameKey)), clusterIds && new Set(clusterIds)]
  // Names are looked up each time, because a stream outlives a change of them.
  const keyOf = (clusterId: string): string => nameKey(ports.nameOf(clusterId) ?? '')
  const seesName = (name: string): boolean =>
    keys.has(nameKey(name)) || (clusterIds ?? []).some((id) => keyOf(id) === nameKey(name))
  const sees: Sees = (clusterId) =>
    ids && siteOf(clusterId ?? '') === null ? ids.has(clusterId ?? '') : keys.has(keyOf(clusterId ?? ''))
  const bySite = new WeakMap<object, Masking>()
  // The dependencies at a site are unknown here, so each of its hidden clusters counts as linked.
  const at = (site: string): Masking => {
    const [clusters, seesThere] = [ports.clustersAt(site), (name: string) => seesName(fullNameOf({ site, name }))]
    const known = bySite.get(clusters)
    const masking = known ?? { sees, seesName: seesThere, linked: clusters.filter(({ name }) => !seesThere(name)) }
    bySite.set(clusters, masking)
    return masking
  }
  const links = (): Masking => {
    const ends = ports.clusters().flatMap(({ id }) => {
      const on = ports.dependencyOf(id)
      return on === null || sees(id) === sees(on) ? [] : [sees(id) ? on : id]
    })
    return { sees, seesName, at, linked: [...new Set(ends)].map((id) => ({ id, name: ports.nameOf(id) ?? id })) }
  }
  return { sees, seesName, at, links }
}

/** A list is cut to its limit before it is filtered, so this reads on until the limit is filled. */
async function readPage(
  input: Record<string, unknown> & { readonly limit: number },
  run: (narrowing: Narrowing) => Promise<Result<unknown>>,
  show: (value: unknown) => unknown,
): Promise<Result<unknown>> {
  for (let limit = input.limit; ; limit *= 10) {
    const result = await run({ input: { ...input, limit } })
    if (!result.ok) return result
    const shown = show(result.value)
    if (!Array.isArray(result.value) || !Array.isArray(shown)) return ok(shown)
    if (shown.length >= input.limit || result.value.length < limit || limit * 10 > SCANNED_MAX)
      return ok(shown.slice(0, input.limit))
  }
}

/** What each audience sees of the payloads that are being sent. Names may change, so it lasts for one microtask. */
const shownPayloads = new Map<unknown, Map<string, unknown>>()

/** A frozen payload goes to many viewers. Those with the same clusters share one frozen copy, which is encoded once. */
function oncePerAudience(payload: unknown, audience: string, narrow: () => unknown): unknown {
  if (!Object.isFrozen(payload)) return narrow()
  if (shownPayloads.size === 0) queueMicrotask(() => shownPayloads.clear())
  const byAudience = shownPayloads.get(payload) ?? new Map<string, unknown>()
  shownPayloads.set(payload, byAudience)
  if (!byAudience.has(audience)) byAudience.set(audience, Object.freeze(narrow()))
  return byAudience.get(audience)
}

/** Returns why a request is outside the caller's clusters, or null. */
export function scopeRefusal({ definition, input, caller }: Request, ports: ScopePorts): Result<never> | null {
  const { scope } = definition
  if (!caller.clusters || scope === 'public') return null
  const { sees } = maskingFor(caller, ports)
  const incidentId = scope === 'cluster' ? textAt(input, 'incidentId') : undefined
  const incident = incidentId === undefined ? [] : ports.clustersOfIncident(incidentId)
  const named = [...clustersNamedBy(input, ports), ...incident]
  const isForAll = isObject(input) && input['clusterId'] === null
  if (scope !== null && scope !== 'console') {
    if (!named.every(sees) || (incidentId !== undefined && incident.length === 0)) return NOT_FOUND
    if (scope !== 'cluster' || (named.length > 0 && !isForAll)) return null
  }
  return fail(
    'forbidden',
    t`This applies to the whole console, but your access is limited to some clusters.`,
    scope === 'cluster' ? t`Specify one of your clusters.` : t`Ask an administrator of this console.`,
  )
}

/** Runs a request that has no `scopeRefusal`, and returns the part of its result that the caller may see. */
export async function runInScope(
  { name, definition, input, caller }: Request,
  run: (narrowing?: Narrowing) => Promise<Result<unknown>>,
  ports: ScopePorts,
): Promise<Result<unknown>> {
  const { scope } = definition
  if (!caller.clusters || scope === 'public' || !isObject(input)) return run()
  const { sees, at, links } = maskingFor(caller, ports)
  const show = (value: unknown): unknown => (typeof scope === 'function' ? scope(value, sees) : value)
  const target = ports.siteOfInput(input)
  const site = target.ok && definition.isForwarded ? target.value : null
  const masking = site === null ? links : () => at(site)
  if (definition.kind === 'stream') {
    const named = clustersNamedBy(input, ports)
    // Views are most of the traffic.
    const needsMask = (item: unknown): boolean => {
      const on = definition.carriesViews ? ports.dependencyOf((item as ViewChange).clusterId) : undefined
      return on === undefined || (on !== null && !sees(on))
    }
    const audience = JSON.stringify([name, input, caller.clusters.map(nameKey).sort(), caller.clusterIds?.toSorted()])
    return run({
      item: (payload) =>
        oncePerAudience(payload, audience, () => {
          const shown = named.every(sees) ? show(payload) : undefined
          return shown !== undefined && needsMask(shown) ? mask(shown, masking()) : shown
        }),
      end: (failure) => maskFailure(failure, masking()),
    })
  }
  // A request to a site names one visible cluster, and the site would refuse a higher limit.
  const { filter, limit }: Record<string, unknown> = site === null ? input : {}
  const narrowed = isObject(filter)
    ? { ...input, filter: { ...filter, clusterIds: ports.clusters().flatMap(({ id }) => (sees(id) ? [id] : [])) } }
    : input
  const result =
    typeof limit === 'number'
      ? await readPage({ ...narrowed, limit }, run, show)
      : await run({ input: narrowed }).then((each) => (each.ok ? ok(show(each.value)) : each))
  if (!result.ok) return site === null ? result : { ok: false, error: maskFailure(result.error, masking()) }
  return result.value === undefined ? NOT_FOUND : ok(mask(result.value, masking()))
}
