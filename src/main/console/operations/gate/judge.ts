/** The one judgement of what steps do: when planning, and again before each step. Pure. */
import type { Effect } from '../effects'
import {
  DEPENDENTS_SPARED,
  GROUPS_SPARE,
  HOST_SPARED,
  MEMBER_SPARED,
  REPLICAS_FED,
  ROUTES_SERVED,
  SERVERS_ATTACHED,
} from './absences'
import { OWN_COMMANDS } from './commands'
import { ANOTHER_LEADS } from './leader'
import { NO_FAILOVER, NONE_STRANDED, WRITES_HELD } from './retirements'
import type { GateFinding, Rule, Situation } from './situation'
import { KEEPS_INTENT, STARTS_WITH_DATA } from './starts'
import { SPACE_FITS } from './volumes'

const RULES: readonly Rule[] = [
  ANOTHER_LEADS,
  NO_FAILOVER,
  NONE_STRANDED,
  MEMBER_SPARED,
  HOST_SPARED,
  GROUPS_SPARE,
  REPLICAS_FED,
  ROUTES_SERVED,
  DEPENDENTS_SPARED,
  SERVERS_ATTACHED,
  STARTS_WITH_DATA,
  WRITES_HELD,
  KEEPS_INTENT,
  OWN_COMMANDS,
  SPACE_FITS,
]

/** Their findings are losses of writes, which the user may accept. */
export const LOSS_RULES: readonly Rule[] = [STARTS_WITH_DATA, WRITES_HELD]

export interface Objection extends GateFinding {
  readonly code: string
}

export const rulesFor = (effects: readonly Effect[]): Rule[] =>
  RULES.filter((rule) => effects.some((effect) => rule.concerns(effect)))

/** Returns what speaks against these effects. A proven harm comes before what is unknown. */
export function judge(effects: readonly Effect[], situation: Situation): Objection[] {
  return rulesFor(effects)
    .flatMap((rule) => rule.whyNot(effects, situation).map((finding) => ({ ...finding, code: rule.code })))
    .sort((one, other) => Number(one.isUnknown ?? false) - Number(other.isUnknown ?? false))
}
