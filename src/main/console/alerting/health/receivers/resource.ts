/** The kind `receiver`, with the sections `receivers` and `heartbeat`. */
import * as v from 'valibot'
import { KIND_TRAITS, RECEIVER_LIMITS, type ValueOrReference } from '#contract/receivers'
import type { Spec } from '#contract/resources'
import { formatExactly, isSameName } from '#core/base'
import { optional } from '#main/config/fields'
import { isMapping } from '#main/config/keys'
import type { Variables } from '#main/config/write'
import { defineResource, KeptSecret, type Clusters, type Section } from '#console/platform/resources'
import type { StoredService } from './endpoint'
import { fingerprintOf } from './message'
import { heartbeatSchema, receiverSchema } from './schema'
import {
  clusterIdsOf,
  declaredSettings,
  isDeclared,
  specNameOf,
  storedReceiverSchema,
  type ReceiverSpec,
  type Settings,
} from './settings'

const DECLARED_MAX = 200
const SECRET_KEYS = { login: 'token', password: 'password', routingKey: 'routingKey', signing: 'secret' } as const
const CERTIFICATES = /-----BEGIN (?:TRUSTED )?CERTIFICATE-----[^-]*-----END [A-Z ]+-----\s*/g

const referenceKey = (key: string, given: Exclude<ValueOrReference, string>): Spec =>
  'file' in given ? { [`${key}File`]: given.file } : { [`${key}Env`]: given.env }

/** Any URL and any header may hold a token. In an export, each secret is a file that the user must write. */
function serviceKeys(settings: Settings, service: StoredService): Spec {
  const { kind, url, user, secret, headers, ca, from, to, everyMs, isSealed } = service
  const stem = kind === 'heartbeat' ? kind : specNameOf(settings).replace(/[^\p{L}\p{N}-]+/gu, '-')
  const kept = (text: string, extension: string, exported: (file: string) => Spec): KeptSecret =>
    new KeptSecret(
      isDeclared(settings) ? '' : fingerprintOf(text),
      async (store) => (isSealed ? store.unseal(text).catch(() => null) : text),
      (variables) => exported(variables.file(stem, extension)),
    )
  const secretKey = (key: string, given: ValueOrReference, extension: string): Spec =>
    typeof given === 'string'
      ? { [key]: kept(given, extension, (file) => referenceKey(key, { file })) }
      : referenceKey(key, given)
  const header = (name: string, given: ValueOrReference): unknown =>
    typeof given === 'string'
      ? kept(given, name.toLowerCase(), (valueFile) => ({ [name]: { valueFile } }))
      : referenceKey('value', given)
  const secretName = user === undefined ? SECRET_KEYS[KIND_TRAITS[kind].secret ?? 'login'] : 'password'
  return {
    ...secretKey('url', url, 'url'),
    user,
    ...(secret !== undefined && secretKey(secretName, secret, 'secret')),
    headers: headers && Object.fromEntries(Object.entries(headers).map(([name, each]) => [name, header(name, each)])),
    // The PEM text may also hold a key.
    ...(typeof ca === 'object' ? referenceKey('ca', ca) : { ca: ca?.match(CERTIFICATES)?.join('') }),
    ...(kind === 'email' && { from, to }),
    every: everyMs && formatExactly(everyMs),
    language: kind === 'webhook' || kind === 'heartbeat' ? undefined : settings.language,
  }
}

function specOf(settings: Settings, clusters: Clusters): Spec {
  const { target, severity, enabled } = settings
  return {
    name: specNameOf(settings),
    kind: target.kind,
    ...(target.kind === 'command' ? { command: target.command } : serviceKeys(settings, target)),
    clusters: settings.clusters ?? clusterIdsOf(settings)?.map((id) => clusters.nameOf(id)),
    skipSandbox: settings.skipSandbox,
    severity,
    enabled,
  }
}

/** The path or query of a webhook's address is often its secret. */
function withoutSecretUrl(spec: Spec, variables: Variables): Spec {
  const { url, ...others } = spec
  return typeof url === 'string' && !/^\w+:\/\/[^/?#@]+\/?$/.test(url)
    ? { ...others, ...variables.reference('url', typeof spec['name'] === 'string' ? spec['name'] : 'heartbeat') }
    : spec
}

/** A file can name neither a managed nor a detached cluster. */
function withAttachedClusters(spec: Spec, clusters: Clusters): Spec[] {
  const names: unknown = spec['clusters']
  if (!Array.isArray(names)) return [spec]
  const attached = names.filter((name) => clusters.list().some((each) => each.name === name && !each.isManaged))
  return attached.length === 0 ? [] : [{ ...spec, clusters: attached }]
}

const section: Section<ReceiverSpec> = {
  keys: (source) => ({
    receivers: optional(v.pipe(v.array(receiverSchema(source)), v.maxLength(DECLARED_MAX)), 'Where alerts are sent.'),
    heartbeat: optional(heartbeatSchema(source), 'An outside service that notices when Quorate stops.'),
  }),
  read: ({ receivers = [], heartbeat = [] }) => [receivers, heartbeat].flat() as ReceiverSpec[],
  write(stored, written, variables, { clusters }) {
    const declaredIn = (key: string): Spec[] =>
      [written[key]].flat().flatMap((each) => (isMapping(each) ? [withoutSecretUrl(each, variables)] : []))
    const receivers = declaredIn('receivers')
    const first = declaredIn('heartbeat')[0] ?? stored.find(({ kind }) => kind === 'heartbeat')
    for (const spec of stored.flatMap((each) => (each === first ? [] : withAttachedClusters(each, clusters)))) {
      // A stored receiver may have the name of a declared one.
      let name = String(spec['name'])
      while (receivers.some((each) => isSameName(String(each['name']), name))) name += '-2'
      receivers.push({ ...spec, name })
    }
    const { name: _name, kind: _kind, ...heartbeat } = first ?? {}
    return { receivers, heartbeat }
  },
}

export const receiverResource = defineResource<ReceiverSpec, Settings>({
  kind: 'receiver',
  plural: 'receivers',
  description: 'The services and commands that get alerts, incidents or heartbeats.',
  schema: receiverSchema,
  columns: ['kind', 'clusters', 'severity'],
  stored: { file: 'receivers', entry: storedReceiverSchema },
  key: ({ id }) => id,
  name: specNameOf,
  countMax: RECEIVER_LIMITS.receiversMax,
  sharing: 'this-server',
  onDetach: 'with-history',
  access: { read: 'admin', write: 'admin', scope: 'console' },
  canDisable: true,
  section,
  entryOf: declaredSettings,
  specOf,
})
