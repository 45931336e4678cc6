/** What operations may do on each cluster: its mode, the logins for changes, and the approved host commands. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { ClusterInfo } from '#contract/clusters'
import type { CommonErrorCode } from '#contract/define'
import { loginSchema, type Login } from '#contract/engines'
import { clusterId as clusterIdSchema, nodeId as nodeIdSchema } from '#contract/fields'
import {
  isControlled,
  managerSettingSchema,
  MODES,
  serviceArguments,
  serviceFlag,
  serviceSchema,
  withoutCommands,
  type ManagerStatus,
  type NewLogin,
  type OperationSettings,
  type operationSettingsContract,
  type Service,
} from '#contract/operation-settings'
import { messageWithHint } from '#contract/failure'
import type { SecretStore } from '#contract/ports'
import { commandLine } from '#contract/receivers'
import { bySurface, fail, joined, ok, remedy, t, TextError, textOf, type Result, type Text } from '#core/base'
import type { ExpectedMember } from '#core/observation'
import { isLocalUser, type Caller, type Handlers } from '#wire/handlers'
import type { Place } from '../../hosts/places/place'
import { intercept } from '../../platform/seam'
import type { Logins, OperationsPorts } from '../ports'
import type { Newcomer } from '../verb'
import { defineCollection, type Collection } from '../../platform/resources'
import { isUnsaved, storedSecretSchema } from '../../platform/stored-secret'
import { isLocked, isMissing, readSecret, sealAndHold, whyMissing } from '../../platform/stored-secret/held'
import { isAlreadyApproved, type Hosted } from './approved-newcomer'
import { consentText } from './consent-text'
import { Managers, type ManagerPorts } from './managers'
import { overImplied, unusedFields, withoutImpliedFields, type Circumstances } from './unused-fields'

export { detectedManagersSchema } from './managers'

const storedLoginSchema = v.object({ user: loginSchema.entries.user, password: storedSecretSchema })
type StoredLogin = v.InferOutput<typeof storedLoginSchema>

const entrySchema = v.object({
  clusterId: clusterIdSchema,
  mode: v.picklist(MODES),
  manager: v.exactOptional(managerSettingSchema),
  /** False: its incidents save no evidence. */
  capture: v.exactOptional(v.boolean()),
  operator: v.nullable(storedLoginSchema),
  replication: v.nullable(storedLoginSchema),
  /** In a declared entry, `nodeId` may also be the member's name. */
  services: v.array(v.object({ nodeId: nodeIdSchema, service: serviceSchema })),
})
export type StoredSettings = v.InferOutput<typeof entrySchema>

export const operationSettingsCollection = defineCollection<StoredSettings>({
  kind: 'setting of operations',
  stored: { file: 'operation-settings', entry: entrySchema },
  key: ({ clusterId }) => clusterId,
  countMax: Infinity,
  sharing: 'this-server',
  onDetach: 'remove',
})

export interface OperationSettingsPorts extends ManagerPorts {
  /** The cluster's engine, if that is a manager itself. Operations go through it, so they need no waiver. */
  readonly ownManager?: (clusterId: string) => ManagerStatus['manager']
  /** The services that follow from the cluster's route. Stored ones add only paths and a user. */
  readonly impliedServices?: (clusterId: string) => Readonly<Record<string, Service>>
  readonly runsPrograms?: (clusterId: string) => Promise<boolean>
  /** A member's host access was removed. */
  readonly onRemoved?: (clusterId: string, nodeId: string) => void
  /** Resolves once every cluster has been polled, or has had its time. */
  readonly polled: () => Promise<void>
  readonly stored: Collection<StoredSettings>
  readonly secrets: SecretStore
  readonly cluster: (clusterId: string) => Pick<ClusterInfo, 'name' | 'isManaged'> | null | undefined
  readonly members: (clusterId: string) => readonly { readonly id: string; readonly name?: string }[]
  readonly placeAt: (service: Service) => Place
  /** Prompts the user, outside any page, whether these commands may run on the host. */
  readonly mayRun?: ((lines: Text, host: string) => Promise<boolean>) | undefined
}

interface ServiceChange {
  readonly nodeId: string
  readonly service: Service | null
}

const NO_CLUSTER = fail('not-found', t`There is no such cluster.`, t`The cluster may have been removed.`)
const MANAGED = fail(
  'invalid-input',
  t`A managed cluster needs no logins, host commands or manager.`,
  t`Specify an attached cluster.`,
)
/** A dialog would not show the command as it runs. */
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}]/u

export class OperationSettingsStore implements Pick<OperationsPorts, 'settings' | 'logins' | 'shell'> {
  readonly managers: Managers
  readonly #ports: OperationSettingsPorts
  /** The latest detection of each cluster. */
  readonly detected = new Map<string, readonly ServiceChange[]>()
  /** By cluster and member id. */
  readonly #endpoints = new Map<string, ReadonlyMap<string, string>>()
  /** By cluster: the last one that the user has approved, since a page plans again with each edit. */
  readonly #newcomers = new Map<string, Newcomer>()
  #isPrompting = false

  constructor(ports: OperationSettingsPorts) {
    this.#ports = ports
    this.managers = new Managers(ports, (clusterId) => this.#managerSetting(clusterId))
  }

  readonly handlers = {
    'operations.settings': async ({ clusterId }) => {
      const { operator, replication } = this.#find(clusterId)
      for (const login of [operator, replication]) if (login) await readSecret(this.#ports.secrets, login.password)
      return this.#ports.cluster(clusterId) ? ok(this.settings(clusterId)) : NO_CLUSTER
    },
    'operations.setMode': ({ clusterId, mode }) => this.#changed(clusterId, { mode }),
    'operations.manager': ({ clusterId }) => this.#managerStatus(clusterId),
    'operations.setManager': async ({ clusterId, manager }) => {
      if (this.#ports.cluster(clusterId)?.isManaged) return MANAGED
      const saved = this.#changed(clusterId, { manager })
      if (!saved.ok) return saved
      if (manager === 'auto') this.managers.redetect(clusterId)
      return this.#managerStatus(clusterId)
    },
    'operations.setLogins': async ({ clusterId, operator, replication }, { caller }) => {
      if (this.#ports.cluster(clusterId)?.isManaged) return MANAGED
      const seal = (login: NewLogin | null) => login && this.seal(login, caller.channel === 'terminal')
      return this.#changed(clusterId, {
        ...(operator !== undefined && { operator: await seal(operator) }),
        ...(replication !== undefined && { replication: await seal(replication) }),
      })
    },
    'operations.setService': ({ clusterId, keepsUnused, ...change }, { caller }) =>
      this.#setServices(clusterId, [change], caller, keepsUnused),
    'operations.setServices': ({ clusterId, services }, { caller }) => this.#setServices(clusterId, services, caller),
  } satisfies Handlers<typeof operationSettingsContract>

  /**
   * New commands and files come from a terminal, or need the user's consent outside any page. The files that the
   * console detected itself need neither, since no page has named them.
   */
  async whyUnapproved(
    cluster: Pick<ClusterInfo, 'id' | 'name'>,
    services: StoredSettings['services'],
    caller: Caller,
  ): Promise<Result<never, 'not-approved'> | null> {
    const saved = this.settings(cluster.id).services
    const detected = (isLocalUser(caller) && this.detected.get(cluster.id)) || []
    const asked = services.filter(({ nodeId, service }) => {
      const [before, found] = [saved[nodeId], detected.find((each) => each.nodeId === nodeId)?.service]
      const addsNoCommands =
        before && isControlled(before) && before.host === service.host && before.sshConfig === service.sshConfig
      return ![
        before,
        found && withoutCommands(found),
        addsNoCommands && found && { ...found, stop: before.stop, start: before.start },
      ].some((each) => isDeepStrictEqual(each, service))
    })
    const [first] = asked
    if (first === undefined || caller.channel === 'terminal') return null
    if (await this.#promptForApproval(asked.map(({ service }) => service))) return null
    const command = [
      'quorate',
      'cluster',
      'service',
      cluster.name,
      first.nodeId,
      ...serviceArguments(first.service).flat(),
    ]
    return fail(
      'not-approved',
      t`The commands were not approved.`,
      bySurface(
        `Run in a terminal: ${commandLine(command)}`,
        t`Approve the commands when the desktop app prompts you. On a server, run: ${commandLine(command)}`,
      ),
    )
  }

  /** Unless its host and commands are approved already, it comes from a terminal, or needs consent outside any page. */
  async approvesNewcomer(clusterId: string, newcomer: Newcomer, caller: Caller): Promise<boolean> {
    if (isAlreadyApproved(clusterId, newcomer, this.#hosted())) return true
    if (!isLocalUser(caller)) return false
    if (caller.channel === 'terminal' || isDeepStrictEqual(this.#newcomers.get(clusterId), newcomer)) return true
    const isApproved = await this.#promptForApproval([newcomer.service], newcomer.endpoint)
    if (isApproved) this.#newcomers.set(clusterId, newcomer)
    return isApproved
  }

  /** Saves the host settings that were approved with a newcomer, under the id that it has as a member. */
  saveApproved(clusterId: string, nodeId: string, service: Service): Result<unknown, CommonErrorCode> {
    const others = this.#find(clusterId).services.filter((each) => each.nodeId !== nodeId)
    return this.change(clusterId, { services: [...others, { nodeId, service }] })
  }

  /** A member that rejoins with a new id at its old address keeps its host. Call it when the members change. */
  followMembers(clusterId: string, members: readonly ExpectedMember[]): void {
    const entry = this.#ports.stored.get(clusterId)
    const has = (id: string): boolean => entry?.services.some(({ nodeId }) => nodeId === id) === true
    const endpoints = new Map([...(this.#endpoints.get(clusterId) ?? [])].filter(([id]) => has(id)))
    for (const { id, endpoint } of members) if (endpoint) endpoints.set(id, endpoint)
    this.#endpoints.set(clusterId, endpoints)
    if (entry === undefined || this.#ports.stored.isDeclared(entry)) return
    const services = entry.services.map((each) => {
      const successor = members.find(({ id, endpoint }) => endpoint === endpoints.get(each.nodeId) && !has(id))
      return successor && !members.some(({ id }) => id === each.nodeId) ? { ...each, nodeId: successor.id } : each
    })
    if (!isDeepStrictEqual(services, entry.services)) this.change(clusterId, { services })
  }

  /** Drops the host settings of a member that was retired. Declared ones stay in their file, and match no member. */
  forgetMember(clusterId: string, nodeId: string): void {
    const entry = this.#ports.stored.get(clusterId)
    this.#ports.onRemoved?.(clusterId, nodeId)
    if (entry === undefined || this.#ports.stored.isDeclared(entry)) return
    const saved = this.change(clusterId, { services: entry.services.filter((each) => each.nodeId !== nodeId) })
    if (!saved.ok) throw new TextError(textOf(saved.error, 'message'))
  }

  forget(clusterId: string): void {
    this.managers.forget(clusterId)
    this.detected.delete(clusterId)
    this.#endpoints.delete(clusterId)
    this.#newcomers.delete(clusterId)
  }

  change(clusterId: string, change: Partial<StoredSettings>): Result<unknown, CommonErrorCode> {
    return this.#ports.stored.set({ ...this.#find(clusterId), ...change })
  }

  async seal({ user, password, passwordFile }: NewLogin, mayNameFile: boolean): Promise<StoredLogin> {
    const file = mayNameFile ? passwordFile : undefined
    return { user, password: await sealAndHold(this.#ports.secrets, password || null, file) }
  }

  readonly settings = (clusterId: string): OperationSettings => {
    const { mode, operator, replication, services } = this.#find(clusterId)
    const logins = [operator, replication].filter((login) => login !== null)
    const saved = Object.fromEntries(services.map(({ nodeId, service }) => [nodeId, service]))
    const implied = Object.entries(this.#ports.impliedServices?.(clusterId) ?? {})
    return {
      mode,
      operatorUser: operator?.user ?? null,
      replicationUser: replication?.user ?? null,
      lacksSecret: logins.some(({ password }) => isMissing(password) && !isLocked(this.#ports.secrets, password)),
      ...(logins.some(({ password }) => isLocked(this.#ports.secrets, password)) && { isLocked: true }),
      isInMemory: logins.some(({ password }) => isUnsaved(password)),
      services: { ...saved, ...Object.fromEntries(implied.map(([id, each]) => [id, overImplied(each, saved[id])])) },
    }
  }

  /** As it was saved or declared. */
  savedService(clusterId: string, nodeId: string): Service | undefined {
    return this.#find(clusterId).services.find((each) => each.nodeId === nodeId)?.service
  }

  async circumstancesOf(clusterId: string, nodeId: string): Promise<Circumstances> {
    const runsPrograms = (await this.#ports.runsPrograms?.(clusterId)) ?? true
    return { implied: this.#ports.impliedServices?.(clusterId)[nodeId], runsPrograms }
  }

  /** Throws if a password is unavailable: the monitoring login must not stand in for it. */
  readonly logins = async (clusterId: string): Promise<Logins> => {
    const unseal = async (login: StoredLogin | null): Promise<Login | null> => {
      if (login === null) return null
      const password = await readSecret(this.#ports.secrets, login.password)
      if (password !== null) return { user: login.user, password }
      const why = whyMissing(this.#ports.secrets, login.password)
      if (why) throw new TextError(messageWithHint(why))
      const advice = bySurface(
        t`Enter the password again with \`quorate cluster operator\`.`,
        t`Enter the password again ${remedy.with('cluster operator')}`,
      )
      throw new TextError(joined(t`The password for ${login.user} is unavailable.`, advice))
    }
    const { operator, replication } = this.#find(clusterId)
    return { operator: await unseal(operator), replication: await unseal(replication) }
  }

  readonly shell: OperationsPorts['shell'] = (service, script, signal, prelude) =>
    intercept('host-command', { host: service.host, script }, () =>
      this.#ports.placeAt(service).run({ script, signal, prelude }, service),
    )

  async #setServices(
    clusterId: string,
    changes: readonly ServiceChange[],
    caller: Caller,
    keepsUnused = false,
  ): Promise<Result<OperationSettings, CommonErrorCode | 'not-approved'>> {
    const cluster = this.#ports.cluster(clusterId)
    if (!cluster) return NO_CLUSTER
    if (cluster.isManaged) return MANAGED
    const byId = new Map(changes.map(({ nodeId, service }) => [nodeId, service]))
    const services = [...byId].flatMap(([nodeId, service]) => (service ? { nodeId, service } : []))
    if (!services.every(({ nodeId }) => this.#ports.members(clusterId).some(({ id }) => id === nodeId)))
      return fail('not-found', t`The cluster has no such member.`, t`The member may have been removed.`)
    if (services.some(({ service: { stop, start } }) => (stop === undefined) !== (start === undefined)))
      return fail('invalid-input', t`Specify the stop and start commands together.`)
    const refusal =
      (keepsUnused ? null : await this.#whyNoEffect(clusterId, services)) ??
      (await this.whyUnapproved({ id: clusterId, name: cluster.name }, services, caller))
    if (refusal !== null) return refusal
    for (const [nodeId, service] of byId) if (service === null) this.#ports.onRemoved?.(clusterId, nodeId)
    const others = this.#find(clusterId).services.filter(({ nodeId }) => !byId.has(nodeId))
    const implied = this.#ports.impliedServices?.(clusterId) ?? {}
    const own = services.map(({ nodeId, service }) => ({
      nodeId,
      service: nodeId in implied ? { host: service.host, ...withoutImpliedFields(service) } : service,
    }))
    return this.#changed(clusterId, { services: [...others, ...own] })
  }

  /** A value that an earlier release has saved may stay. */
  async #whyNoEffect(
    clusterId: string,
    services: StoredSettings['services'],
  ): Promise<Result<never, 'invalid-input'> | null> {
    for (const { nodeId, service } of services) {
      const unused = unusedFields(service, await this.circumstancesOf(clusterId, nodeId))
      const before = this.settings(clusterId).services[nodeId]
      const added = unused.find(({ field }) => !isDeepStrictEqual(service[field], before?.[field]))
      if (added) return fail('invalid-input', t`${serviceFlag(added.field)} would have no effect.`, added.reason)
    }
    return null
  }

  #hosted(): Hosted[] {
    return [...this.#endpoints].flatMap(([clusterId, endpoints]) =>
      this.#find(clusterId).services.map(({ nodeId, service }) => ({
        clusterId,
        service,
        endpoint: endpoints.get(nodeId) ?? '',
      })),
    )
  }

  #managerSetting(clusterId: string): string {
    return this.#ports.stored.get(clusterId)?.manager ?? 'auto'
  }

  async #managerStatus(clusterId: string): Promise<Result<ManagerStatus, 'not-found'>> {
    const setting = this.#managerSetting(clusterId)
    if (setting === 'auto') await this.#ports.polled()
    if (!this.#ports.cluster(clusterId)) return NO_CLUSTER
    const [manager, own] = [this.managers.of(clusterId), this.#ports.ownManager?.(clusterId)]
    return ok(manager === null && own ? { setting, manager: own, isOwn: true } : { setting, manager })
  }

  #find(clusterId: string): StoredSettings {
    const { stored, cluster, members } = this.#ports
    const entry = stored.get(clusterId)
    if (entry === undefined) {
      const mode = cluster(clusterId)?.isManaged ? 'operate' : 'read-only'
      return { clusterId, mode, operator: null, replication: null, services: [] }
    }
    if (!stored.isDeclared(entry)) return entry
    const services = members(clusterId).flatMap(({ id, name }) => {
      const found = entry.services.find(({ nodeId }) => nodeId === id || nodeId === name)
      return found ? [{ ...found, nodeId: id }] : []
    })
    return { ...entry, services }
  }

  #changed(clusterId: string, change: Partial<StoredSettings>): Result<OperationSettings, CommonErrorCode> {
    const saved = this.#ports.cluster(clusterId) ? this.change(clusterId, change) : NO_CLUSTER
    return saved.ok ? ok(this.settings(clusterId)) : saved
  }

  /** Allows one prompt at a time, so that a page cannot flood the screen with dialogs. */
  async #promptForApproval(services: readonly Service[], endpoint?: string): Promise<boolean> {
    const { mayRun } = this.#ports
    const values = [endpoint ?? '', ...services.flatMap(serviceArguments).flat()]
    if (mayRun === undefined || this.#isPrompting || values.some((value) => INVISIBLE.test(value))) return false
    this.#isPrompting = true
    return mayRun(consentText(services, endpoint), services.map(({ host }) => host).join(', ')).finally(
      () => (this.#isPrompting = false),
    )
  }
}
