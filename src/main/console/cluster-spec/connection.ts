/** The keys that say how to connect to a cluster: the options of `quorate cluster attach`. */
import path from 'node:path'
import * as v from 'valibot'
import { targetOfDraft } from '#contract/attaching'
import {
  addressOf,
  TOKEN_USER,
  loginSchema,
  takesAddressMap,
  targetSchema,
  usesKubeconfig,
  type Target,
} from '#contract/engines'
import { saying } from '#contract/issues'
import { hasFields, marked } from '#contract/marks'
import { bySurface, joined, t } from '#core/base'
import { PEM_BYTES_MAX } from '../engines/limits'
import type { ClusterAddress } from './address'
import { composeKey } from './compose'
import {
  ANY_REQUEST,
  filePath,
  optional,
  secretEnv,
  secretKeys,
  secretOf,
  secretValue,
  textFile,
  type KeyMistake,
  type Source,
} from '#main/config/fields'

const hasPem = (text: string): boolean => text.includes('-----BEGIN')

export const pemFile = (source: Source) =>
  v.pipe(
    textFile(source),
    v.check(({ text }) => hasPem(text), saying(t`The file contains no PEM data (no -----BEGIN line).`)),
  )

export const certificateText = (key: string) =>
  v.pipe(
    marked(v.string(), 'text'),
    v.maxLength(PEM_BYTES_MAX),
    v.check(hasPem, saying(t`Specify PEM text, or use ${key}File to refer to a file.`)),
    v.check(
      (text) => !text.includes('PRIVATE KEY'),
      saying(t`Do not put a private key in this file. Use keyFile or keyEnv.`),
    ),
  )

/** Optional keys that a configuration file does not have. */
export const inRequests = <Keys extends v.ObjectEntries>({ isRequest }: Source, keys: Keys): Keys =>
  isRequest ? keys : ({} as Keys)

/** All but `address`. */
export const connectionKeys = (source: Source) => ({
  user: optional(loginSchema.entries.user, 'The user that polls the members.'),
  ...secretKeys(source, 'password', 'the password of that user'),
  ...secretKeys(source, 'token', 'the token that polls the members, for an engine that takes one'),
  ...secretKeys(source, 'secondPassword', 'a password that only some members use'),
  dbUser: optional(loginSchema.entries.user, 'A user of the databases that the members manage.'),
  ...secretKeys(source, 'dbPassword', 'the password of dbUser'),
  caFile: optional(marked(pemFile(source), 'address'), "The cluster's certificate authority (PEM)."),
  ca: optional(marked(certificateText('ca'), 'address'), 'The certificate authority as PEM text.'),
  certFile: optional(pemFile(source), 'The client certificate (PEM).'),
  cert: optional(certificateText('cert'), 'The client certificate as PEM text.'),
  ...inRequests(source, {
    key: optional(
      v.pipe(
        secretValue,
        v.check(({ value }) => hasPem(value), 'Specify PEM text.'),
      ),
      'Its private key as PEM text.',
    ),
  }),
  keyFile: optional(marked(pemFile(source), 'secret'), 'Its private key (PEM).'),
  keyEnv: optional(
    v.pipe(
      secretEnv(source),
      v.check(({ value }) => hasPem(value), 'The variable contains no PEM data.'),
    ),
    'An environment variable with its private key (PEM).',
  ),
  serverName: optional(
    v.pipe(marked(v.string(), 'audited', 'address'), v.minLength(1), v.maxLength(253)),
    "The name to verify in the members' certificates, where it differs from the host.",
  ),
  verify: optional(
    marked(targetSchema.entries.tls.wrapped.entries.verify.wrapped, 'audited'),
    "What is verified in a member's certificate: issuer and name, only the issuer, or nothing. Default: full.",
  ),
  via: optional(
    targetSchema.entries.via.wrapped,
    'The SSH host through which all members are reached, or k8s://CONTEXT/NAMESPACE.',
  ),
  addressMap: optional(
    targetSchema.entries.addressMap.wrapped,
    'Where to connect in place of the addresses that members announce. Each entry is ANNOUNCED=REACHABLE, with or without ports.',
  ),
  sshConfig: optional(marked(filePath(source), 'address'), "An SSH configuration other than the user's own."),
  compose: composeKey,
  kubeconfig: optional(
    marked(targetSchema.entries.kubeconfig.wrapped, 'address'),
    "The kubeconfig for k8s:// addresses, or several as in KUBECONFIG. Default: the server's own, or its service account.",
  ),
  allowCommands: optional(
    v.pipe(
      marked(v.boolean(), 'local'),
      v.check(
        (allows) => !allows || !source.isRequest,
        'Only the configuration file can allow this. Use `quorate cluster attach --allow-commands`.',
      ),
    ),
    "Allows the exec plug-in of the cluster's Kubernetes context to run on the server.",
  ),
})
type ConnectionKeys = v.InferOutput<v.StrictObjectSchema<ReturnType<typeof connectionKeys>, undefined>>

export const CONNECTION_KEYS: readonly string[] = ['address', ...Object.keys(connectionKeys(ANY_REQUEST))]

/** The parsed address among the keys of a cluster that may have mistakes. */
export const addressIn = ({ address }: Readonly<Record<string, unknown>>): ClusterAddress | null =>
  typeof address === 'object' && address !== null && 'draft' in address ? (address as ClusterAddress) : null

/** Finds the keys that do not fit each other or the engine. */
export function* connectionMistakes(entries: Readonly<Record<string, unknown>>): Iterable<KeyMistake> {
  const given = (name: string): string | undefined => [name, `${name}File`, `${name}Env`].find((key) => key in entries)
  const { compose } = entries
  if (hasFields(compose) && !('daemon' in compose) && !given('via'))
    yield ['compose', t`This key requires "daemon" or "via".`]
  if (given('sshConfig') && !given('via') && !compose) yield ['sshConfig', t`This key requires "via".`]
  const address = addressIn(entries)
  if (address === null) return
  const { engine, draft } = address
  if (draft.via && (entries['via'] ?? draft.via) !== draft.via)
    yield ['via', t`The address already specifies a different way to reach the cluster.`]
  if (
    given('addressMap') &&
    (given('compose') || !takesAddressMap({ engine: engine.id, via: draft.via ?? String(entries['via']) }))
  )
    yield ['addressMap', t`An address map applies only to direct connections and SSH hosts.`]
  const ofKubernetes = given('kubeconfig') ?? given('allowCommands')
  if (ofKubernetes && !usesKubeconfig({ engine: engine.id, via: draft.via ?? String(entries['via']) }))
    yield [ofKubernetes, t`This key requires an "address" or "via" value that starts with k8s://.`]
  const [password, second, dbPassword, cert, key] = ['password', 'secondPassword', 'dbPassword', 'cert', 'key'].map(
    given,
  )
  const unused = ['user', 'password', 'token', 'ca', 'cert', 'key', 'serverName', 'verify'].map(given).find(Boolean)
  if (unused && engine.addressOption) {
    yield [unused, t`${engine.name} reads this setting from its kubeconfig.`]
    return
  }
  const user = entries['user'] ?? draft.user
  const tlsKey =
    given('ca') ??
    cert ??
    key ??
    given('serverName') ??
    given('verify') ??
    ((draft.ca ?? draft.certificate) && 'address')
  if (tlsKey && targetOfDraft(draft).tls === null)
    yield [tlsKey, t`The address does not enable TLS. Write it as ${addressOf(engine, 'HOST', true)}.`]
  if (((cert ?? draft.certificate) === undefined) !== ((key ?? draft.key) === undefined))
    yield [cert ?? key ?? 'address', t`A client certificate and its key must be given together.`]
  const [token, login] = [given('token'), given('user') ?? password]
  if (token && engine.defaultUser !== TOKEN_USER)
    yield [
      token,
      joined(
        t`${engine.name} does not accept a token.`,
        bySurface('Use user with passwordFile or passwordEnv.', t`Specify a user and a password.`),
      ),
    ]
  if (login && engine.tokenVariable)
    yield [
      login,
      joined(
        t`${engine.name} uses token authentication.`,
        bySurface('Use tokenFile or tokenEnv.', t`Specify a token.`),
      ),
    ]
  else if (token && (login ?? draft.user) && engine.defaultUser === TOKEN_USER)
    yield [token, t`A token cannot be combined with a user and a password.`]
  if (user !== (draft.user ?? user)) yield ['user', t`The address specifies a different user.`]
  if (user !== undefined && !password && engine.needsPassword)
    yield [
      given('user') ?? 'address',
      bySurface('The user needs passwordFile or passwordEnv.', t`The user needs a password.`),
    ]
  if (password && (user ?? engine.defaultUser) === undefined) yield [password, t`A password requires "user".`]
  if (second && engine.secondPassword === undefined) yield [second, t`${engine.name} does not use a second password.`]
  const dbKey = given('dbUser') ?? dbPassword
  if (dbKey && !engine.takesDbAuth) yield [dbKey, t`${engine.name} has no separate database login. Set "user" instead.`]
  else if (dbPassword && !given('dbUser')) yield [dbPassword, t`A database password requires dbUser.`]
}

export function targetOf({ engine, draft }: ClusterAddress, keys: ConnectionKeys, { directory }: Source): Target {
  const { user, dbUser, serverName, via, sshConfig, kubeconfig } = keys
  const kubeconfigFiles = kubeconfig?.split(path.delimiter).map((file) => path.resolve(directory, file))
  const inAddress = (file?: string): string | undefined =>
    file === undefined || file === 'system' || hasPem(file) ? file : path.resolve(directory, file)
  const given = {
    user,
    dbUser,
    serverName,
    security: keys.verify,
    password: secretOf(keys, 'password') ?? secretOf(keys, 'token'),
    secondPassword: secretOf(keys, 'secondPassword'),
    dbPassword: secretOf(keys, 'dbPassword'),
    ca: keys.caFile?.path ?? keys.ca ?? inAddress(draft.ca),
    certificate: keys.certFile?.path ?? keys.cert ?? inAddress(draft.certificate),
    key: keys.keyFile?.path ?? (keys.keyEnv ?? keys.key)?.value ?? inAddress(draft.key),
  }
  const defined = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))
  return {
    ...targetOfDraft({ ...draft, ...defined }, engine.defaultUser),
    ...(via !== undefined && { via }),
    ...(sshConfig !== undefined && { sshConfig }),
    ...(keys.compose && { compose: { project: '', ...keys.compose } }),
    ...(keys.addressMap?.length && { addressMap: keys.addressMap }),
    ...(kubeconfigFiles && { kubeconfig: kubeconfigFiles.join(path.delimiter) }),
  }
}
