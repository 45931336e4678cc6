/** What the user allows operations to do on a cluster: its mode, the logins for changes, and the host commands. */
import * as v from 'valibot'
import { t } from '#core/base'
import type { Manager } from '#core/observation'
import { call } from './define'
import type { Deployment } from './deployment'
import { loginSchema, passwordFile } from './engines'
import { clusterId, nodeId } from './fields'
import { saying } from './issues'
import { marked } from './marks'
import { RECEIVER_LIMITS } from './receivers'

export const MODES = ['read-only', 'operate'] as const
/** Attached clusters start `read-only`, and managed ones in `operate`. */
export type Mode = (typeof MODES)[number]

export const MANAGER_CHARACTERS_MAX = 64
/** The name of a manager, `none` to ignore all marks, or `auto` to go by them. */
export const managerSettingSchema = marked(
  v.pipe(
    v.string(),
    v.trim(),
    v.maxLength(
      MANAGER_CHARACTERS_MAX,
      saying(t`A manager's name can have at most ${MANAGER_CHARACTERS_MAX} characters.`),
    ),
    v.check(
      (name) => /^[^\p{C}\p{Zl}\p{Zp}]+$/u.test(name),
      saying(t`Specify the manager’s name on a single line, or use none or auto.`),
    ),
    v.transform((name) => (/^(auto|none)$/i.test(name) ? name.toLowerCase() : name)),
  ),
  'audited',
)

export interface ManagerStatus {
  readonly setting: string
  readonly manager: Manager | null
  /** It is the engine that Quorate is attached to, and operates through. */
  readonly isOwn?: true
}

const line = v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(4_096))

export const LOG_FILES_MAX = 16
export const SERVICES_MAX = 1_000
const hostPath = v.pipe(line, v.regex(/^\/\P{Cc}*$/u, saying(t`Specify an absolute path on the host.`)))
const unitName = v.pipe(
  line,
  v.regex(/^\w[\w.:@\\-]{0,255}$/, saying(t`Specify the name of a systemd unit or a container.`)),
)

/** Where a member runs, and how it is stopped and started. It permits Quorate to connect to that SSH host. */
export const serviceSchema = marked(
  v.object({
    host: marked(line, 'audited', 'address'),
    sshConfig: v.exactOptional(line),
    /** Shell commands: both or neither. */
    stop: v.exactOptional(line),
    start: v.exactOptional(line),
    /** Of systemd. */
    unit: v.exactOptional(marked(unitName, 'audited')),
    /** Of Docker. Paths are the host's all the same. */
    container: v.exactOptional(marked(unitName, 'audited')),
    logFiles: v.exactOptional(v.pipe(v.array(marked(hostPath, 'audited')), v.maxLength(LOG_FILES_MAX))),
    configFile: v.exactOptional(hostPath),
    /** Two names for the data directory: see `dataDirectoryOf`. */
    dataDir: v.exactOptional(hostPath),
    pgdata: v.exactOptional(line),
    /** The directory of the engine's programs, and the system user that owns the data. */
    binDir: v.exactOptional(line),
    runAs: v.exactOptional(marked(line, 'audited')),
  }),
  'local',
)

const { dataDir, configFile, logFiles } = serviceSchema.entries
/** What a running server has said about its files. */
export const reportedFilesSchema = v.object({ dataDir, configFile, logFiles })
export type ReportedFiles = v.InferOutput<typeof reportedFilesSchema>

/** `memberFacts` decides among its paths. */
export type Service = v.InferOutput<typeof serviceSchema> & {
  /**
   * Set if the member is reached through its Docker daemon. `host` is then the address of its container. Such a service
   * follows from the cluster's target, and is never stored.
   */
  readonly daemon?: string
  /** Only in the snapshot of a plan, for such a member that has a container. */
  readonly deployment?: Deployment
  /** Only in the snapshot of a plan, and in the member's place. */
  readonly reported?: ReportedFiles
}
export type ServiceField = keyof typeof serviceSchema.entries
export type ControlledService = Service & { readonly stop: string; readonly start: string }

export const dataDirectoryOf = ({ pgdata, dataDir }: Service): string | undefined => pgdata ?? dataDir

export const isControlled = (service: Service): service is ControlledService =>
  service.stop !== undefined && service.start !== undefined

export const withoutCommands = ({ stop: _stop, start: _start, ...service }: Service): Service => service

/** Returns the services that have host commands, which are all that operations see. */
export const controlledServices = (services: Readonly<Record<string, Service>>): Record<string, ControlledService> =>
  Object.fromEntries(
    Object.entries(services).flatMap(([id, service]) =>
      isControlled(service) ? [[id, { ...(service.dataDir && { pgdata: service.dataDir }), ...service }]] : [],
    ),
  )

/** For reading a member's files, which needs no host commands. */
export const readableServices = (services: Readonly<Record<string, Service>>): Record<string, ControlledService> =>
  controlledServices(
    Object.fromEntries(Object.entries(services).map(([id, service]) => [id, { stop: '', start: '', ...service }])),
  )

export const serviceFlag = (field: string): string =>
  field === 'logFiles' ? '--log-file' : `--${field.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`

/** Returns the flags of `quorate cluster service`, each with its value. */
export const serviceArguments = (service: Service): string[][] =>
  (Object.keys(serviceSchema.entries) as ServiceField[]).flatMap((field) =>
    [service[field] ?? []].flat().map((value) => [serviceFlag(field), value]),
  )

const ADDITION_FIELDS = ['address', 'name', 'host', 'start', 'stop', 'dataDir', 'configFile', 'maxRate'] as const

/** Returns the arguments of `quorate` that plan a new replica. */
export const additionWords = (
  cluster: string,
  input: Readonly<Partial<Record<(typeof ADDITION_FIELDS)[number], string>>>,
): string[] => [
  ...['plan', cluster, 'add'],
  ...ADDITION_FIELDS.flatMap((field) => (input[field] ? [serviceFlag(field), input[field]] : [])),
]

const newLoginSchema = v.object({ ...loginSchema.entries, passwordFile })
export type NewLogin = v.InferOutput<typeof newLoginSchema>

export interface OperationSettings {
  readonly mode: Mode
  /** The user for changes. Null: the monitoring login is used. */
  readonly operatorUser: string | null
  /** The user that a demoted primary replicates as. */
  readonly replicationUser: string | null
  /** A password was not stored, and must be entered again. */
  readonly lacksSecret: boolean
  /** A password is stored, and waits for the passphrase. */
  readonly isLocked?: true
  /** A password is not stored, so the next console will lack it. */
  readonly isInMemory?: boolean
  /** By member id. */
  readonly services: Readonly<Record<string, Service>>
}

const settingsCall = call<OperationSettings>('admin', { configuresCluster: true })
/** Omitted: unchanged. Null: removed. */
const login = v.exactOptional(v.nullable(newLoginSchema))

export const operationSettingsContract = {
  'operations.settings': call<OperationSettings>('read')(v.object({ clusterId }), []),
  'operations.setMode': settingsCall(v.object({ clusterId, mode: marked(v.picklist(MODES), 'audited') }), []),
  'operations.manager': call<ManagerStatus>('read')(v.object({ clusterId }), []),
  'operations.setManager': call<ManagerStatus>('admin', { configuresCluster: true })(
    v.object({ clusterId, manager: managerSettingSchema }),
    [],
  ),
  'operations.setLogins': settingsCall(v.object({ clusterId, operator: login, replication: login }), []),
  /** Sets those of several members, with one approval. */
  'operations.setServices': settingsCall(
    v.object({
      clusterId,
      services: v.pipe(v.array(v.object({ nodeId, service: serviceSchema })), v.maxLength(SERVICES_MAX)),
    }),
    ['not-approved'],
    RECEIVER_LIMITS.consentTimeoutMs,
  ),
  /** Null removes the member's host access. A new value without effect is refused, unless `keepsUnused` is set. */
  'operations.setService': settingsCall(
    v.object({ clusterId, nodeId, service: v.nullable(serviceSchema), keepsUnused: v.exactOptional(v.boolean()) }),
    ['not-approved'],
    RECEIVER_LIMITS.consentTimeoutMs,
  ),
} as const
