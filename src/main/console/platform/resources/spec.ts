/** Specs as values: their secrets, revisions, patches and differences. */
import { createHash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { SecretStore } from '#contract/ports'
import { stemOf, STORED, type Spec } from '#contract/resources'
import { isMapping } from '#main/config/keys'
import type { Variables } from '#main/config/write'

type Path = readonly string[]

/** A secret in a spec. It is read only to carry it through a change. */
export class KeptSecret {
  /** Changes with the secret, and reveals nothing of it: its ciphertext, for example. */
  readonly version: string
  /** Yields null if the secret is unavailable. */
  readonly read: (store: SecretStore) => Promise<string | null>
  /** The keys that replace it in an export. Default: `KEYEnv`, with a new variable. */
  readonly exported: ((variables: Variables) => Spec) | undefined
  /** It ends with the process that was given it. */
  readonly isUnsaved: boolean

  constructor(version: string, read: KeptSecret['read'], exported?: KeptSecret['exported'], isUnsaved = false) {
    this.isUnsaved = isUnsaved
    this.version = version
    this.read = read
    this.exported = exported
  }
}

type Replace = (key: string, value: unknown, above: Path) => Spec | undefined

/** Returns a copy, in which each key for which `replace` returns keys has given way to those. */
export function replaceKeys(spec: Spec, replace: Replace, above: Path = []): Spec {
  const below = (value: unknown, path: Path): unknown => {
    if (Array.isArray(value)) return value.map((each, index) => below(each, [...path, String(index)]))
    return isMapping(value) ? replaceKeys(value, replace, path) : value
  }
  return Object.fromEntries(
    Object.entries(spec).flatMap(([key, value]) =>
      value === undefined ? [] : Object.entries(replace(key, value, above) ?? { [key]: below(value, [...above, key]) }),
    ),
  )
}

const replaceSecrets = (spec: Spec, replace: (key: string, secret: KeptSecret, above: Path) => Spec): Spec =>
  replaceKeys(spec, (key, value, above) => (value instanceof KeptSecret ? replace(key, value, above) : undefined))

export const masked = (spec: Spec): Spec => replaceSecrets(spec, (key) => ({ [key]: STORED }))

/** Returns the secrets by their dotted keys. */
export function secretsIn(spec: Spec): Map<string, KeptSecret> {
  const secrets = new Map<string, KeptSecret>()
  replaceSecrets(spec, (key, secret, above) => {
    secrets.set([...above, key].join('.'), secret)
    return {}
  })
  return secrets
}

/** Returns the dotted keys of the secrets that do not survive a restart. */
export const unsavedSecretsOf = (spec: Spec): string[] =>
  [...secretsIn(spec)].flatMap(([key, { isUnsaved }]) => (isUnsaved ? key : []))

export const exported = (spec: Spec, owner: string, variables: Variables): Spec =>
  replaceSecrets(
    spec,
    (key, secret, above) => secret.exported?.(variables) ?? variables.reference(key, [owner, ...above].join(' ')),
  )

/** The order of keys does not count, so a revision outlasts a restart, and is the same on every server. */
export function revisionOf(spec: Spec): string {
  const sorted = (_key: string, value: unknown): unknown =>
    isMapping(value) ? Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)) : value
  return createHash('sha256').update(JSON.stringify(spec, sorted)).digest('hex').slice(0, 12)
}

export const valueAt = (spec: unknown, path: Path): unknown =>
  path.reduce(
    (parent, key) => (parent instanceof Object && Object.hasOwn(parent, key) ? Reflect.get(parent, key) : undefined),
    spec,
  )

/** Applies a JSON merge patch (RFC 7396). A key also replaces the other ways to give its value. */
export function patched(spec: unknown, patch: Spec): Spec {
  const stems = Object.keys(patch).flatMap((key) => (patch[key] === null ? [] : stemOf(key)))
  const merged = new Map(
    Object.entries(isMapping(spec) ? spec : {}).filter(([key]) => key in patch || !stems.includes(stemOf(key))),
  )
  for (const [key, value] of Object.entries(patch))
    if (value === null) merged.delete(key)
    else merged.set(key, isMapping(value) ? patched(merged.get(key), value) : value)
  return Object.fromEntries(merged)
}

/** Returns the smallest merge patch that leads from one spec to the other. */
export const difference = (before: Spec, after: Spec): Spec =>
  Object.fromEntries(
    Object.keys({ ...before, ...after }).flatMap((key) => {
      const [old, now] = [valueAt(before, [key]), valueAt(after, [key])]
      if (isDeepStrictEqual(old, now)) return []
      return [[key, isMapping(old) && isMapping(now) ? difference(old, now) : (now ?? null)]]
    }),
  )
