/** The fields of the window's header, as one line of text. */
import { ROLE_LABELS, ROLE_PLURALS } from '#contract/field-labels'
import { fieldsOf } from '#contract/state-fields'
import { english, oneLine } from '#core/base'
import type { Role } from '#core/observation'
import { formatCount, formatDuration, formatTimeOfDay, type ClusterDerivation, type Condition } from '#core/observe'
import { formatMessages, termsOf } from '#console/engines/messages'
import { screenColumns, verbatim } from '../terminal/screen'
import { widthOf, wrapped } from '../terminal/wrap'

/** Returns no line for a cluster that is stopped or unknown. */
export function fieldLines(kind: string | undefined, derivation: ClusterDerivation, condition: Condition): string[] {
  const terms = termsOf(kind)
  const formsOf = (role: string): string[] => terms.roles?.[role as Role]?.en.split(' | ') ?? []
  const fields = fieldsOf(derivation, condition, {
    role: (role) => formsOf(role)[0] ?? ROLE_LABELS[role as keyof typeof ROLE_LABELS].en,
    roles: (role) => formsOf(role).at(-1) ?? ROLE_PLURALS[role].en,
    terms,
    format: { duration: formatDuration, clock: formatTimeOfDay, number: formatCount },
    formatMessage: (message) => formatMessages([message], 'en', kind),
    translate: english,
  }).map(({ label, value, trouble, note }) => `${label}: ${[value, trouble, note].filter(Boolean).join(', ')}`)
  const whole = fields.map((each) => (widthOf(each) + 2 < screenColumns() ? verbatim(oneLine(each)) : oneLine(each)))
  return fields.length === 0 ? [] : wrapped(whole.join(`${verbatim(' ·')} `))
}
