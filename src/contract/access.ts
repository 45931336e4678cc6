/** Who may use the console: roles, the caller's identity, and tokens. */
import * as v from 'valibot'
import { t } from '#core/base'
import { ACCESS_LEVELS, ADMIN_VIEW, call, notForwarded, type Access } from './define'
import { clusterName, SITE_NAME, timeMs } from './fields'
import { saying } from './issues'
import { marked } from './marks'

/** The names that users know the access levels by, in the same order. */
export const ROLES = ['viewer', 'operator', 'admin'] as const
export type Role = (typeof ROLES)[number]
/** A reporter is a backup job: it reports in, and reads nothing. */
export const TOKEN_ROLES = [...ROLES, 'reporter'] as const
export type TokenRole = (typeof TOKEN_ROLES)[number]

export const accessOf = (role: TokenRole): Access => ACCESS_LEVELS[ROLES.findIndex((each) => each === role)] ?? 'read'
export const roleOf = (access: Access): Role => ROLES[ACCESS_LEVELS.indexOf(access)] ?? 'viewer'

export const TOKENS_MAX = 1_000
export const SCOPE_CLUSTERS_MAX = 1_000
/** Without spaces and brackets, so that it cannot pass for a local caller such as `root (terminal)`. */
export const USER_NAME = /^[\p{L}\p{N}][\p{L}\p{N}._@+-]{0,63}$/u
export const USER_NAME_RULE = t`A name can have up to 64 letters, digits or any of . _ @ + -, and must start with a letter or digit.`
export const userName = marked(v.pipe(v.string(), v.regex(USER_NAME)), 'audited')

const ALL_SITES = '*'
const GRANTED_SITES_MAX = 200
const siteGrant = v.pipe(
  v.string(),
  v.regex(new RegExp(String.raw`^(\*|${SITE_NAME})$`), saying(t`Specify a site name, or * for all sites.`)),
)
export const siteGrants = marked(v.pipe(v.array(siteGrant), v.maxLength(GRANTED_SITES_MAX)), 'audited')

export const isGranted = (grants: readonly string[] | undefined, site: string): boolean =>
  grants?.some((each) => each === ALL_SITES || each.toLowerCase() === site.toLowerCase()) ?? false

export const tokenFields = {
  name: userName,
  role: marked(v.picklist(TOKEN_ROLES), 'audited'),
  /** Cluster names. Null: all clusters. */
  clusters: v.nullable(
    marked(v.pipe(v.array(clusterName), v.minLength(1), v.maxLength(SCOPE_CLUSTERS_MAX), v.readonly()), 'audited'),
  ),
  /** The sites that it may view. Absent: none. */
  sites: v.exactOptional(siteGrants),
  /** Null: never. */
  expiresAtMs: v.nullable(marked(timeMs, 'audited')),
}
const newTokenSchema = v.object(tokenFields)
export type NewToken = Readonly<v.InferOutput<typeof newTokenSchema>>

/** A token without its secret. */
export interface TokenInfo extends NewToken {
  readonly id: string
  /** Null for a token of the configuration file, which cannot be revoked here. */
  readonly createdAtMs: number | null
  readonly createdBy: string | null
  readonly isDeclared: boolean
  /** Absent unless it is disabled. */
  readonly enabled?: boolean
}

export interface Identity extends Pick<NewToken, 'name' | 'clusters'> {
  readonly role: Role
  /** The granted sites. */
  readonly sites: readonly string[]
  /** False for the user that runs the console. */
  readonly isSignedIn: boolean
}

/** Tokens concern the whole console, so that an admin of some clusters cannot widen its scope with one. */
const tokensCall = <Output>() => call<Output>('admin', { scope: 'console' })

export const accessContract = notForwarded({
  'access.caller': call<Identity>('read', { scope: 'public' })(v.object({}), []),
  'tokens.list': call<readonly TokenInfo[]>('admin', ADMIN_VIEW)(v.object({}), []),
  /** The only time that `token` is shown. */
  'tokens.create': tokensCall<TokenInfo & { readonly token: string }>()(newTokenSchema, []),
  /** Revokes the token with this id, or else every token with this name, and ends their sessions. */
  'tokens.revoke': tokensCall<readonly TokenInfo[]>()(v.object({ name: userName }), []),
})
