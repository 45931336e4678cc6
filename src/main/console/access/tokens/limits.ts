/**
 * Ties the limits of stored tokens to clusters, whatever those are called later. A cluster's id differs between the
 * servers that share a token. So the token holds names, and each server records which cluster a name meant.
 */
import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { CLUSTER_NAME_CHARACTERS_MAX } from '#contract/fields'
import { nameKey } from '#core/base'
import type { Caller } from '#wire/handlers'
import type { RegistryDocument } from '../../clusters/registry/stored'
import type { Collection } from '../../platform/resources'
import type { Limit, Token } from './resource'

/** Follows the name of a cluster that has left, once another has that name. */
const DETACHED_SUFFIX = ' (detached)'

/** `token-clusters.json`. `cluster` is null while no cluster has had the limit's name, and else as it was last seen. */
export const bindingsSchema = v.array(
  v.object({ key: v.string(), cluster: v.nullable(v.object({ id: v.string(), name: v.string() })) }),
)
type Binding = v.InferOutput<typeof bindingsSchema>[number]

export interface PresentCluster {
  readonly id: string
  readonly name: string
  readonly isDeclared?: true
}

interface NamedLimit extends Limit {
  readonly name: string
}

/** A token of an earlier release has only names. Every server derives the same keys from them. */
const limitsOf = ({ id, clusters, limits }: Token): NamedLimit[] =>
  (clusters ?? []).map((name, at) => ({ ...(limits?.[at] ?? { key: `${id} ${nameKey(name)}` }), name }))

const withLimits = (token: Token, limits: readonly NamedLimit[]): Token => ({
  ...token,
  clusters: limits.map(({ name }) => name),
  limits: limits.map(({ name: _name, ...limit }) => limit),
})

export class Limits {
  readonly #tokens: Collection<Token>
  readonly #document: RegistryDocument<Binding[]>
  readonly #clusters: () => readonly PresentCluster[]
  /** By key. They hold even if they cannot be saved. */
  #bound: ReadonlyMap<string, Binding['cluster']>
  /** By id, as of the last update. */
  #present: ReadonlyMap<string, PresentCluster> = new Map()

  constructor(
    tokens: Collection<Token>,
    document: RegistryDocument<Binding[]>,
    clusters: () => readonly PresentCluster[],
  ) {
    this.#tokens = tokens
    this.#document = document
    this.#clusters = clusters
    this.#bound = new Map(document.get().map(({ key, cluster }) => [key, cluster]))
    this.#present = new Map(clusters().map((each) => [each.id, each]))
  }

  /** Returns the token with new limits, which mean the clusters that have its names now. */
  issue({ limits: _earlier, ...token }: Token): Token {
    const declared = new Set(this.#clusters().flatMap(({ name, isDeclared }) => (isDeclared ? nameKey(name) : [])))
    const limits = token.clusters?.map((name) => ({
      key: randomBytes(6).toString('hex'),
      isDeclared: declared.has(nameKey(name)),
    }))
    return { ...token, ...(limits && { limits }) }
  }

  reachOf(token: Token): Required<Pick<Caller, 'clusters' | 'clusterIds'>> {
    if (token.clusters === null || this.#tokens.isDeclared(token)) return { clusters: token.clusters, clusterIds: null }
    const limits = limitsOf(token).map(({ key, name }) => ({ name, id: this.#bound.get(key)?.id }))
    return {
      clusters: limits.flatMap(({ id, name }) => (id === undefined ? name : [])),
      clusterIds: limits.flatMap(({ id }) => id ?? []),
    }
  }

  /** Call it when the tokens or the clusters have changed. Binds new limits, and gives tokens their clusters' names. */
  update(): void {
    const [clusters, before, known] = [this.#clusters(), this.#bound, this.#present]
    const limits = this.#tokens.stored().flatMap(limitsOf)
    this.#present = new Map(clusters.map((each) => [each.id, each]))
    if (limits.length === 0 && before.size === 0) return
    const byName = new Map(clusters.toReversed().map((each) => [nameKey(each.name), each]))

    const bind = ({ key, name, isDeclared }: NamedLimit): Binding['cluster'] => {
      const named = byName.get(nameKey(name))
      if (named === undefined) return null
      // A rename brings no cluster into a limit, unless this server only catches up with the file of the others.
      const wasRenamed = before.has(key) && known.has(named.id) && !(isDeclared && named.isDeclared)
      return wasRenamed ? null : { id: named.id, name: named.name }
    }
    const follow = ({ id, name }: NonNullable<Binding['cluster']>): Binding['cluster'] => {
      const marked = name.slice(0, CLUSTER_NAME_CHARACTERS_MAX - DETACHED_SUFFIX.length) + DETACHED_SUFFIX
      const isTaken = byName.has(nameKey(name)) && !name.endsWith(DETACHED_SUFFIX)
      return { id, name: this.#present.get(id)?.name ?? (isTaken ? marked : name) }
    }
    this.#bound = new Map(
      limits.map((limit) => {
        const cluster = before.get(limit.key)
        return [limit.key, cluster ? follow(cluster) : bind(limit)]
      }),
    )
    const bindings = Array.from(this.#bound, ([key, cluster]) => ({ key, cluster }))
    if (!isDeepStrictEqual(bindings, this.#document.get())) this.#document.set(bindings)
    this.#shareRenames(before)
  }

  /** Only what was renamed here: a server whose file is older must not take back the names of the others. */
  #shareRenames(before: ReadonlyMap<string, Binding['cluster']>): void {
    const renamed = (limit: NamedLimit): NamedLimit => {
      const [former, cluster] = [before.get(limit.key), this.#bound.get(limit.key)]
      if (!former || !cluster || former.name === cluster.name) return limit
      return { key: limit.key, name: cluster.name, isDeclared: this.#present.get(cluster.id)?.isDeclared === true }
    }
    this.#tokens.update((tokens) =>
      tokens.map((token) => {
        const limits = limitsOf(token)
        const next = limits.map(renamed)
        return isDeepStrictEqual(next, limits) ? token : withLimits(token, next)
      }),
    )
  }
}
