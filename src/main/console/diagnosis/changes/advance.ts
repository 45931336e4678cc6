/** Enters a reading of a member into its cluster's fingerprint, and journals the differences. */
import { isDown, knownOr, type NodeObservation } from '#core/observation'
import { SAVED_FILES, type ReadinessRules, type Sheet } from '../../engines/readiness'
import { differencesBetween, merged } from './compare'
import { pathsIn, type FileState } from './files'
import type { Change, Fingerprint, MemberFingerprint, Section } from './fingerprint'

export interface Reading {
  readonly nodeId: string
  /** When the reading began, and when it ended. */
  readonly sinceMs: number
  readonly atMs: number
  readonly observation: NodeObservation | undefined
  readonly leaderId: string | undefined
  /** An open incident affects the member, so its latest start is not known to be good. */
  readonly isAffected: boolean
  readonly sheet: Sheet
  readonly files?: readonly FileState[]
}

/** By setting. The key of these digests dies with the process, and they are never stored. */
export type Digests = Map<string, string>

/** For each member and kind, so that frequent DDL displaces no old edit of a file. */
const JOURNAL_MAX = 50
const LISTINGS_MAX = 40
const EVERY_NAME = ['']

/** Ignores a reading that a later one has overtaken. */
function enter(
  sections: Record<string, Section>,
  key: string,
  read: Omit<Section, 'atMs'>,
  reading: Reading,
): Change[] {
  const { nodeId, sinceMs, atMs } = reading
  const before = sections[key]
  const after = { ...read, atMs: sinceMs }
  if (before && before.atMs > sinceMs && before.atMs <= atMs) return []
  sections[key] = before ? merged(before, after) : after
  return before
    ? differencesBetween(before, after).map((each) => ({ ...each, nodeId, afterMs: before.atMs, atMs }))
    : []
}

function enterSettings(member: MemberFingerprint, reading: Reading, rules: ReadinessRules, digests: Digests): Change[] {
  const { sheet, nodeId, atMs, leaderId = member.leaderId } = reading
  const { sections } = member
  const before = sections['parameter']
  // An earlier release may have stored a value that is hidden now.
  const stored = digests.size === 0 ? (before?.entries ?? []) : []
  for (const entry of stored) if (entry[1] !== '' && sheet.settings.get(entry[0])?.value === '?') entry[1] = '?'
  const entries = [...sheet.settings].map(([name, { value }]): [string, string] => [name, value])
  const changes = enter(sections, 'parameter', { kind: 'parameter', entries, prefixes: sheet.prefixes }, reading)
  if (sections['parameter'] === before) return []
  const names = new Set(changes.map(({ name }) => name))
  for (const [name, { digest }] of sheet.settings) {
    if (before && digests.has(name) && digests.get(name) !== digest && !names.has(name)) {
      changes.push({ kind: 'parameter', name, from: '?', to: '?', nodeId, afterMs: before.atMs, atMs })
      names.add(name)
    }
    if (digest === undefined) digests.delete(name)
    else digests.set(name, digest)
  }
  if (!sheet.gaps.some(({ code }) => code === SAVED_FILES.code)) {
    const pending = [...sheet.settings].flatMap(([name, { saved }]): Section['entries'] =>
      saved ? [[name, saved]] : [],
    )
    const found = enter(sections, 'saved', { kind: 'saved', entries: pending, prefixes: EVERY_NAME }, reading)
    // A change at run time also makes the two values differ.
    changes.push(...found.filter(({ name, to }) => to !== null && !names.has(name)))
  }
  const hasFailedOver = leaderId !== member.leaderId
  member.leaderId = leaderId
  const paths = pathsIn(sheet, rules.configFiles)
  if (member.paths.length === 0 || !sheet.gaps.some(({ isUnread }) => isUnread)) member.paths = paths
  const isEnginesOwn = (name: string): boolean =>
    (hasFailedOver && rules.roleBound?.test(name) === true) ||
    (!name.startsWith('user.') && rules.isAutomatic?.(name, (other) => sheet.setting(other)?.value) === true)
  return changes.filter(({ name, from, to }) => (from || to) && !isEnginesOwn(name))
}

function enterFiles({ sections, goodStartMs = 0 }: MemberFingerprint, reading: Reading): Change[] {
  const { files = [], nodeId, atMs } = reading
  const known = new Map(sections['permissions']?.entries)
  const owners = files.map(({ path, permissions }): [string, string] => [path, permissions])
  const stamps = files.flatMap(({ path, stamp }): Section['entries'] => (stamp === null ? [] : [[path, stamp]]))
  // A file that was never read before still tells whether it has changed since the start.
  const unseen = files
    .filter(({ path, changedAtMs }) => !known.has(path) && (changedAtMs ?? 0) > goodStartMs)
    .map(({ path }): Change => ({ kind: 'file', name: path, from: '', to: '', nodeId, afterMs: goodStartMs, atMs }))
  return [
    ...unseen,
    ...enter(sections, 'permissions', { kind: 'permissions', entries: owners, prefixes: [] }, reading),
    ...enter(sections, 'file', { kind: 'file', entries: stamps, prefixes: [] }, reading),
  ].map((change) => {
    const changedAtMs = files.find(({ path }) => path === change.name)?.changedAtMs
    const exactMs = changedAtMs && Math.min(Math.max(changedAtMs, change.afterMs), atMs)
    return exactMs ? { ...change, afterMs: exactMs, atMs: exactMs } : change
  })
}

function enterCatalog({ catalog }: Fingerprint, reading: Reading, digests: Digests): Change[] {
  return [...reading.sheet.catalog].flatMap(([key, { hidden = [], ...listing }]) => {
    const before = catalog[key]
    const changes = enter(catalog, key, { ...listing, prefixes: EVERY_NAME }, reading)
    if (catalog[key] === before) return []
    const known = new Map(before?.entries)
    for (const { name, attribute, digest } of hidden) {
      const id = `${name}\n${attribute}`
      if (before && known.get(name)?.includes(attribute) && (digests.get(id) ?? digest) !== digest) {
        const { kind, atMs: afterMs } = before
        changes.push({ kind, name, from: attribute, to: attribute, nodeId: null, afterMs, atMs: reading.atMs })
      }
      digests.set(id, digest)
    }
    return changes.map((change) => ({ ...change, nodeId: null }))
  })
}

function noteStart(member: MemberFingerprint, { observation, isAffected, atMs }: Reading): void {
  if (isDown(observation?.reachability)) member.hasStopped = true
  if (observation?.reachability !== 'ok' || (isAffected && member.goodStartMs !== undefined)) return
  if (observation.startedAtMs !== undefined) member.goodStartMs = Math.min(observation.startedAtMs, atMs)
  else if (!isAffected && (member.hasStopped || member.goodStartMs === undefined)) member.goodStartMs = atMs
  member.hasStopped = false
}

/** Changes `fingerprint` and `digests` in place, and returns the new changes. */
export function advance(
  fingerprint: Fingerprint,
  reading: Reading,
  rules: ReadinessRules | undefined,
  digests: Readonly<Record<'settings' | 'catalog', Digests>>,
): Change[] {
  const { nodeId, observation, sheet } = reading
  const member = fingerprint.members.find(({ id }) => id === nodeId) ?? { id: nodeId, sections: {}, paths: [] }
  if (!fingerprint.members.includes(member)) fingerprint.members.push(member)
  noteStart(member, reading)
  const enterValues = (kind: Section['kind'], entries: Section['entries']): Change[] =>
    entries.length > 0 ? enter(member.sections, kind, { kind, entries, prefixes: [] }, reading) : []
  const version = observation?.reachability === 'ok' && knownOr(observation.version, '')
  const changes = [
    ...enterValues('version', version ? [['version', version]] : []),
    ...enterValues(
      'command',
      [...sheet.commands].map(([name, count]) => [name, String(count)]),
    ),
    ...(rules && sheet.settings.size > 0 ? enterSettings(member, reading, rules, digests.settings) : []),
    ...(reading.files ? enterFiles(member, reading) : []),
    ...enterCatalog(fingerprint, reading, digests.catalog),
  ]
  // The listings of dropped databases are never read again.
  const listings = Object.entries(fingerprint.catalog).sort(([, one], [, other]) => other.atMs - one.atMs)
  fingerprint.catalog = Object.fromEntries(listings.slice(0, LISTINGS_MAX))
  const journals = Map.groupBy([...fingerprint.journal, ...changes], (each) => `${each.kind} ${each.nodeId}`)
  fingerprint.journal = [...journals.values()].flatMap((each) => each.slice(-JOURNAL_MAX))
  return changes
}
