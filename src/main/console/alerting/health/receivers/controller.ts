/** Adds and changes receivers: who may, what is valid, and how their secrets are stored. */
import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { CommonErrorCode } from '#contract/define'
import type { SecretStore } from '#contract/ports'
import { commandLine, KIND_TRAITS, type Target } from '#contract/receivers'
import { bySurface, fail, isSameName, ok, t, type Result } from '#core/base'
import type { Caller } from '#wire/handlers'
import type { ChangeContext, Clusters, Collection, Saved } from '#console/platform/resources'
import { referencesOf } from './endpoint'
import {
  specNameOf,
  storedReceiverSchema,
  toStoredTarget,
  withClusters,
  type ReceiverSpec,
  type Settings,
} from './settings'

export interface ControllerPorts {
  readonly secrets: SecretStore
  readonly clusters: Pick<Clusters, 'idOf'>
  /** Null if there is no such cluster. */
  readonly cluster: (clusterId: string) => object | null
  /** Prompts the user, outside any renderer page, whether this command may run. */
  readonly mayRun: (line: string) => Promise<boolean>
}

type Code = CommonErrorCode | 'needs-consent'

export const NO_SUCH_RECEIVER = fail('not-found', t`There is no such receiver.`, t`The receiver may have been removed.`)
const USE_TERMINAL = bySurface(
  'Use a terminal, with `quorate alerts receivers add` or `quorate receiver`.',
  t`Approve the command when the desktop app prompts you. On a server, a receiver’s command can be set only on the command line or in the configuration file.`,
)

export function createController(collection: Collection<Settings>, ports: ControllerPorts) {
  let isPrompting = false

  /** Allows one prompt at a time, so that a page cannot flood the screen with dialogs. */
  async function prompt(command: readonly string[]): Promise<boolean> {
    if (isPrompting) return false
    isPrompting = true
    return ports.mayRun(commandLine(command)).finally(() => (isPrompting = false))
  }

  /** Only someone at this machine may make the console run a program, or read a file or its environment. */
  async function refusalOf(target: Target, { channel }: Caller, before?: Target): Promise<Result<never, Code> | null> {
    if (channel === 'terminal') return null
    if (target.kind === 'command')
      return channel === 'window' && (await prompt(target.command))
        ? null
        : fail('needs-consent', t`The command was not allowed.`, USE_TERMINAL)
    const known = before === undefined || before.kind === 'command' ? [] : referencesOf(before)
    return referencesOf(target).every((each) => known.some((other) => isDeepStrictEqual(each, other)))
      ? null
      : fail(
          'needs-consent',
          t`A reference to a file or an environment variable can be specified only on the local command line.`,
          USE_TERMINAL,
        )
  }

  /** The queue may have moved on while the change waited for consent or for the secret store. */
  function replace(settings: Settings): Result<Settings, Code> {
    const current = collection.get(settings.id)
    return current ? collection.set({ ...settings, alerts: current.alerts }) : NO_SUCH_RECEIVER
  }

  /** `clusterIds` is empty for all clusters. */
  async function save(
    { name, target, ...route }: Omit<ReceiverSpec, 'clusters'>,
    clusterIds: readonly string[],
    caller: Caller,
    previous?: Settings,
  ): Promise<Result<Settings, Code | 'name-taken'>> {
    if (previous && previous.target.kind !== target.kind)
      return fail('invalid-input', t`A receiver’s kind cannot be changed.`, t`Add a new receiver, and remove this one.`)
    const refusal = await refusalOf(target, caller, previous?.target)
    if (refusal !== null) return refusal
    if (route.language === 'zh-CN' && (target.kind === 'webhook' || target.kind === 'command'))
      return fail('invalid-input', t`Webhooks and commands always receive messages in English.`, t`Omit the language.`)
    if (KIND_TRAITS[target.kind].gets === 'beats' && (clusterIds.length > 0 || route.severity !== undefined))
      return fail(
        'invalid-input',
        t`A heartbeat cannot be filtered by cluster or severity.`,
        t`Omit the cluster and the severity.`,
      )
    const checked = await toStoredTarget(target, ports.secrets)
    if (!checked.ok) return checked
    if (clusterIds.some((id) => ports.cluster(id) === null))
      return fail('not-found', t`There is no such cluster.`, t`The cluster may have been removed.`)
    const id = previous?.id ?? randomBytes(4).toString('hex')
    const keepsName = previous !== undefined && name === specNameOf(previous)
    const taken = collection.all().flatMap((each) => (each.id === id ? [] : [each.name, specNameOf(each)]))
    if (name !== undefined && !keepsName && taken.some((each) => isSameName(each, name)))
      return fail(
        'name-taken',
        t`A receiver named ${name} already exists.`,
        t`Choose another name, or remove the existing receiver.`,
      )
    const { destination } = checked.value
    const isUnnamed = name === undefined || (keepsName && previous.destination === undefined)
    const named = isUnnamed ? { name: destination } : { name, destination }
    const settings = withClusters({ id, ...route, ...named, target: checked.value.target, alerts: [] }, clusterIds)
    // What the next start could not read must not be stored.
    if (!v.safeParse(storedReceiverSchema, settings).success)
      return fail('invalid-input', t`The user name, CA certificate or command is too long.`, t`Use a shorter value.`)
    return previous ? replace(settings) : collection.set(settings)
  }

  async function put(
    { clusters = [], ...spec }: ReceiverSpec,
    previous: Settings | undefined,
    { caller, changes }: ChangeContext,
  ): Promise<Result<Saved<Settings>>> {
    const changesHost = Object.keys(changes['headers'] ?? {}).some((name) => name.toLowerCase() === 'host')
    if (previous && changesHost && caller.channel !== 'terminal' && !('url' in changes))
      return fail(
        'invalid-input',
        t`The Host header determines which server receives the secrets.`,
        t`To set this header, specify the URL again in the same request.`,
      )
    const clusterIds = new Set(clusters.map((name) => ports.clusters.idOf(name) ?? ''))
    const saved = await save(spec, [...clusterIds], caller, previous)
    return saved.ok ? ok({ entry: saved.value }) : saved
  }

  const setEnabled = ({ enabled: _before, ...settings }: Settings, enabled: boolean): Result<Settings> =>
    replace(enabled ? settings : { ...settings, enabled })

  return { save, put, setEnabled }
}
