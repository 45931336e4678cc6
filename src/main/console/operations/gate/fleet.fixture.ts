import { EMPTY_HISTORY } from '#core/leadership'
import type { Fleet } from './fleet'

/** The surroundings of a cluster that shares nothing with another. */
export const NO_FLEET: Fleet = {
  settled: () => Promise.resolve(),
  successionOf: () => undefined,
  leadershipOf: () => EMPTY_HISTORY,
  addEvidence: () => undefined,
  subjectOf() {
    throw new Error('No step of this cluster has effects.')
  },
  outIn: () => new Map(),
  routesOf: () => [],
  dependentsOf: () => Promise.resolve([]),
  lacksStore: () => Promise.resolve(false),
  serversBeside: () => [],
  serversBesideNew: () => [],
  isContainerDown: () => Promise.resolve(false),
  signatures: () => Promise.resolve(new Map()),
}
