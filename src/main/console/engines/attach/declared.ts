/** Gives each cluster of the configuration file its id and record, without contacting it. */
import { createHash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { ClusterInfo } from '../../../../contract/clusters'
import type { Target } from '../../../../contract/engines'
import { nameKey } from '../../../../core/base'
import type { StoredSecret } from '../../platform/stored-secret'
import { engineOf } from '../driver-table'
import type { Engine } from '../engine'
import { canonicalEndpoint, newMembership, type Membership } from '../polling/membership'
import { asFork } from './actual-engine'
import { identityOf } from './cluster-identity'
import { recordSchema, secretsOf, withoutSecrets, type EngineRecord } from './stored-record'

export interface DeclaredTarget extends Pick<ClusterInfo, 'name' | 'critical' | 'approval' | 'group'> {
  /** With its secrets. */
  readonly target: Target
  /** The content of the files that the target names. */
  readonly certificates: readonly unknown[]
}

type KnownCluster = Pick<ClusterInfo, 'id' | 'name' | 'kind' | 'engine' | 'createdAtMs'> & { readonly record?: unknown }

export interface DeclaredList {
  /** The clusters that the user attached or created, and those that a configuration file declares or has declared. */
  known(): { readonly stored: readonly KnownCluster[]; readonly declared: readonly KnownCluster[] }
  /** Replaces the declared clusters. One with the id of a stored cluster hides that. */
  declare(
    file: string,
    clusters: readonly (KnownCluster & Pick<DeclaredTarget, 'critical' | 'approval' | 'group'>)[],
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
function knownMembership(record: unknown, { endpoints, via }: Target): Membership | null {
  const parsed = v.safeParse(recordSchema, record)
  if (!parsed.success || parsed.output.target.via !== via) return null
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
  return Promise.all(
    clusters.map(async (cluster) => {
      const { name, target } = cluster
      const { id = '', fork } = engineOf(target) ?? {}
      const wasSeenAs = (kind: string): boolean =>
        Boolean(knownMembership(known.get(keyOf(kind, name))?.record, target)?.members.length)
      if (fork === undefined || wasSeenAs(id)) return cluster
      return { ...cluster, target: wasSeenAs(fork) ? asFork(target, fork) : await detect(target) }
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
  const [stored, remembered] = [byKey(known.stored), byKey(known.declared)]
  const storedIds = new Set(known.stored.map(({ id }) => id))
  return clusters.flatMap((declared) => {
    const { name, target, critical, approval, group } = declared
    const engine = engineOf(target)
    if (engine === null) return []
    const [namesake, earlier] = [stored, remembered].map((each) => each.get(keyOf(engine.id, name)))
    const storedMembership = knownMembership(namesake?.record, target)
    // A stored cluster that was taken over once may have got another name since.
    const isStillItself = earlier !== undefined && (!storedIds.has(earlier.id) || earlier.id === namesake?.id)
    const before = isStillItself ? earlier : storedMembership ? namesake : undefined
    const info: ClusterInfo = {
      id: before?.id ?? idOf(engine.id, name),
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
    return { declared, engine, info, record: recordOf(target, membership, file), isNew: before === undefined }
  })
}
