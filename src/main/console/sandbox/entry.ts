/** What the domain keeps of each cluster. */
import type { Result } from '../../../core/base'
import type { HostCode } from '../hosts'
import { orAfter } from '../time/or-after'
import type { Cluster } from './cluster'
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
export const published = ({ writing, copies }: Entry): Promise<void> => orAfter(writing.then(() => copies.settled()), SANDBOX_LIMITS.claimTimeoutMs, undefined)
