/** The calls that every kind of resource has (docs/reference/resources.md). */
import * as v from 'valibot'
import type { Translations } from '#core/base'
import { call, type Access } from './define'
import { hasFields, marked } from './marks'
import { RECEIVER_LIMITS } from './receivers'

/** An entry as the configuration file writes it. */
export type Spec = Readonly<Record<string, unknown>>

/** Stands for a secret in a spec. Sent back, it leaves the secret as it is. */
export const STORED = '(stored)'

/** `x`, `xFile` and `xEnv` are three ways to give one value. */
export const stemOf = (key: string): string => key.replace(/(?<=.)(File|Env)$/, '')

export interface ResourceItem {
  readonly kind: string
  /** A change keeps it. */
  readonly id: string
  readonly name: string
  readonly clusterId: string | null
  /** Changes with the spec and its secrets. */
  readonly revision: string
  readonly enabled: boolean
  /** Only the configuration file can change it. */
  readonly isDeclared: boolean
  readonly spec: Spec
  /** The keys of the secrets that a restart loses, or has lost, for lack of a secret store. */
  readonly unsavedSecrets?: readonly string[]
}

export interface SavedResource extends ResourceItem {
  /** A secret that was made for it, and is shown only now. */
  readonly issued?: string
  /** What else the change affects. */
  readonly notes?: readonly Translations[]
}

export interface ResourceKind {
  readonly kind: string
  readonly plural: string
  readonly access: { readonly read: Access; readonly write: Access }
  readonly canDisable: boolean
  /** The JSON Schema of its spec. Each field has its marks as `x-marks`. */
  readonly schema: Spec
}

export const RESOURCE_ERRORS = ['stale', 'name-taken', 'secrets-would-move'] as const

const DEPTH_MAX = 8
/** A change may connect to a cluster, start a proxy, or wait for the user's consent. */
export const CHANGE_TIMEOUT_MS = RECEIVER_LIMITS.consentTimeoutMs

const isWithin = (value: unknown, depth: number): boolean =>
  !hasFields(value) || (depth > 0 && Object.values(value).every((each) => isWithin(each, depth - 1)))

const text = (max: number) => marked(v.pipe(v.string(), v.minLength(1), v.maxLength(max)), 'text')
const kind = text(40)
/** Or an id. */
const name = text(2_048)
/** Refuses the call unless the entry still has this revision. */
const revision = v.exactOptional(text(64))
const edit = {
  /** The kind's own schema parses it. */
  spec: marked(
    v.custom<Spec>((value) => hasFields(value) && !Array.isArray(value) && isWithin(value, DEPTH_MAX)),
    'text',
  ),
  /** What relative paths are resolved against. It counts only from a terminal. */
  directory: v.exactOptional(text(4_096)),
}

/** Role, scope and audit depend on the kind, so each handler passes the guard again, with the policy of that kind. */
const byKind = <Output>() => call<Output>('read', { scope: 'public' })
/** A domain adds codes of its own. */
const errors: readonly string[] = RESOURCE_ERRORS

export const resourcesContract = {
  'resources.kinds': byKind<readonly ResourceKind[]>()(v.object({}), []),
  'resources.list': byKind<readonly ResourceItem[]>()(v.object({ kind }), errors),
  'resources.get': byKind<ResourceItem>()(v.object({ kind, name }), errors),
  'resources.add': byKind<SavedResource>()(v.object({ kind, ...edit }), errors, CHANGE_TIMEOUT_MS),
  /** `spec` is a JSON merge patch (RFC 7396). `keepSecrets` lets stored secrets follow a changed address. */
  'resources.change': byKind<SavedResource>()(
    v.object({ kind, name, revision, ...edit, keepSecrets: v.exactOptional(v.boolean()) }),
    errors,
    CHANGE_TIMEOUT_MS,
  ),
  'resources.remove': byKind<ResourceItem>()(v.object({ kind, name, revision }), errors, CHANGE_TIMEOUT_MS),
} as const
