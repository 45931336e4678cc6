/** The section `users`: people and programs that sign in with a token of their own. */
import * as v from 'valibot'
import { ROLES, SCOPE_CLUSTERS_MAX, TOKENS_MAX, USER_NAME, USER_NAME_RULE } from '../../contract/access'
import {
  clusterReference,
  converting,
  optional,
  required,
  requireOneOf,
  secretKeys,
  secretOf,
  type Source,
} from './fields'

/** A browser sends the token as a WebSocket subprotocol, which allows no other characters. */
const whyUnusable = (token: string): string | null =>
  /^[\w.~+-]{16,512}$/.test(token)
    ? null
    : 'A token has 16 to 512 letters, digits or any of - _ . ~ +. Make one with: openssl rand -hex 32'

const user = (source: Source) =>
  v.pipe(
    v.strictObject({
      name: required(
        v.pipe(
          v.string(),
          v.check((name) => USER_NAME.test(name), USER_NAME_RULE),
        ),
        'The name that silences, operations and the audit log show.',
      ),
      role: required(v.picklist(ROLES), 'What the user may do.'),
      clusters: optional(
        v.pipe(
          v.array(clusterReference(source)),
          v.minLength(1, 'Name a cluster, or omit this key to allow all.'),
          v.maxLength(SCOPE_CLUSTERS_MAX),
        ),
        'The only clusters that the user sees. Default: all.',
      ),
      ...secretKeys(source, 'token', "the user's token", whyUnusable),
    }),
    requireOneOf('tokenFile', 'tokenEnv'),
  )

export const usersSection = (source: Source) =>
  v.pipe(
    v.array(user(source)),
    v.maxLength(TOKENS_MAX),
    v.checkItems(
      (each, index, all) => all.findIndex((other) => secretOf(other, 'token') === secretOf(each, 'token')) === index,
      'Another user has the same token.',
    ),
    converting((users: v.InferOutput<ReturnType<typeof user>>[]) =>
      users.map((each) => ({
        name: each.name,
        role: each.role,
        clusters: each.clusters ?? null,
        token: secretOf(each, 'token') ?? '',
      })),
    ),
  )
