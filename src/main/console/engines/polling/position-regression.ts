/** The engine's own rule for a leader that returns without its data. `core/leadership/restarts.ts` finds that. */
import type { EngineRule } from '#contract/engines'
import { t } from '#core/base'

export const positionRegressionRule = (engineId: string): EngineRule => ({
  code: `${engineId}.went-back`,
  severity: 'critical',
  limit: null,
  pendingForMs: 0,
  source: 'Quorate',
  shows: ['down'],
  title: t`Data regressed`,
  message: t`The cluster was wiped or restored, or another cluster is responding at its addresses: {subject} regressed ({detail}), and no member that responded had the earlier data.`,
  advice: t`Stop writes, check which servers the addresses point to, and preserve the data of members that are down.`,
})
