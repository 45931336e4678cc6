/** What the page tells of one member, and when an election is news. Pure. */
import {
  isUnknown,
  positionLabel,
  type GroupObservation,
  type Measured,
  type NodeObservation,
} from '../../../../core/observation'
import { fenceText } from '../../composables/fence/fence'
import type { ClusterDerivation } from '../../../../core/observe/types'
import type { DrawingNode } from '../../ui/drawing/glyphs'

/** The members whose description holds every word of `text`. A member of exactly this name comes first. */
export function membersFitting<Node extends Pick<DrawingNode, 'name' | 'description'>>(
  nodes: readonly Node[],
  text: string,
): readonly Node[] {
  const wanted = text.trim().toLowerCase()
  const holding = (words: readonly string[]): Node[] =>
    nodes.filter(({ description }) => words.every((word) => description.toLowerCase().includes(word)))
  // "rack 3" means that rack, not each member with a 3 in its name.
  const whole = holding([wanted])
  return (whole.length > 0 ? whole : holding(wanted.split(/\s+/))).sort(
    (one, other) => Number(other.name.toLowerCase() === wanted) - Number(one.name.toLowerCase() === wanted),
  )
}

/** Who leads in which epoch, for the one pulse an election gives; null while nobody leads. */
export function reignOf(derivation: ClusterDerivation): string | null {
  if (!('value' in derivation.leader) || derivation.leader.value === null || !('value' in derivation.fence)) return null
  return `${derivation.leader.value}@${derivation.fence.value.value}`
}

const BY_NAME = new Intl.Collator('en', { numeric: true })
const NAMES_MAX = 20
const listed = (names: readonly string[]): string =>
  [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? [`+${names.length - NAMES_MAX}`] : [])].join(', ')

/**
 * Names a further figure of a member in words. `known` gives the words for a key, or null. An engine may put its own
 * name before a known key, and a reason behind a dot. Any other key is taken apart into its words.
 */
export function extraName(key: string, known: (key: string) => string | null): string {
  const [name = '', ...reason] = key.split('.')
  const apart = name.replace(/(?<=[a-z\d])(?=[A-Z])|[_-]/g, ' ').toLowerCase()
  const words =
    known(name) ??
    known(name.replace(/^[a-z]+([A-Z])/, (_all, first: string) => first.toLowerCase())) ??
    apart.charAt(0).toUpperCase() + apart.slice(1)
  return [words, ...reason].join(': ')
}

export interface SaidLine {
  readonly key: string
  readonly value: Measured<string>
}

/** Everything a member says about its replication groups, one line each. */
export function saidBy(
  observation: NodeObservation,
  nameOf: (id: string) => string,
): readonly { readonly group: GroupObservation; readonly lines: readonly SaidLine[] }[] {
  const told = <Value>(value: Measured<Value>, text: (known: Value) => string): Measured<string> =>
    isUnknown(value) ? value : text(value)
  return observation.groups.map((group) => ({
    group,
    lines: [
      { key: 'role', value: told(group.role, String) },
      { key: 'epoch', value: told(group.fence, fenceText) },
      { key: 'leader', value: told(group.leaderId, (id) => (id === null ? '∅' : nameOf(id))) },
      {
        key: 'members',
        value: told(group.members, (members) =>
          listed(members.map((member) => member.name || member.id).sort(group.route ? () => 0 : BY_NAME.compare)),
        ),
      },
      { key: 'first', value: told(group.log.firstAvailable, positionLabel) },
      { key: 'applied', value: told(group.log.applied, positionLabel) },
      { key: 'committed', value: told(group.log.committed, positionLabel) },
      { key: 'persisted', value: told(group.log.persisted, positionLabel) },
      { key: 'last', value: told(group.log.last, positionLabel) },
    ].filter(({ key }) => group.store === undefined || key === 'role' || key === 'members'),
  }))
}
