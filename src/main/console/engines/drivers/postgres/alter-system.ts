/** Spells a setting for ALTER SYSTEM and for the configuration files. Pure. */
import { named } from '#console/engines/readiness'

export const RELOAD = 'SELECT pg_reload_conf();'
/** ALTER SYSTEM takes their elements one by one. */
const LISTS = named('search_path *_libraries temp_tablespaces unix_socket_directories')
/** It folds the unquoted elements of these to lower case. */
const IDENTIFIERS = named('search_path temp_tablespaces')

export const inFile = (value: string): string => `'${value.replace(/['\\]/g, '$&$&')}'`
export const literal = (value: string): string => (value.includes('\\') ? 'E' : '') + inFile(value)

const elementsOf = (name: string, value: string): string[] =>
  [...value.matchAll(/"((?:""|[^"])*)"|[^\s,][^,]*/g)].map(
    ([bare, quoted]) => quoted?.replaceAll('""', '"') ?? (IDENTIFIERS.test(name) ? bare.toLowerCase() : bare).trim(),
  )

/** Null for an empty list: an empty element would name a library, and keep the server from starting. */
export function alterStatement(name: string, value: string): string | null {
  const parts = LISTS.test(name) ? elementsOf(name, value) : [value]
  return parts.length === 0 ? null : `ALTER SYSTEM SET ${name} = ${parts.map(literal).join(', ')};`
}
