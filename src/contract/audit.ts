/** The audit log: who changed what, in entries that are chained by hash. */
import * as v from 'valibot'
import { call, visibleEntries } from './define'
import { clusterId } from './fields'
import { marked } from './marks'

export interface AuditRecord {
  readonly caller: string
  /** The name of a call, or `operations.ended` for the end of a run, or `audit.redacted`. */
  readonly action: string
  readonly clusterId: string | null
  /** What was asked, without secrets. */
  readonly details: Readonly<Record<string, string | number | boolean>>
  /** `ok`, the code of an error or refusal, or the state in which a run ended. */
  readonly outcome: string
}

export interface AuditEntry extends AuditRecord {
  /** Counts from 1. */
  readonly sequence: number
  readonly atMs: number
  /** The cluster's name at that time. */
  readonly clusterName: string | null
  /** SHA-256 of this entry and the previous hash, in hexadecimal. */
  readonly hash: string
}

/** A detail that is a member's id is followed by one with this suffix, which has the member's name at that time. */
export const MEMBER_NAME = '.name'

export const isMemberDetail = (path: string): boolean => /(^|\.)(nodeId|member|to|from)$/.test(path)

/** With names in place of ids. `nameOf` serves for the entries of earlier releases, which have only ids. */
export function namedDetails(
  { details }: Pick<AuditRecord, 'details'>,
  nameOf: (memberId: string) => string | undefined = () => undefined,
): [path: string, value: AuditRecord['details'][string]][] {
  const isName = (path: string): boolean => path.endsWith(MEMBER_NAME) && path.slice(0, -MEMBER_NAME.length) in details
  return Object.entries(details)
    .filter(([path]) => !isName(path))
    .map(([path, value]) => [
      path,
      isMemberDetail(path) ? (details[path + MEMBER_NAME] ?? nameOf(String(value)) ?? value) : value,
    ])
}

export interface AuditVerdict {
  readonly entries: number
  readonly head: string | null
  /** The first fault; null if the log is intact. `cut`: it does not reach a head, or the kept head is unreadable. */
  readonly fault: { readonly kind: 'changed' | 'missing' | 'cut'; readonly line: number } | null
  /**
   * Only if secrets of an earlier release were removed, from these lines. `isAfterHead`: the noted head is older than
   * that, and so vouches only for the entries after the last of them that it covers.
   */
  readonly redaction?: { readonly lines: readonly number[]; readonly isAfterHead: boolean } | undefined
}

export const auditContract = {
  /** Newest first. */
  'audit.list': call<readonly AuditEntry[]>('read', { scope: visibleEntries })(
    v.object({
      clusterId: v.exactOptional(clusterId),
      limit: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(10_000)),
    }),
    [],
  ),
  /** `head` is a hash that was noted earlier. The log must still contain it. */
  'audit.verify': call<AuditVerdict>('read', { scope: 'console' })(
    v.object({ head: v.exactOptional(marked(v.pipe(v.string(), v.hexadecimal()), 'text')) }),
    [],
  ),
} as const
