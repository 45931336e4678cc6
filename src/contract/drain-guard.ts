/**
 * The drain guard: a validating webhook that lets Kubernetes evict a member's pod only if its cluster keeps writing.
 */
import * as v from 'valibot'
import { ADMIN_VIEW, call } from './define'

/** Under the server's base path. The next segment is the key of one Kubernetes context. */
export const DRAIN_GUARD_PATH = '/drain-guard/'

export interface GuardedContext {
  readonly context: string
  /** Those with attached clusters, sorted. */
  readonly namespaces: readonly string[]
  /** Relative to the server's address, and a secret. Null while the guard is off. */
  readonly path: string | null
}

export interface DrainGuardSetup {
  /** Null unless the console is a server. */
  readonly serverUrl: string | null
  readonly contexts: readonly GuardedContext[]
}

export const drainGuardContract = {
  'drainGuard.setup': call<DrainGuardSetup>('admin', ADMIN_VIEW)(v.object({}), []),
} as const
