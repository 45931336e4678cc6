/** Clusters in Docker: finds and attaches those of a Compose project, or of a container without one. */
import * as v from 'valibot'
import type { Failure } from '#core/base'
import { VIA_SSH_TIMEOUT_MS } from './attaching'
import type { ClusterInfo } from './clusters'
import { call } from './define'
import { composeSchema, CONNECTION_ERROR_CODES, loginSchema, passwordFiles, targetSchema } from './engines'
import { clusterName } from './fields'
import { marked } from './marks'

/** A Compose project, or a container without one. */
export interface ContainerGroup {
  readonly kind: 'project' | 'container'
  readonly name: string
  /** `compose://PROJECT` or `container://NAME`. */
  readonly address: string
  readonly containers: readonly { readonly name: string; readonly image: string; readonly isRunning: boolean }[]
}

export interface AttachedProject {
  readonly attached: readonly {
    readonly cluster: ClusterInfo
    /** False if it was attached before. */
    readonly isNew: boolean
    /** Its members are reached over TLS, but no known authority has verified their certificates. */
    readonly isUnverified: boolean
    /** The id of its coordination store. */
    readonly dependsOn: string | null
  }[]
  readonly failed: readonly {
    readonly engine: string
    readonly endpoints: readonly string[]
    readonly failure: Failure
    /** Its containers have a password that `usePasswords` would try. */
    readonly hasUnusedPassword: boolean
  }[]
}

const { via, sshConfig, dbAuth, tls } = targetSchema.entries
const { daemon, relay } = composeSchema.entries
const ERRORS = ['not-approved', ...CONNECTION_ERROR_CODES] as const

const projectRequestSchema = v.object({
  address: marked(v.pipe(v.string(), v.maxLength(600)), 'audited', 'local'),
  via,
  sshConfig,
  /** Default: by DOCKER_HOST or the current context, of the console or of the SSH host. */
  daemon,
  relay,
  /** Consent to log in with the passwords in the containers' environments and commands. */
  usePasswords: v.exactOptional(marked(v.boolean(), 'audited')),
  /** For the clusters that require a login. The user defaults to the engine's. */
  auth: v.exactOptional(v.object({ ...loginSchema.entries, user: v.exactOptional(loginSchema.entries.user) })),
  dbAuth,
  tls: v.exactOptional(tls),
  passwordFiles,
  /** Default: the project's. With several clusters, it is the start of their names. */
  name: v.exactOptional(clusterName),
})
export type ProjectRequest = v.InferOutput<typeof projectRequestSchema>

export const containersContract = {
  /** Asks for consent before the first use of a daemon. */
  'containers.list': call<readonly ContainerGroup[]>('admin', { scope: 'console' })(
    v.object({ via, sshConfig, daemon }),
    [...ERRORS],
    VIA_SSH_TIMEOUT_MS,
  ),
  /** Attaches every cluster at the address, with its dependency. It can be repeated. */
  'containers.attach': call<AttachedProject>('admin', { scope: 'console' })(
    projectRequestSchema,
    [...ERRORS],
    VIA_SSH_TIMEOUT_MS,
  ),
} as const
