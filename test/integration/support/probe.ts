import type { ConsistencyTestCounts, ConsistencyTestFault, ConsistencyTestRequest } from '#contract/consistency-test'
import type { Ended } from './quorate'

/** What `quorate probe --json` prints, with its exit code. */
export interface Probed {
  readonly code: number | null
  readonly verdict: string
  readonly check: string
  readonly reason: string | null
  readonly operations: ConsistencyTestCounts
  readonly faults: readonly ConsistencyTestFault[]
  readonly smallest: readonly ConsistencyTestRequest[]
  readonly files: { readonly history: string; readonly smallest: string }
}

export const probed = ({ code, stdout }: Ended): Probed => ({ ...(JSON.parse(stdout) as Probed), code })
