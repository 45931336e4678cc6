/** What operations may do on each cluster: its mode, the logins for changes, and the approved host commands. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { ClusterInfo } from '../../../../contract/clusters'
import { loginSchema, type Login } from '../../../../contract/engines'
import { clusterId as clusterIdSchema, nodeId as nodeIdSchema } from '../../../../contract/fields'
import {
  managerSettingSchema,
  MODES,
  serviceArguments,
  serviceSchema,
  type ManagerStatus,
  type NewLogin,
  type OperationSettings,
  type operationSettingsContract,
  type Service,
} from '../../../../contract/operation-settings'
import type { SecretStore } from '../../../../contract/ports'
import { commandLine } from '../../../../contract/receivers'
import { fail, ok, type Result } from '../../../../core/base'
import type { Handlers } from '../../../../wire/handlers'
import type { SshConnectionPool } from '../../../ssh'
import type { Logins, OperationsPorts } from '../ports'
import { isUnsaved, sealSecret, storedSecretSchema, unsealSecret } from '../../platform/stored-secret'
import { Managers, type ManagerPorts } from './managers'
import { runScript, sshError } from './shell'

export { detectedManagersSchema } from './managers'

const storedLoginSchema = v.object({ user: loginSchema.entries.user, password: storedSecretSchema })
type StoredLogin = v.InferOutput<typeof storedLoginSchema>

export const operationSettingsSchema = v.array(
  v.object({
    clusterId: clusterIdSchema,
    mode: v.picklist(MODES),
    manager: v.exactOptional(managerSettingSchema),
    operator: v.nullable(storedLoginSchema),
    replication: v.nullable(storedLoginSchema),
    services: v.array(v.object({ nodeId: nodeIdSchema, service: serviceSchema })),
  }),
)
type Stored = v.InferOutput<typeof operationSettingsSchema>[number]
type Saved = Result<OperationSettings, 'not-found' | 'internal'>

export interface DeclaredOperationSettings extends Logins, Pick<OperationSettings, 'mode'> {
  readonly manager: string
  /** By member name or id. */
  readonly members: readonly (readonly [string, { readonly service?: Service }])[]
}

export interface OperationSettingsPorts extends ManagerPorts {
  /** Resolves once every cluster has been polled, or has had its time. */
  readonly polled: () => Promise<void>
  readonly stored: { get(): readonly Stored[]; set(all: Stored[]): Result<null> }
  readonly secrets: SecretStore
  readonly cluster: (clusterId: string) => Pick<ClusterInfo, 'name' | 'isManaged'> | null | undefined
  readonly members: (clusterId: string) => readonly { readonly id: string; readonly name?: string }[]
  readonly network: (sshConfig: string | null) => Pick<SshConnectionPool, 'connect'>
  /** Prompts the user, outside any page, whether these commands may run on the host. */
  readonly mayRun?: ((lines: string, host: string) => Promise<boolean>) | undefined
}

const NO_CLUSTER = fail('not-found', 'There is no such cluster.', 'It may have been removed.')
const MANAGED = fail(
  'invalid-input',
  'A managed cluster needs no logins, host commands or manager.',
  'Name an attached one.',
)
/** A dialog would not show the command as it runs. */
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}]/u

export class OperationSettingsStore implements Pick<OperationsPorts, 'settings' | 'logins' | 'shell'> {
  readonly managers: Managers
  readonly #ports: OperationSettingsPorts
  /** Null: it could not be read. */
  readonly #passwords = new WeakMap<StoredLogin, string | null>()
  #declared: ReadonlyMap<string, DeclaredOperationSettings> = new Map()
  #isPrompting = false

  constructor(ports: OperationSettingsPorts) {
    this.#ports = ports
    this.managers = new Managers(ports, (clusterId) => this.#managerSetting(clusterId))
  }

  readonly handlers = {
    'operations.settings': async ({ clusterId }) => {
      const { operator, replication } = this.#find(clusterId)
      for (const login of [operator, replication]) if (login) await this.#password(login)
      return this.#ports.cluster(clusterId) ? ok(this.settings(clusterId)) : NO_CLUSTER
    },
    'operations.setMode': ({ clusterId, mode }) => this.#save(clusterId, { mode }),
    'operations.manager': ({ clusterId }) => this.#managerStatus(clusterId),
    'operations.setManager': async ({ clusterId, manager }) => {
      if (this.#ports.cluster(clusterId)?.isManaged) return MANAGED
      const saved = this.#save(clusterId, { manager })
      if (!saved.ok) return saved
      if (manager === 'auto') this.managers.redetect(clusterId)
      return this.#managerStatus(clusterId)
    },
    'operations.setLogins': async ({ clusterId, operator, replication }, { caller }) => {
      if (this.#ports.cluster(clusterId)?.isManaged) return MANAGED
      const seal = (login: NewLogin | null) => login && this.#seal(login, caller.channel === 'terminal')
      return this.#save(clusterId, {
        ...(operator !== undefined && { operator: await seal(operator) }),
        ...(replication !== undefined && { replication: await seal(replication) }),
      })
    },
    'operations.setService': async ({ clusterId, nodeId, service }, { caller }) => {
      const cluster = this.#ports.cluster(clusterId)
      if (!cluster) return NO_CLUSTER
      if (cluster.isManaged) return MANAGED
      if (service && !this.#ports.members(clusterId).some(({ id }) => id === nodeId))
        return fail('not-found', 'The cluster has no such member.', 'It may have been removed.')
      const isUnchanged = isDeepStrictEqual(service, this.settings(clusterId).services[nodeId])
      if (service && !isUnchanged && caller.channel !== 'terminal' && !(await this.#promptForApproval(service))) {
        const command = ['quorate', 'cluster', 'service', cluster.name, nodeId, ...serviceArguments(service).flat()]
        return fail('not-approved', 'The commands were not approved.', `Run in a terminal: ${commandLine(command)}`)
      }
      const others = this.#find(clusterId).services.filter((each) => each.nodeId !== nodeId)
      return this.#save(clusterId, { services: service ? [...others, { nodeId, service }] : others })
    },
  } satisfies Handlers<typeof operationSettingsContract>

  /** By the id of each declared cluster. These replace any stored settings of the same clusters. */
  declare(settings: ReadonlyMap<string, DeclaredOperationSettings>): void {
    this.#declared = settings
  }

  readonly settings = (clusterId: string): OperationSettings => {
    const { mode, operator, replication, services } = this.#find(clusterId)
    const logins = [operator, replication].filter((login) => login !== null)
    return {
      mode,
      operatorUser: operator?.user ?? null,
      replicationUser: replication?.user ?? null,
      lacksSecret: logins.some((login) =>
        this.#passwords.has(login) ? this.#passwords.get(login) === null : isUnsaved(login.password),
      ),
      isInMemory: logins.some(({ password }) => isUnsaved(password)),
      services: Object.fromEntries(services.map(({ nodeId, service }) => [nodeId, service])),
    }
  }

  /** Throws if a password is unavailable: the monitoring login must not stand in for it. */
  readonly logins = async (clusterId: string): Promise<Logins> => {
    const unseal = async (login: StoredLogin | null): Promise<Login | null> => {
      if (login === null) return null
      const password = await this.#password(login)
      if (password !== null) return { user: login.user, password }
      throw new Error(`The password of ${login.user} is unavailable. Enter it again with \`quorate cluster operator\`.`)
    }
    const { operator, replication } = this.#find(clusterId)
    return { operator: await unseal(operator), replication: await unseal(replication) }
  }

  readonly shell: OperationsPorts['shell'] = async ({ host, sshConfig = null }, script, signal, prelude) => {
    const connection = await this.#ports.network(sshConfig).connect(host)
    if (!connection.ok) throw sshError(connection.error)
    if (prelude === undefined) return runScript(connection.value, script, signal)
    return runScript(connection.value, `${await prelude()}\n${script}`, signal, { isSpared: true })
  }

  forget(clusterId: string): void {
    this.managers.forget(clusterId)
    const { stored } = this.#ports
    const others = stored.get().filter((each) => each.clusterId !== clusterId)
    if (others.length < stored.get().length) stored.set(others)
  }

  #managerSetting(clusterId: string): string {
    return (this.#declared.get(clusterId) ?? this.#find(clusterId)).manager ?? 'auto'
  }

  async #managerStatus(clusterId: string): Promise<Result<ManagerStatus, 'not-found'>> {
    const setting = this.#managerSetting(clusterId)
    if (setting === 'auto') await this.#ports.polled()
    return this.#ports.cluster(clusterId) ? ok({ setting, manager: this.managers.of(clusterId) }) : NO_CLUSTER
  }

  #fromDeclared(clusterId: string, { mode, operator, replication, members }: DeclaredOperationSettings): Stored {
    const held = (login: Login | null): StoredLogin | null => {
      if (login === null) return null
      const entry: StoredLogin = { user: login.user, password: { kind: 'none' } }
      this.#passwords.set(entry, login.password)
      return entry
    }
    const services = this.#ports.members(clusterId).flatMap(({ id, name }) => {
      const service = members.find(([key]) => key === id || key === name)?.[1].service
      return service ? [{ nodeId: id, service }] : []
    })
    return { clusterId, mode, operator: held(operator), replication: held(replication), services }
  }

  #find(clusterId: string): Stored {
    const declared = this.#declared.get(clusterId)
    if (declared) return this.#fromDeclared(clusterId, declared)
    return (
      this.#ports.stored.get().find((each) => each.clusterId === clusterId) ?? {
        clusterId,
        mode: this.#ports.cluster(clusterId)?.isManaged ? 'operate' : 'read-only',
        operator: null,
        replication: null,
        services: [],
      }
    )
  }

  #save(clusterId: string, change: Partial<Stored>): Saved {
    const { stored, cluster } = this.#ports
    if (!cluster(clusterId)) return NO_CLUSTER
    const others = stored.get().filter((each) => each.clusterId !== clusterId)
    const written = stored.set([...others, { ...this.#find(clusterId), ...change }])
    return written.ok ? ok(this.settings(clusterId)) : fail('internal', written.error.message, written.error.hint)
  }

  async #seal({ user, password, passwordFile }: NewLogin, mayNameFile: boolean): Promise<StoredLogin> {
    const file = mayNameFile ? passwordFile : undefined
    const login = { user, password: await sealSecret(this.#ports.secrets, password || null, file) }
    this.#passwords.set(login, password)
    return login
  }

  /** A password that could not be read is tried again each time. */
  async #password(login: StoredLogin): Promise<string | null> {
    if (login.password.kind === 'none') return this.#passwords.get(login) ?? ''
    const password = this.#passwords.get(login) ?? (await unsealSecret(this.#ports.secrets, login.password))
    this.#passwords.set(login, password)
    return password
  }

  /** Allows one prompt at a time, so that a page cannot flood the screen with dialogs. */
  async #promptForApproval(service: Service): Promise<boolean> {
    const { mayRun } = this.#ports
    const lines = serviceArguments(service).map(commandLine)
    if (mayRun === undefined || this.#isPrompting || lines.some((line) => INVISIBLE.test(line))) return false
    this.#isPrompting = true
    return mayRun(lines.join('\n'), service.host).finally(() => (this.#isPrompting = false))
  }
}
