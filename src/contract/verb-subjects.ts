/** Which members are offered for a verb. The verb itself still judges the member that it is given. */
import type { TopologyNode } from '#core/observe/types'

/** Only a replica can be retired. An elected leader can be removed, since it hands over first. */
export const isSubjectOf = (verbId: string, role: TopologyNode['role'] | undefined): boolean =>
  verbId !== 'remove' || (role !== 'primary' && role !== 'watcher')
