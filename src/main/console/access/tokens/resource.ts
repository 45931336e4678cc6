/** A token: with it, a person or a program signs in. The configuration file declares them as `users`. */
import { createHash } from 'node:crypto'
import * as v from 'valibot'
import {
  SCOPE_CLUSTERS_MAX,
  siteGrants,
  tokenFields,
  TOKENS_MAX,
  USER_NAME,
  USER_NAME_RULE,
  type NewToken,
  type TokenInfo,
} from '#contract/access'
import { timeMs } from '#contract/fields'
import { saying } from '#contract/issues'
import { marked } from '#contract/marks'
import { t, type Text } from '#core/base'
import {
  clusterReference,
  instant,
  optional,
  required,
  requireOneOf,
  secretKeys,
  secretOf,
  type Source,
} from '#main/config/fields'
import { defineResource, enabledKey, listSection } from '../../platform/resources'

/** One of the `clusters` of a stored token. */
export interface Limit {
  /** A rename keeps it. */
  readonly key: string
  /** Its cluster is in the configuration file, and so on every server. */
  readonly isDeclared?: boolean
}

export interface Token extends Omit<TokenInfo, 'isDeclared'> {
  /** SHA-256, which suffices for 256 random bits. */
  readonly hash: string
  /** In the order of `clusters`. */
  readonly limits?: readonly Limit[]
}

export interface TokenSpec extends NewToken, Pick<Token, 'enabled'> {
  /** Only the file gives it. For a request, the console makes one. */
  readonly token?: string
}

export const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex')

/** A browser sends the token as a WebSocket subprotocol, which allows no other characters. */
const whyUnusable = (token: string): Text | null =>
  /^[\w.~+-]{16,512}$/.test(token)
    ? null
    : t`A token must have 16 to 512 letters, digits or any of - _ . ~ +. Generate one with: openssl rand -hex 32`

const userName = v.pipe(
  v.string(),
  v.check((name) => USER_NAME.test(name), saying(USER_NAME_RULE)),
)

const keys = (source: Source) => ({
  name: required(marked(userName, 'audited'), 'The name that silences, operations and the audit log show.'),
  role: required(marked(tokenFields.role, 'audited'), 'What the user may do.'),
  clusters: optional(
    v.pipe(
      v.array(clusterReference(source, { atSites: true })),
      v.minLength(1, 'Name a cluster, or omit this key to allow all.'),
      v.maxLength(SCOPE_CLUSTERS_MAX),
    ),
    'The only clusters that the user sees. Default: all.',
  ),
  sites: optional(siteGrants, 'The sites that the user may view, or * for all. Default: none.'),
  expires: optional(instant(source), 'When it stops working. Default: never.'),
  ...enabledKey,
})

type Keys = v.InferOutput<v.StrictObjectSchema<ReturnType<typeof keys>, undefined>>

const toSpec = ({ name, role, clusters, sites, expires, enabled }: Keys): TokenSpec => ({
  name,
  role,
  clusters: clusters ?? null,
  ...(sites && { sites }),
  expiresAtMs: expires ?? null,
  ...(enabled === false && { enabled }),
})

const users = (source: Source) =>
  v.pipe(
    v.array(
      v.pipe(
        v.strictObject({ ...keys(source), ...secretKeys(source, 'token', "the user's token", whyUnusable) }),
        requireOneOf('tokenFile', 'tokenEnv'),
        v.transform((user): TokenSpec => ({ ...toSpec(user), token: secretOf(user, 'token') ?? '' })),
      ),
    ),
    v.maxLength(TOKENS_MAX),
    v.checkItems(
      (each, index, all) => all.findIndex(({ token }) => token === each.token) === index,
      saying(t`Another user has the same token.`),
    ),
  )

const description = 'People and programs that sign in with a token.'

export const tokenResource = defineResource<TokenSpec, Token>({
  kind: 'token',
  plural: 'tokens',
  description,
  schema: (source) => v.pipe(v.strictObject(keys(source)), v.transform(toSpec)),
  columns: ['role', 'clusters', 'expires'],
  stored: {
    file: 'tokens',
    entry: v.object({
      id: v.string(),
      ...tokenFields,
      limits: v.exactOptional(v.array(v.object({ key: v.string(), isDeclared: v.exactOptional(v.boolean()) }))),
      hash: v.string(),
      createdAtMs: timeMs,
      createdBy: v.string(),
      ...enabledKey,
    }),
  },
  key: ({ id }) => id,
  name: ({ name }) => name,
  countMax: TOKENS_MAX,
  sharing: 'all-servers',
  onDetach: 'keep',
  // An admin of some clusters must not widen its scope with a token.
  access: { read: 'admin', write: 'admin', scope: 'console' },
  canDisable: true,
  // Of a stored token only the hash is known, so an export leaves it out.
  section: { ...listSection('users', description, users), write: () => ({}) },
  entryOf: ({ token = '', ...fields }) => ({
    id: hashOf(fields.name).slice(0, 8),
    ...fields,
    hash: hashOf(token),
    createdAtMs: null,
    createdBy: null,
  }),
  specOf: ({ name, role, clusters, sites, expiresAtMs, enabled }) => ({
    name,
    role,
    clusters: clusters ?? undefined,
    sites,
    expires: expiresAtMs === null ? undefined : new Date(Math.min(expiresAtMs, 8e15)).toISOString(),
    enabled,
  }),
})
