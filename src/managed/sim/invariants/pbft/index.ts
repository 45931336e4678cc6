import type { PbftMachine } from '#managed/core/pbft'
import type { Invariant } from '../../invariant'
import { certificates } from './certificates'
import { garbageCollection } from './garbage-collection'
import { viewsMonotonic, watermarks } from './monotonic'
import { noContradiction } from './no-contradiction'
import { agreement, carriedOver, executionOnce, highestCertificate, validity } from './order'
import { stableCheckpoints } from './stable-checkpoints'
import { tentativeExecution } from './tentative-execution'

export const PBFT_INVARIANTS: readonly Invariant<PbftMachine>[] = [
  agreement,
  executionOnce,
  validity,
  carriedOver,
  highestCertificate,
  watermarks,
  stableCheckpoints,
  viewsMonotonic,
  noContradiction,
  certificates,
  tentativeExecution,
  garbageCollection,
]
