/** What the user allows operations to do on a cluster: its mode, the logins for changes, and the host commands. */
import * as v from 'valibot'
import type { Manager } from '../core/observation'
import { call } from './define'
import { loginSchema, passwordFile } from './engines'
import { clusterId, nodeId } from './fields'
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
    v.maxLength(MANAGER_CHARACTERS_MAX, `A manager's name has at most ${MANAGER_CHARACTERS_MAX} characters.`),
    v.check(
      (name) => /^[^\p{C}\p{Zl}\p{Zp}]+$/u.test(name),
      'Give the name of a manager on one line, or none, or auto.',
    ),
    v.transform((name) => (/^(auto|none)$/i.test(name) ? name.toLowerCase() : name)),
  ),
  'audited',
)

export interface ManagerStatus {
  readonly setting: string
  readonly manager: Manager | null
}

const line = v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(4_096))

/** How a member's process is stopped and started: shell commands on an SSH host. */
export const serviceSchema = marked(
  v.object({
    host: marked(line, 'audited', 'address'),
    sshConfig: v.exactOptional(line),
    stop: line,
    start: line,
    /** PostgreSQL: the data directory, the directory of its programs, and the system user that owns the data. */
    pgdata: v.exactOptional(line),
    binDir: v.exactOptional(line),
    runAs: v.exactOptional(marked(line, 'audited')),
  }),
  'local',
)
export type Service = v.InferOutput<typeof serviceSchema>

/** Returns the flags of `quorate cluster service`, each with its value. */
export const serviceArguments = ({ host, sshConfig, stop, start, pgdata, binDir, runAs }: Service): string[][] =>
  Object.entries({ host, 'ssh-config': sshConfig, stop, start, pgdata, 'bin-dir': binDir, 'run-as': runAs }).flatMap(
    ([flag, value]) => (value === undefined ? [] : [[`--${flag}`, value]]),
  )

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
  /** Null removes the member's commands. */
  'operations.setService': settingsCall(
    v.object({ clusterId, nodeId, service: v.nullable(serviceSchema) }),
    ['not-approved'],
    RECEIVER_LIMITS.consentTimeoutMs,
  ),
} as const
