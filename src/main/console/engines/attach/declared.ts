/** Gives each cluster of the configuration file its id and record, without contacting it. */
import { createHash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { ClusterInfo } from '#contract/clusters'
import type { Target } from '#contract/engines'
import { nameKey } from '#core/base'
import type { StoredSecret } from '../../platform/stored-secret'
import { engineOf } from '../driver-table'
import type { Engine } from '../engine'
import { canonicalEndpoint, newMembership, type Membership } from '../polling/membership'
import { asFork } from './actual-engine'
import { identityOf, networkOf } from './cluster-identity'
import { recordSchema, secretsOf, trustAfter, withoutSecrets, type EngineRecord } from './stored-record'

export interface DeclaredTarget extends Pick<ClusterInfo, 'name' | 'critical' | 'approval' | 'group'> {
  /** With its secrets. */
  readonly target: Target
  /** The content of the files that the target names. */
  readonly certificates: readonly unknown[]
  readonly formerName?: string | undefined
  /** Why its password or a certificate cannot be read. It must then not be contacted. */
  readonly unavailable?: string
}

type KnownCluster = Pick<ClusterInfo, 'id' | 'name' | 'kind' | 'engine' | 'createdAtMs'> & { readonly record?: unknown }

export interface DeclaredList {
  /** The clusters that the user attached or created, and those that a configuration file declares or has declared. */
  known(): { readonly stored: readonly KnownCluster[]; readonly declared: readonly KnownCluster[] }
  /** Replaces the declared clusters. One with the id of a stored cluster hides that. */
  declare(
    file: string,
    clusters: readonly (KnownCluster & Pick<DeclaredTarget, 'critical' | 'approval' | 'group'>)[],
    /** The file has no such list, and may be cut off: what is known of its former clusters stays. */
    keepsRecords?: boolean,
  ): void
}

export interface Declaration {
  readonly declared: DeclaredTarget
  readonly engine: Engine
  readonly info: ClusterInfo
  readonly record: EngineRecord
  /** The console has no history of it. */
  readonly isNew: boolean
}

const keyOf = (kind: string, name: string): string => `${kind} ${nameKey(name)}`
const byKey = (clusters: readonly KnownCluster[]) =>
  new Map(clusters.map((each) => [keyOf(each.kind, each.name), each]))

/** The same on every server that has the file. */
const idOf = (kind: string, name: string): string =>
  `${kind}-${createHash('sha256').update(nameKey(name)).digest('hex').slice(0, 12)}`

/** Returns the members that were discovered earlier. Null if the target may be another cluster. */
function knownMembership(record: unknown, { endpoints, ...route }: Target): Membership | null {
  const parsed = v.safeParse(recordSchema, record)
  if (!parsed.success || networkOf(parsed.output.target) !== networkOf(route)) return null
  const { membership, target } = parsed.output
  if (isDeepStrictEqual(target.endpoints, endpoints)) return membership
  const addresses = identityOf(parsed.output).addresses.map(canonicalEndpoint)
  if (!endpoints.some((each) => addresses.includes(canonicalEndpoint(each)))) return null
  return {
    ...membership,
    given: [...new Set(endpoints)],
    answeredAt: Object.fromEntries(Object.entries(membership.answeredAt).filter(([each]) => endpoints.includes(each))),
  }
}

/** Returns a function that finds the clusters with an address of a target. Options tell apart those that share one. */
function indexByAddress(clusters: readonly KnownCluster[]): (kind: string, target: Target) => KnownCluster[] {
  const placeOf = (kind: string, { options = {}, kubeconfig, ...route }: Target, address: string): string =>
    JSON.stringify([kind, networkOf(route), Object.entries(options).sort(), kubeconfig, canonicalEndpoint(address)])
  const index = new Map<string, KnownCluster[]>()
  for (const cluster of clusters) {
    const parsed = v.safeParse(recordSchema, cluster.record)
    if (!parsed.success) continue
    for (const address of identityOf(parsed.output).addresses) {
      const place = placeOf(cluster.kind, parsed.output.target, address)
      index.set(place, [...(index.get(place) ?? []), cluster])
    }
  }
  return (kind, target) => target.endpoints.flatMap((each) => index.get(placeOf(kind, target, each)) ?? [])
}

/** Finds what each cluster was before. The stronger evidence goes first, so that two may even swap their names. */
function predecessorsOf(
  clusters: readonly DeclaredTarget[],
  known: ReturnType<DeclaredList['known']>,
): Map<DeclaredTarget, KnownCluster> {
  const [stored, remembered, sameAs] = [byKey(known.stored), byKey(known.declared), indexByAddress(known.declared)]
  const storedIds = new Set(known.stored.map(({ id }) => id))
  const named = (kind: string, name: string, target: Target): KnownCluster[] => {
    const [namesake, earlier] = [stored, remembered].map((each) => each.get(keyOf(kind, name)))
    // A stored cluster that was taken over once may have got another name since.
    if (earlier && (!storedIds.has(earlier.id) || earlier.id === namesake?.id)) return [earlier]
    return namesake && knownMembership(namesake.record, target) ? [namesake] : []
  }
  const searches: ((kind: string, cluster: DeclaredTarget) => KnownCluster[])[] = [
    (kind, { name, target }) => sameAs(kind, target).filter((each) => nameKey(each.name) === nameKey(name)),
    (kind, { name, formerName, target }) =>
      formerName === undefined || remembered.get(keyOf(kind, name))?.record ? [] : named(kind, formerName, target),
    (kind, { target }) => sameAs(kind, target),
    (kind, { name, target }) => named(kind, name, target),
  ]
  const [found, taken] = [new Map<DeclaredTarget, KnownCluster>(), new Set<string>()]
  for (const search of searches)
    for (const cluster of clusters.filter((each) => !found.has(each))) {
      const match = search(engineOf(cluster.target)?.id ?? '', cluster).find(({ id }) => !taken.has(id))
      if (match === undefined) continue
      found.set(cluster, match)
      taken.add(match.id)
    }
  return found
}

function recordOf(target: Target, membership: Membership, file: string): EngineRecord {
  const { password, secondPassword, dbPassword, key } = secretsOf(target)
  const held = (secret: string | null): StoredSecret => (secret === null ? { kind: 'none' } : { kind: 'memory', file })
  return {
    target: withoutSecrets(target),
    password: held(password),
    key: held(key),
    ...(secondPassword !== null && { secondPassword: held(secondPassword) }),
    ...(dbPassword !== null && { dbPassword: held(dbPassword) }),
    membership,
  }
}

/**
 * Decides between an engine and its fork by what the cluster was before. `detect` contacts it, and is called only while
 * no member has ever responded.
 */
export function withKnownEngines(
  clusters: readonly DeclaredTarget[],
  list: DeclaredList,
  detect: (target: Target) => Promise<Target>,
): Promise<DeclaredTarget[]> {
  const { stored, declared } = list.known()
  const known = byKey([...stored, ...declared])
  const sameAs = indexByAddress(declared)
  return Promise.all(
    clusters.map(async (cluster) => {
      const { name, formerName = name, target, unavailable } = cluster
      const { id = '', fork } = engineOf(target) ?? {}
      const wasSeenAs = (kind: string): boolean =>
        [known.get(keyOf(kind, name)), known.get(keyOf(kind, formerName)), ...sameAs(kind, target)].some(
          (each) => knownMembership(each?.record, target)?.members.length,
        )
      if (fork === undefined || wasSeenAs(id)) return cluster
      if (wasSeenAs(fork)) return { ...cluster, target: asFork(target, fork) }
      return unavailable === undefined ? { ...cluster, target: await detect(target) } : cluster
    }),
  )
}

/** A stored cluster with the same name, engine and a common address is taken over, with its id and so its history. */
export function planDeclarations(
  file: string,
  clusters: readonly DeclaredTarget[],
  list: DeclaredList,
  nowMs: number,
): Declaration[] {
  const known = list.known()
  const predecessors = predecessorsOf(clusters, known)
  const ids = new Set(known.declared.map(({ id }) => id))
  // A renamed cluster still has the id of its first name.
  const newId = (kind: string, name: string): string =>
    ids.has(idOf(kind, name)) ? newId(kind, `${name}\0`) : idOf(kind, name)
  return clusters.flatMap((declared) => {
    const { name, target, critical, approval, group } = declared
    const engine = engineOf(target)
    if (engine === null) return []
    const before = predecessors.get(declared)
    const info: ClusterInfo = {
      id: before?.id ?? newId(engine.id, name),
      name,
      kind: engine.id,
      isManaged: false,
      engine: before?.engine ?? engine.name,
      critical,
      ...(approval && { approval }),
      group,
      createdAtMs: before?.createdAtMs ?? nowMs,
      paused: false,
      isDeclared: true,
    }
    const membership = knownMembership(before?.record, target) ?? newMembership(target.endpoints)
    const earlier = v.safeParse(recordSchema, before?.record)
    const trust = earlier.success ? trustAfter(earlier.output, target) : {}
    const record = { ...recordOf(target, membership, file), ...(trust && { trust }) }
    return { declared, engine, info, record, isNew: before === undefined }
  })
}
