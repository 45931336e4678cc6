/** The policy of the service mesh: which identity may call which. */

/** In a rule, stands for every identity. */
export const ANY_IDENTITY = '*'

export interface MeshRule {
  readonly from: string
  readonly to: string
  readonly action: 'allow' | 'deny'
  /** It is not enforced. Calls that it would deny are recorded. */
  readonly audit: boolean
}

/** `would-deny`: allowed, but denied if the audit rules were enforced. */
export type Verdict = 'allow' | 'deny' | 'would-deny'

/** An exact callee counts more than an exact caller. For the same pair, the audit rule is the one on trial. */
const precedenceOf = ({ from, to, audit }: MeshRule): number =>
  (to === ANY_IDENTITY ? 0 : 4) + (from === ANY_IDENTITY ? 0 : 2) + (audit ? 1 : 0)

/**
 * The most specific rule decides, and without one the call is allowed. `from` may be `*`: a caller that no rule names.
 */
export function verdictOf(rules: readonly MeshRule[], from: string, to: string): Verdict {
  const matching = rules
    .filter((rule) => [from, ANY_IDENTITY].includes(rule.from) && [to, ANY_IDENTITY].includes(rule.to))
    .sort((one, other) => precedenceOf(other) - precedenceOf(one))
  if (matching.find(({ audit }) => !audit)?.action === 'deny') return 'deny'
  return matching[0]?.action === 'deny' ? 'would-deny' : 'allow'
}
