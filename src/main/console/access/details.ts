/** What the audit log records of a request's input. */
import { isMemberDetail, MEMBER_NAME, type AuditRecord } from '#contract/audit'
import { fieldsOf, type Field } from '#contract/marks'
import { KUBERNETES_SCHEME } from '#core/base'
import type { Request } from '#wire/handlers'
import { valueAt } from '../platform/resources/spec'

const DETAILS_MAX = 32
const CHARACTERS_MAX = 1_000
const PATH_CHARACTERS_MAX = 200

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null

export function textAt(value: unknown, path: string): string | undefined {
  const found = valueAt(value, path.split('.'))
  return typeof found === 'string' ? found : undefined
}

function isRecorded({ path, marks, removes = [] }: Field): boolean {
  const isName = path.length === 1 && path[0] === 'name'
  return !marks.includes('secret') && (isName || [...marks, ...removes].includes('audited'))
}

function withoutUserinfo(url: string): string {
  const [scheme, at] = [url.indexOf('://'), url.lastIndexOf('@')]
  return scheme >= 0 && at > scheme ? url.slice(0, scheme + 3) + url.slice(at + 1) : url
}

/** The input of a resource is not validated yet, so an address may be any connection string. */
function withoutCredentials(text: string, isAddress: boolean): string {
  // The name of a context may have an @.
  if (text.startsWith(KUBERNETES_SCHEME)) return text
  if (!isAddress) return text.replace(/\S+/g, withoutUserinfo)
  return withoutUserinfo(text)
    .replace(/^[^:@,]*:(?!\d+,).*@/s, '')
    .replace(/[?#;\s].*/s, '')
}

/** Returns the fields that are marked `audited`, and the name. A list of values is one detail. */
export function detailsOf({ definition, input }: Pick<Request, 'definition' | 'input'>): AuditRecord['details'] {
  const details = new Map<string, AuditRecord['details'][string]>()
  for (const { path, value, marks } of fieldsOf(definition.input, input).filter(isRecorded)) {
    const isItem = Array.isArray(valueAt(input, path.slice(0, -1)))
    const key = (isItem ? path.slice(0, -1) : path).join('.').slice(0, PATH_CHARACTERS_MAX)
    // A token without a list of clusters has access to all of them.
    const given = value ?? (key === 'clusters' ? 'all' : 'none')
    if (typeof given !== 'string' && typeof given !== 'number' && typeof given !== 'boolean') continue
    const shown = typeof given === 'string' ? withoutCredentials(given, marks.includes('address')) : given
    if (!isItem && typeof shown !== 'string') details.set(key, shown)
    else if (shown !== '') details.set(key, [details.get(key) ?? [], shown].flat().join(',').slice(0, CHARACTERS_MAX))
  }
  return Object.fromEntries([...details].slice(0, DETAILS_MAX))
}

/** Adds the name of each member that the details have by its id. The member may be gone when they are read. */
export const withMemberNames = (
  details: AuditRecord['details'],
  members: readonly { readonly id: string; readonly name: string }[],
): AuditRecord['details'] =>
  Object.fromEntries(
    Object.entries(details).flatMap(([path, value]): [string, typeof value][] => {
      const name = isMemberDetail(path) ? members.find(({ id }) => id === value)?.name : undefined
      const own: [string, typeof value] = [path, value]
      return name && name !== value ? [own, [path + MEMBER_NAME, name]] : [own]
    }),
  )
