import type { ClusterMoment } from '../observation'
import type { Files } from './files'
import { EMPTY_HISTORY, withEvidence, type Evidence, type LeadershipHistory } from './history'

/** The history of a console that has polled these moments, and then read these members' files. */
export const historyOf = (moments: readonly ClusterMoment[], files: Record<string, Files> = {}): LeadershipHistory =>
  [
    ...moments.map((moment): Evidence => ({ kind: 'poll', moment })),
    ...Object.entries(files).map(([memberId, each]): Evidence => ({ kind: 'files', memberId, files: each })),
  ].reduce(withEvidence, EMPTY_HISTORY)
