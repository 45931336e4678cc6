/** A program or service other than the engine that decides which member is the primary. */
export interface Manager {
  /** As its makers write it, such as "CloudNativePG". */
  readonly name: string
  /** True: it promotes a replica when the primary fails. False: it only fixes the roles, as a Helm chart does. */
  readonly failsOver: boolean
  /** It fails over only if that is enabled, which the members do not show. */
  readonly isOptIn?: true
  readonly source: 'detected' | 'declared'
  /** Its own command for moving the primary, with placeholders in capitals. */
  readonly command?: string
  /** The form of the address at which Quorate can operate the cluster through it. */
  readonly address?: string
}

const rankOf = ({ source, failsOver }: Manager): number => (source === 'declared' ? 2 : 0) + Number(failsOver)

/**
 * Returns a cluster's manager from its members' observations, whether or not they respond. A declared one comes first,
 * then one that fails over.
 */
export function managerOf(observations: Iterable<{ readonly manager?: Manager | undefined }>): Manager | null {
  let found: Manager | null = null
  for (const { manager } of observations)
    if (manager && (found === null || rankOf(manager) > rankOf(found))) found = manager
  return found
}
