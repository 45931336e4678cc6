/** Which alert rules can fire for a cluster. The others still apply, and are not listed. Pure. */
import type { EngineDescription, Target } from '../../../contract/engines'
import { isEngineRule } from '../../../core/observe'

const OF_ALL_ENGINES = ['node-failed', 'not-observed', 'high-latency', 'certificate-expiry', 'dependency-down']
const OF_ENGINES_ONLY = [
  'two-primaries',
  'standby-astray',
  'cannot-take-over',
  'canary-refused',
  'canary-failed',
  'dependency-down',
]

/** `attached` is null for a managed cluster. */
export function canFire(
  code: string,
  attached: { readonly engine: EngineDescription; readonly target: Pick<Target, 'via'> } | null,
): boolean {
  if (attached === null) return !OF_ENGINES_ONLY.includes(code)
  const {
    engine: { canaryTarget, sharedRules = [] },
    target,
  } = attached
  if (code.startsWith('host-')) return target.via !== undefined
  if (code.startsWith('canary-')) return canaryTarget !== undefined
  return isEngineRule(code) || OF_ALL_ENGINES.includes(code) || sharedRules.some((each) => each === code)
}
