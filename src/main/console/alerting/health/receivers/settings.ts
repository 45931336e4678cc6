/** A receiver's settings: as they are stored, as the configuration file declares them, and as they are shown. */
import * as v from 'valibot'
import { failAs } from '#contract/failure'
import type { SecretStore } from '#contract/ports'
import {
  commandLine,
  commandTargetSchema,
  KIND_TRAITS,
  RECEIVER_KINDS,
  RECEIVER_LIMITS,
  routeFields,
  serviceSchema,
  type NewReceiver,
  type Receiver,
  type Target,
  type TargetOutline,
} from '#contract/receivers'
import { fail, nameKey, ok, type Result } from '#core/base'
import { defineCollection, enabledKey, isEnabled } from '#console/platform/resources'
import type { StoredTarget } from './deliver'
import { destinationOf, resolveEndpoint, sealService, settingsMistake } from './endpoint'
import { entrySchema } from './entry'
import { fingerprintOf } from './message'

/** Encryption makes a value longer than its limit. */
const storedValue = v.union([v.string(), v.object({ file: v.string() }), v.object({ env: v.string() })])
const queue = v.fallback(v.array(entrySchema), [])

export const storedReceiverSchema = v.object({
  id: v.string(),
  clusterId: v.nullable(v.string()),
  /** In place of `clusterId`, if there are several. */
  clusterIds: v.exactOptional(v.array(v.string())),
  name: v.string(),
  /** Absent if it equals the name. */
  destination: v.exactOptional(v.string()),
  ...routeFields,
  ...enabledKey,
  alerts: queue,
  target: v.variant('kind', [
    v.object({
      ...serviceSchema.entries,
      url: storedValue,
      secret: v.exactOptional(storedValue),
      headers: v.exactOptional(v.record(v.string(), storedValue)),
      isSealed: v.boolean(),
    }),
    commandTargetSchema,
  ]),
})
type StoredReceiver = v.InferOutput<typeof storedReceiverSchema>

const storedOutboxSchema = v.object({ id: v.string(), kind: v.picklist(RECEIVER_KINDS), alerts: queue })
export type StoredOutbox = v.InferOutput<typeof storedOutboxSchema>

/** Of a declared receiver, only the queue is stored. */
export const declaredOutboxes = defineCollection<StoredOutbox>({
  kind: 'outbox',
  stored: { file: 'outboxes', entry: storedOutboxSchema },
  key: ({ id }) => id,
  countMax: Infinity,
  sharing: 'this-server',
  onDetach: 'keep',
})

/** A parsed spec. From the configuration file, its target holds values, not references. */
export interface ReceiverSpec extends Omit<NewReceiver, 'clusterId'> {
  readonly clusters?: readonly string[]
  readonly enabled?: boolean
}

export interface Settings extends StoredReceiver {
  /** Set for a declared receiver alone; null for all clusters. */
  readonly clusters?: readonly string[] | null
}

export const isDeclared = ({ clusters }: Settings): boolean => clusters !== undefined

/** An unnamed receiver is listed by its destination, which is not unique and may be a command line with a secret. */
export const specNameOf = ({ id, name, destination, target }: Settings): string =>
  destination === undefined ? `${target.kind}-${id}` : name

/** Undefined for all clusters. */
export const clusterIdsOf = ({ clusterId, clusterIds }: Settings): readonly string[] | undefined =>
  clusterId === null ? clusterIds : [clusterId]

export const withClusters = (
  { clusterIds: _before, ...rest }: Omit<Settings, 'clusterId'>,
  ids: readonly string[],
): Settings =>
  ids.length > 1 ? { ...rest, clusterId: null, clusterIds: [...ids] } : { ...rest, clusterId: ids[0] ?? null }

export function declaredSettings({ name, target, clusters, ...rest }: ReceiverSpec): Settings {
  const isCommand = target.kind === 'command'
  return {
    ...rest,
    // The section `heartbeat` is not in the list whose names are unique.
    id: fingerprintOf(nameKey(name ?? '')).slice(0, 12),
    name: name ?? target.kind,
    alerts: [],
    clusterId: null,
    clusters: clusters ?? null,
    destination: isCommand
      ? commandLine(target.command)
      : typeof target.url === 'string'
        ? destinationOf(new URL(target.url))
        : '',
    target: isCommand ? target : { ...target, isSealed: false },
  }
}

/** Checks a new target, and returns it as it is stored. */
export async function toStoredTarget(
  target: Target,
  secrets: SecretStore,
): Promise<Result<{ target: StoredTarget; destination: string }, 'invalid-input'>> {
  if (target.kind === 'command') return ok({ target, destination: commandLine(target.command) })
  const mistake = settingsMistake(target)
  if (mistake !== null) return fail('invalid-input', mistake)
  const endpoint = await resolveEndpoint({ ...target, isSealed: false }, secrets)
  if (!endpoint.ok) return failAs('invalid-input', endpoint.error)
  const { url } = endpoint.value
  const sealed = await sealService({ ...target, ...(typeof target.url === 'string' && { url: url.href }) }, secrets)
  return sealed.ok ? ok({ target: sealed.value, destination: destinationOf(url) }) : sealed
}

function outlineOf(target: StoredTarget): TargetOutline {
  if (target.kind === 'command') return { command: target.command }
  const { kind, user, from, to, headers, secret, ca, everyMs = RECEIVER_LIMITS.heartbeatMs.default } = target
  return {
    ...(user !== undefined && { user }),
    ...(from !== undefined && to !== undefined && { from, to }),
    ...(KIND_TRAITS[kind].gets === 'beats' && { everyMs }),
    ...(headers !== undefined && { headerNames: Object.keys(headers) }),
    ...(secret !== undefined && { hasSecret: true }),
    ...(ca !== undefined && { hasCa: true }),
  }
}

export type ShownSettings = Omit<Receiver, 'failure' | 'deliveredAtMs' | 'waiting' | 'givenUp'>

export function show(settings: Settings, nameOf: (clusterId: string) => string): ShownSettings {
  const {
    id,
    clusterId,
    clusters = settings.clusterIds?.map(nameOf) ?? null,
    name,
    destination = name,
    target,
    severity = 'info',
    language = 'en',
  } = settings
  return {
    id,
    clusterId,
    clusters,
    kind: target.kind,
    name,
    destination,
    target: outlineOf(target),
    severity,
    language,
    ...(settings.skipSandbox && { skipSandbox: true }),
    isDeclared: isDeclared(settings),
    enabled: isEnabled(settings),
  }
}
