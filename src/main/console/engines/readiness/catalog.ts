/** Roles, grants and schema objects, as drivers report them for a member's fingerprint. */
import { crc32 } from 'node:zlib'
import { oneLine, redactSecrets, t, truncate } from '#core/base'

/** A name with its type, such as `table shop.orders`, and attributes, such as `column id integer`. */
export type CatalogObject = readonly [name: string, attributes: readonly string[]]

export interface Listing {
  readonly kind: 'access' | 'schema'
  /** In a stable order. A value has one attribute on each line. */
  readonly entries: [name: string, value: string][]
  /** Further objects follow the last entry. */
  readonly isTruncated: boolean
  /** The attributes whose value is redacted. A digest means nothing outside this process, and is never stored. */
  readonly hidden?: readonly { readonly name: string; readonly attribute: string; readonly digest: string }[]
}

export const CATALOG_LIMITS = { objects: 1_000, databases: 8, characters: 256 * 1_024, attribute: 200 } as const
export const ACCESS = { code: 'access', title: t`Roles and grants` } as const
export const SCHEMA = { code: 'schema', title: t`Schema` } as const

/** Stands for a definition that may hold users' data. Never use it for a secret. */
export const checksumOf = (text: string): string => crc32(text).toString(16)

const shown = (text: string): string => oneLine(redactSecrets(truncate(text, CATALOG_LIMITS.attribute)))

export function listingOf(kind: Listing['kind'], objects: readonly CatalogObject[], hasMore = false): Listing {
  const entries: Listing['entries'] = []
  let characters = 0
  for (const [name, attributes] of objects.slice(0, CATALOG_LIMITS.objects)) {
    characters += name.length + attributes.join().length
    if (characters > CATALOG_LIMITS.characters) break
    entries.push([shown(name), attributes.filter(Boolean).map(shown).sort().join('\n')])
  }
  return { kind, entries, isTruncated: hasMore || entries.length < objects.length }
}
