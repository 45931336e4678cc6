import { shallowRef, type ShallowRef } from 'vue'
import type { Approval } from '#contract/approvals'
import { useStream } from '../connection/useStream'

/** A cluster's requests for approval, pending or approved. One that has expired stays until the next change. */
export function useApprovals(clusterId: string): ShallowRef<readonly Approval[]> {
  const approvals = shallowRef<readonly Approval[]>([])
  useStream('approvals.watch', { clusterId }, (all) => (approvals.value = all))
  return approvals
}
