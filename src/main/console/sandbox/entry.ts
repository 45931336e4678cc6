/** What the domain keeps of each cluster. */
import path from 'node:path'
import { fail, type Result } from '../../../core/base'
import type { HostCode } from '../hosts'
import { orAfter } from '../time/or-after'
import type { Cluster } from './cluster'
import type { FoundClusters } from './cluster-file'
import type { Copies } from './copies'
import { SANDBOX_LIMITS } from './limits'
import type { Load } from './load'

export interface Entry {
  readonly cluster: Cluster
  readonly load: Load
  /** For other consoles, on its hosts. */
  readonly copies: Copies
  /** The last change that this console knows of. */
  revision: number
  /** Another console has removed it from its hosts. */
  isGone: boolean
  /** When it was looked at what other consoles have made of it. */
  lookedAtMs: number
  following: Promise<boolean> | null
  /** This console has just made it, or has taken it up: until it is started no other one has changed it. */
  isNew: boolean
  /** The last write of its file. */
  writing: Promise<Result<null, HostCode>>
}

/** Resolves once the other consoles can see what was changed, or after a while. */
export const published = ({ writing, copies }: Entry): Promise<void> =>
  orAfter(
    writing.then(() => copies.settled()),
    SANDBOX_LIMITS.claimTimeoutMs,
    undefined,
  )

export const ending = () => fail('start-failed', 'The console is being stopped.')

export type Missing = 'not-a-sandbox'

/** Says why a cluster has no entry. */
export function notHere(clusterId: string, unreadable: FoundClusters['unreadable']): Result<never, Missing> {
  const found = unreadable.find(({ directory }) => path.basename(directory) === clusterId)
  return found
    ? fail('not-a-sandbox', found.reason, `Use a console that can read ${found.directory}. Nothing there was changed.`)
    : fail('not-a-sandbox', 'This is not a local cluster.')
}
