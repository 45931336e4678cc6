/** Member search and details for the topology page. Pure. */
import { isUnknown, positionLabel, type GroupObservation, type Measured, type NodeObservation } from '#core/observation'
import { formatEpoch } from '../../composables/epoch/epoch'
import type { DrawingNode } from '../../ui/drawing/glyphs'

/** Returns the members whose description contains every word of `text`. An exact name match comes first. */
export function searchMembers<Node extends Pick<DrawingNode, 'name' | 'description'>>(
  nodes: readonly Node[],
  text: string,
): readonly Node[] {
  const wanted = text.trim().toLowerCase()
  const containing = (words: readonly string[]): Node[] =>
    nodes.filter(({ description }) => words.every((word) => description.toLowerCase().includes(word)))
  // "rack 3" means that rack, not each member with a 3 in its name.
  const whole = containing([wanted])
  return (whole.length > 0 ? whole : containing(wanted.split(/\s+/))).sort(
    (one, other) => Number(other.name.toLowerCase() === wanted) - Number(one.name.toLowerCase() === wanted),
  )
}

const BY_NAME = new Intl.Collator('en', { numeric: true })
const NAMES_MAX = 20
const listed = (names: readonly string[]): string =>
  [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? [`+${names.length - NAMES_MAX}`] : [])].join(', ')

/**
 * Returns the label of an engine-specific field of a member. `known` returns the label for a key, or null. An engine
 * may prefix a known key with its own name, and append a reason after a dot. Any other key is split into words.
 */
export function extraName(key: string, known: (key: string) => string | null): string {
  const [name = '', ...reason] = key.split('.')
  const spaced = name.replace(/(?<=[a-z\d])(?=[A-Z])|[_-]/g, ' ').toLowerCase()
  const words =
    known(name) ??
    known(name.replace(/^[a-z]+([A-Z])/, (_all, first: string) => first.toLowerCase())) ??
    spaced.charAt(0).toUpperCase() + spaced.slice(1)
  return [words, ...reason].join(': ')
}

export interface ReportedField {
  readonly key: 'role' | 'epoch' | 'leader' | 'members' | 'first' | 'last' | 'committed' | 'applied' | 'persisted'
  readonly value: Measured<string>
}

/** Returns the fields that a member reports for each of its replication groups. */
export function reportedFieldsOf(
  observation: NodeObservation,
  nameOf: (id: string) => string,
): readonly { readonly group: GroupObservation; readonly lines: readonly ReportedField[] }[] {
  const formatMeasured = <Value>(value: Measured<Value>, text: (known: Value) => string): Measured<string> =>
    isUnknown(value) ? value : text(value)
  return observation.groups.map((group) => ({
    group,
    lines: (
      [
        { key: 'role', value: formatMeasured(group.role, String) },
        { key: 'epoch', value: formatMeasured(group.fence, formatEpoch) },
        { key: 'leader', value: formatMeasured(group.leaderId, (id) => (id === null ? '∅' : nameOf(id))) },
        {
          key: 'members',
          value: formatMeasured(group.members, (members) =>
            listed(members.map((member) => member.name || member.id).sort(group.route ? () => 0 : BY_NAME.compare)),
          ),
        },
        { key: 'first', value: formatMeasured(group.log.firstAvailable, positionLabel) },
        { key: 'applied', value: formatMeasured(group.log.applied, positionLabel) },
        { key: 'committed', value: formatMeasured(group.log.committed, positionLabel) },
        { key: 'persisted', value: formatMeasured(group.log.persisted, positionLabel) },
        { key: 'last', value: formatMeasured(group.log.last, positionLabel) },
      ] satisfies ReportedField[]
    ).filter(({ key }) => group.store === undefined || key === 'role' || key === 'members'),
  }))
}
