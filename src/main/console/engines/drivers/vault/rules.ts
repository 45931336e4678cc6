import type { EngineRule } from '#contract/engines'
import { t } from '#core/base'
import { reworded, STEPS } from '#core/observe/steps'
import { autopilotRules } from '../hashicorp/describe'

export const RULES: readonly EngineRule[] = [
  {
    code: 'vault.sealed',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Vault, sys/health',
    shows: [],
    title: t`Member sealed`,
    message: t`{name} is sealed, and does not count toward the quorum.`,
    advice: t`Read the member’s log, and check that nobody sealed it on purpose. Then run vault operator unseal against it (not needed with auto-unseal).`,
  },
  {
    code: 'vault.requests-failing',
    severity: 'critical',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    shows: ['writes'],
    step: reworded(STEPS.readLog, t`Read {name}’s server log, and check its audit devices.`),
    title: t`Authenticated requests failing`,
    message: t`Authenticated requests to {name} are failing ({detail}).`,
    advice: t`Read the active node’s server log. If it mentions an audit device, free up space on that device’s disk or restore its socket.`,
  },
  {
    code: 'vault.token-refused',
    severity: 'warning',
    limit: null,
    pendingForMs: 0,
    source: 'Quorate',
    shows: [],
    step: STEPS.enterCredentials,
    title: t`Token refused`,
    message: t`{name} is rejecting the token, so the Raft term and membership changes are unknown.`,
    advice: t`Create a new token that can read sys/storage/raft/autopilot/state, and enter it in the cluster’s credentials.`,
  },
  ...autopilotRules('vault', 'Vault'),
]
