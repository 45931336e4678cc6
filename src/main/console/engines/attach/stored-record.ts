/** The stored record of an attached cluster. Contains no plaintext secret. */
import * as v from 'valibot'
import { targetSchema, type PasswordFiles, type Target } from '#contract/engines'
import type { SecretStore } from '#contract/ports'
import { CLAIMS } from '#core/observation'
import { passwordFileOf, storedSecretSchema, unsealSecret } from '../../platform/stored-secret'
import { sealAndHold } from '../../platform/stored-secret/held'
import type { Membership } from '../polling/membership'
import { isPemText } from '../connection/tls'
import { tlsRecordSchema, type TlsRecord } from '../connection/tls-trust'

const text = v.pipe(v.string(), v.maxLength(2_048))
const texts = v.pipe(v.array(text), v.maxLength(1_000))
const membershipFields = {
  given: texts,
  members: v.array(
    v.object({
      id: text,
      name: text,
      addresses: texts,
      voter: v.boolean(),
      notes: v.exactOptional(v.record(text, text)),
    }),
  ),
  answeredAt: v.record(text, text),
  lists: v.record(text, v.array(v.object({ id: text, voter: v.boolean() }))),
  removed: texts,
  unreached: v.exactOptional(texts),
  outsiders: v.exactOptional(texts),
  isUnformed: v.exactOptional(v.literal(true)),
  newcomers: v.exactOptional(texts),
  vouched: v.exactOptional(texts),
  untested: v.exactOptional(v.object({ name: text, unknownClaims: v.pipe(v.array(v.picklist(CLAIMS)), v.readonly()) })),
}
const membership = v.union([
  v.object({ engineClusterId: v.nullable(text), ...membershipFields }),
  // As in data directories of format 1.
  v.pipe(
    v.object({ etcdClusterId: v.nullable(text), ...membershipFields }),
    v.transform(({ etcdClusterId, ...rest }) => ({ engineClusterId: etcdClusterId, ...rest })),
  ),
])

export const recordSchema = v.object({
  /** The target without its secrets: the password is '', and a key that was given as text is null. */
  target: targetSchema,
  password: storedSecretSchema,
  secondPassword: v.exactOptional(storedSecretSchema),
  dbPassword: v.exactOptional(storedSecretSchema),
  key: storedSecretSchema,
  /** The members and their addresses, stored because engines forget dead members. */
  membership,
  /** What the members have shown of TLS. Releases up to 0.7 stored none. */
  trust: v.exactOptional(tlsRecordSchema),
})
export interface EngineRecord extends Omit<v.InferOutput<typeof recordSchema>, 'membership'> {
  readonly membership: Membership
}

/** The TLS settings of Patroni's API say nothing about its databases. */
const tlsModeOf = ({ tls, dbAuth, options = {} }: Target): string =>
  JSON.stringify([tls === null || dbAuth !== undefined, options['sslmode'], options['sslrootcert'], options['tls']])

/** What the members have shown counts until the user states another TLS mode. */
export const trustAfter = (before: EngineRecord, target: Target): TlsRecord | undefined =>
  tlsModeOf(before.target) === tlsModeOf(target) ? before.trust : {}

export interface PlaintextSecrets {
  readonly password: string | null
  readonly secondPassword: string | null
  readonly dbPassword: string | null
  readonly key: string | null
}

/** Extracts the secrets. An empty password and a key's path are not secrets; a key's PEM text is. */
export function secretsOf(target: Target): PlaintextSecrets {
  const key = target.tls?.key ?? null
  return {
    password: target.auth?.password || null,
    secondPassword: target.auth?.secondPassword ?? null,
    dbPassword: target.dbAuth?.password || null,
    key: key !== null && isPemText(key) ? key : null,
  }
}

export function withoutSecrets(target: Target): Target {
  const { key } = secretsOf(target)
  return {
    ...target,
    tls: target.tls === null || key === null ? target.tls : { ...target.tls, key: null },
    auth: target.auth === null ? null : { user: target.auth.user, password: '' },
    ...(target.dbAuth && { dbAuth: { user: target.dbAuth.user, password: '' } }),
  }
}

export function withSecrets(target: Target, secrets: PlaintextSecrets): Target {
  return {
    ...target,
    tls: target.tls === null || secrets.key === null ? target.tls : { ...target.tls, key: secrets.key },
    auth: target.auth && {
      ...target.auth,
      password: secrets.password ?? target.auth.password,
      ...(secrets.secondPassword !== null && { secondPassword: secrets.secondPassword }),
    },
    ...(target.dbAuth && secrets.dbPassword !== null && { dbAuth: { ...target.dbAuth, password: secrets.dbPassword } }),
  }
}

export const passwordFilesOf = (record: EngineRecord): PasswordFiles =>
  Object.fromEntries(
    (['password', 'secondPassword', 'dbPassword'] as const).flatMap((name) => {
      const file = passwordFileOf(record[name])
      return file === undefined ? [] : [[name, file]]
    }),
  )

export async function sealSecrets(
  store: SecretStore,
  secrets: PlaintextSecrets,
  files: PasswordFiles = {},
): Promise<Pick<EngineRecord, keyof PlaintextSecrets>> {
  return {
    password: await sealAndHold(store, secrets.password, files.password),
    key: await sealAndHold(store, secrets.key),
    ...(secrets.secondPassword !== null && {
      secondPassword: await sealAndHold(store, secrets.secondPassword, files.secondPassword),
    }),
    ...(secrets.dbPassword !== null && { dbPassword: await sealAndHold(store, secrets.dbPassword, files.dbPassword) }),
  }
}

/**
 * Returns null if a required secret is unavailable. The database password is optional: members can be polled without
 * it.
 */
export async function unsealSecrets(store: SecretStore, record: EngineRecord): Promise<PlaintextSecrets | null> {
  const unsealed: Record<keyof PlaintextSecrets, string | null> = {
    password: null,
    secondPassword: null,
    dbPassword: null,
    key: null,
  }
  for (const name of ['password', 'secondPassword', 'dbPassword', 'key'] as const) {
    const secret = record[name]
    if (secret === undefined || secret.kind === 'none') continue
    const plaintext = await unsealSecret(store, secret)
    if (plaintext === null && name !== 'dbPassword') return null
    unsealed[name] = plaintext
  }
  return unsealed
}
