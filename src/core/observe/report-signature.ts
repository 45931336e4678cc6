/**
 * The signature of a member's report on a group: the report without the group's name, positions and lag. Thousands of
 * groups share a few signatures.
 */
import { fromJson, toJson } from '../base'
import { isUnknown, unknown, type GroupObservation, type Measured } from '../observation'
import { isSameMemberList } from './member-list'

/** How many recent signatures a new report is compared with before it is serialized. */
const COMPARED_MAX = 8

const isEqual = <Value>(
  one: Measured<Value>,
  other: Measured<Value>,
  equals: (one: Value, other: Value) => boolean = Object.is,
): boolean =>
  one === other || (isUnknown(one) || isUnknown(other) ? isUnknown(one) && isUnknown(other) : equals(one, other))

/** True if, under the group's quorum rule, its state does not depend on positions or lag. */
export const hasPlainRule = ({ rule = 'majority', route }: GroupObservation): boolean =>
  route === undefined && typeof rule === 'string' && rule !== 'byzantine'

const SPECIALLY_COMPARED_FIELDS: ReadonlySet<string> = new Set([
  'groupId',
  'log',
  'peers',
  'role',
  'leaderId',
  'fence',
  'members',
  'shard',
  'placement',
] satisfies (keyof GroupObservation)[])

/** Compares all other fields by identity, so that fields added later are covered too. */
function hasFieldsOf(one: GroupObservation, other: GroupObservation): boolean {
  for (const key in one)
    if (
      !SPECIALLY_COMPARED_FIELDS.has(key) &&
      one[key as keyof GroupObservation] !== other[key as keyof GroupObservation]
    )
      return false
  return true
}

const hasSameSignature = (one: GroupObservation, other: GroupObservation): boolean =>
  isEqual(one.role, other.role) &&
  isEqual(one.leaderId, other.leaderId) &&
  hasPlainRule(one) &&
  hasFieldsOf(one, other) &&
  hasFieldsOf(other, one) &&
  isEqual(one.fence, other.fence, (left, right) => left.kind === right.kind) &&
  isEqual(one.members, other.members, isSameMemberList)

/** True if the reports differ at most in positions and lag. */
export const differsOnlyInPositions = (one: GroupObservation, other: GroupObservation): boolean =>
  one === other ||
  (isEqual(one.fence, other.fence, (left, right) => left.value === right.value) && hasSameSignature(one, other))

/**
 * Returns a function that serializes the signature of a report. The epoch's value is omitted too. `shorten` is applied
 * to each text.
 */
export function createSignatureEncoder(shorten = (text: string): string => text): (report: GroupObservation) => string {
  const byIsr = new Map<GroupObservation['isr'], { readonly report: GroupObservation; readonly text: string }[]>()
  return (report) => {
    const recent = byIsr.get(report.isr) ?? []
    byIsr.set(report.isr, recent)
    const known = recent.find((each) => hasSameSignature(each.report, report))
    if (known !== undefined) return known.text
    const {
      groupId: _id,
      log: _log,
      peers: _peers,
      shard: _shard,
      placement: _placement,
      fence: epoch,
      ...rest
    } = report
    const text = shorten(toJson({ ...rest, fence: isUnknown(epoch) ? epoch : { kind: epoch.kind } }))
    if (recent.unshift({ report, text }) > COMPARED_MAX) recent.pop()
    return text
  }
}

/** Returns a 64-bit digest of a text, from two multiplicative hashes. */
export function digestOf(text: string): string {
  let [low, high] = [0x811c9dc5, 0x811c9dc5]
  for (let at = 0; at < text.length; at += 1) {
    low = Math.imul(low ^ text.charCodeAt(at), 0x01000193)
    high = Math.imul(high ^ text.charCodeAt(at), 0x5bd1e995) ^ (high >>> 15)
  }
  return `${(low >>> 0).toString(36)}.${(high >>> 0).toString(36)}`
}

const NONE = unknown('not-measured')
const NO_POSITIONS = {
  log: { firstAvailable: NONE, last: NONE, persisted: NONE, committed: NONE, applied: NONE },
  peers: [],
}

/** Returns a function that builds reports with the given signature. Their positions are unknown. */
export function reportFactoryOfSignature(text: string): (groupId: string, epoch: bigint) => GroupObservation {
  const report = { ...(fromJson(text) as GroupObservation), ...NO_POSITIONS, groupId: '' }
  let { fence } = report
  return (groupId, value) => {
    if (!isUnknown(fence) && fence.value !== value) fence = { ...fence, value }
    return { ...report, groupId, fence }
  }
}
