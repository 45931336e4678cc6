/** Decides which alert rules can fire for a cluster. The others still apply, but are not listed. Pure. */
import type { EngineDescription, Target } from '../../../contract/engines'
import { isEngineRule } from '../../../core/observe'
import { pathOf } from './ports'

const COMMON_RULES = [
  'node-failed',
  'other-cluster',
  'not-observed',
  'high-latency',
  'link-unstable',
  'certificate-expiry',
  'route-down',
  'operation-unfinished',
  'writes-stalled',
  'writes-failing',
  'writes-waiting',
  'connections-rejected',
  'member-stalled',
  'request-failing',
  'runs-out',
  'anomaly',
  'dependency-down',
]
const ATTACHED_ONLY_RULES = [
  'two-primaries',
  'standby-astray',
  'cannot-take-over',
  'writes-failing',
  'connections-rejected',
  'member-diverged',
  'delivery-stalled',
  'request-failing',
  'canary-refused',
  'canary-failed',
  'operation-unfinished',
  'dependency-down',
]

/** `attached` is null for a managed cluster. */
export function canFire(
  code: string,
  attached: { readonly engine: EngineDescription; readonly target: Pick<Target, 'via'> } | null,
): boolean {
  if (code === 'primary-unconfirmed') return canFire('two-primaries', attached)
  if (code === 'data-lost' && canFire('standby-astray', attached)) return true
  if (attached === null) return !ATTACHED_ONLY_RULES.includes(code)
  const {
    engine: { canaryTarget, sharedRules = [] },
    target,
  } = attached
  if (code.startsWith('host-')) return pathOf(target) === 'ssh'
  if (code.startsWith('canary-')) return canaryTarget !== undefined
  return isEngineRule(code) || COMMON_RULES.includes(code) || sharedRules.some((each) => each === code)
}
