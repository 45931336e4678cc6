/** Keeps a small log whole. Of a large one it keeps every rare entry, and folds those that repeat. */
import { seriesOf } from './member-names'
import { foldRuns, type Run } from './runs'
import { delayOf, stampOf, type Clock, type Stamp } from './stamps'
import { Unwrapper, type Framed } from './wrappers'

export const DIGEST_LIMITS = {
  /** Of those that one file names. */
  membersMax: 64,
  /** The rotations of a log count as a few. */
  logsMax: 1_000,
  entryCharactersMax: 16_000,
  /** As JSON in UTF-8, a digest fits one message between processes. */
  bytesMax: 3_000_000,
} as const

/** A line with its continuation lines, not yet redacted. */
export interface DigestEntry {
  readonly text: string
  readonly atMs: number
  readonly clock: Clock
  /** Itself, and the like entries that were left out after it. */
  readonly count: number
  /** The time over which those entries were written, at a steady rate. */
  readonly spanMs?: number | undefined
  readonly program?: Framed['program']
  readonly tag?: Framed['tag']
}

export interface MemberDigest {
  /** Empty if the member is to be named after the file. */
  readonly name: string
  readonly file: string
  /** The user has named the member. */
  readonly isAssigned?: boolean | undefined
  /** Further rotations that were read into it. */
  readonly laterFiles?: string[] | undefined
  /** It lay in a directory or an archive, so nobody has said that it is a server's log. */
  readonly isFound?: boolean | undefined
  /** The lines of each entry are in order, even if the entries are newest first. */
  readonly hasWholeEntries?: boolean | undefined
  readonly lineCount: number
  /** Its messages were too varied to keep one of each. */
  readonly isTruncated: boolean
  readonly entries: DigestEntry[]
}

type Weight = Pick<DigestEntry, 'count' | 'spanMs'>

interface Entry extends Omit<DigestEntry, keyof Weight | 'tag'> {
  text: string
  tag: Framed['tag']
  index: number
  /** Null while `text` may be a slice that keeps a whole chunk of the file in memory. */
  bytes: number | null
}

interface Shape {
  /** `previous` is the entry before the run, which may be the last sign of life before a crash. */
  runs: (Run<Entry> & { readonly previous?: Entry | undefined })[]
  isFolded: boolean
  /** The hash of its opening words. */
  readonly opening: number
}

interface Member {
  name: string
  readonly file: string
  readonly laterFiles: string[]
  readonly isFound: boolean
  readonly isAssigned: boolean
  hasWholeEntries: boolean
  readonly shapes: Map<number, Shape>
  /** The number of shapes that begin with the same words. */
  readonly variants: Map<number, number>
  lineCount: number
  isTruncated: boolean
  open: { readonly entry: Entry; readonly start: number; hash: number } | null
  previous: Entry | undefined
}

interface OpenFile {
  readonly name: string
  readonly member: string
  readonly isFound: boolean
  readonly unwrapper: Unwrapper
  /** By their origin. Later rotations share those of an earlier one. */
  readonly logs: Map<string, Member>
  /** Those with a line in this file. */
  readonly members: Set<Member>
  isGuess: boolean
  isDated: boolean
}

/** Beyond these numbers, all files of a series share a digest, so that hundreds take no more room than one. */
const APART_MAX = { rotations: 8, numbered: DIGEST_LIMITS.membersMax }
/** A longer text without a time is no log, unless somebody says so. */
const UNDATED_LINES_MAX = 200
const ROUNDING_MS = 1_000
const ENTRY_OVERHEAD_BYTES = 80
const FOLD_EVERY_BYTES = 12_000_000
const RUNS_MAX = [128, 32, 8, 2]
const VARIANTS_MAX = 100
/** With more variants than this, a message is one that quotes statements or documents. */
const FEW_VARIANTS = 4
const HASHED = { characters: 400, words: 40, openingWords: 6, openingWordsInJson: 12 }
const INDENTED = /^(?! {4}[\d-]{10}T)[ \t]/
const DETAIL = /\b(?:DETAIL|HINT|STATEMENT|CONTEXT): {2}/
const TROUBLE = /error|fatal|panic|warn|fail/i

/** Hashes the first words that hold no digit and stand outside single quotes. */
function hashWords(text: string, start: number, wordsMax: number): number {
  const end = Math.min(text.length, start + HASHED.characters)
  let hash = 0
  let word = 0
  let hasDigit = false
  for (let at = start, words = 0; at <= end && words < wordsMax; at++) {
    const code = at < end ? text.charCodeAt(at) : 0
    if (((code | 32) >= 97 && (code | 32) <= 122) || code > 127) word = (Math.imul(word, 31) + code) | 0
    else if (code >= 48 && code <= 57) hasDigit = true
    else {
      if (word !== 0 && !hasDigit) {
        hash = Math.imul(hash ^ word, 16_777_619)
        words += 1
      } else if (code === 39) at = Math.max(at, text.indexOf("'", at + 1))
      word = 0
      hasDigit = false
    }
  }
  return hash
}

/** Messages that vary without end, such as statements, share the shape of their opening words. */
function shapeOf({ shapes, variants }: Member, { entry: { text }, start, hash }: NonNullable<Member['open']>): Shape {
  const known = shapes.get(hash)
  if (known) return known
  const words = text.startsWith('{') ? HASHED.openingWordsInJson : HASHED.openingWords
  const opening = hashWords(text, start, words) + Number(TROUBLE.test(text))
  const count = variants.get(opening) ?? 0
  variants.set(opening, count + 1)
  const key = count < VARIANTS_MAX ? hash : opening
  const shape = shapes.get(key) ?? { runs: [], isFolded: false, opening }
  shapes.set(key, shape)
  return shape
}

function closeEntry(member: Member): void {
  if (member.open === null) return
  const { entry } = member.open
  const { runs, isFolded } = shapeOf(member, member.open)
  const run = runs.at(-1)
  if (isFolded && run && Math.abs(entry.atMs - run.first.atMs) < 1_000) {
    run.last = entry
    run.count += 1
  } else runs.push({ first: entry, last: entry, count: 1, previous: member.previous })
  member.previous = entry
  member.open = null
}

function bytesOf(entry: Entry): number {
  if (entry.bytes !== null) return entry.bytes
  const json = JSON.stringify(entry.text)
  entry.text = JSON.parse(json) as string
  entry.tag &&= JSON.parse(JSON.stringify(entry.tag)) as string
  return (entry.bytes =
    ENTRY_OVERHEAD_BYTES + (entry.tag?.length ?? 0) + json.length + 2 * json.replace(/[ -~]+/g, '').length)
}

/** Returns the kept entries, each with the number that it stands for. Mere context stands for none. */
function keptOf({ shapes }: Member): Map<Entry, Weight> {
  const weights = new Map<Entry, Weight>()
  for (const { runs } of shapes.values())
    for (const { first, last, count, previous } of runs) {
      if (previous && !weights.has(previous)) weights.set(previous, { count: 0 })
      const [earliest, latest] = first.atMs <= last.atMs ? [first, last] : [last, first]
      weights.set(earliest, { count: count - 1, ...(count > 2 && { spanMs: latest.atMs - earliest.atMs }) })
      weights.set(latest, { count: 1 })
    }
  return weights
}

/** Returns the shapes whose opening words many others share. */
function variedOf({ shapes }: Member): [number, Shape][] {
  const counts = new Map<number, number>()
  for (const { opening } of shapes.values()) counts.set(opening, (counts.get(opening) ?? 0) + 1)
  return [...shapes].filter(([, { opening }]) => (counts.get(opening) ?? 0) > FEW_VARIANTS)
}

function append(whole: Member, part: Member): void {
  for (const entry of keptOf(part).keys()) entry.index += whole.lineCount
  for (const [key, { runs, isFolded, opening }] of part.shapes) {
    const known = whole.shapes.get(key)
    whole.shapes.set(key, {
      runs: [...(known?.runs ?? []), ...runs],
      isFolded: isFolded || known?.isFolded === true,
      opening,
    })
  }
  whole.laterFiles.push(part.file, ...part.laterFiles)
  whole.lineCount += part.lineCount
  whole.isTruncated ||= part.isTruncated
  whole.previous = part.previous
}

/** A collector knows the zone and may be more precise, but it may also have got the line late. */
function stampAmong(own: Stamp | null, collected: Stamp | null | undefined): Stamp | null | undefined {
  if (own === null || collected?.clock !== 'zoned') return own ?? collected
  const delayMs = own.clock === 'zoned' ? collected.atMs - own.atMs : (delayOf(own, collected) ?? 0)
  return Math.abs(delayMs) < ROUNDING_MS ? collected : { ...collected, atMs: collected.atMs - delayMs }
}

export class Digester {
  #members: Member[] = []
  readonly #series = new Map<string, { count: number; parts: OpenFile['logs'][] }>()
  #file: OpenFile | null = null
  #current: Member | undefined
  #origin: Omit<Framed, 'text'> = {}
  #unfoldedBytes = 0

  get isFull(): boolean {
    return this.#members.length > DIGEST_LIMITS.logsMax
  }

  /** `member` names the lines that do not name their own. */
  beginFile(name: string, member = '', isFound = false): void {
    this.endFile()
    const series = [false, true].map((isNumbered) => {
      const key = `${member} ${isNumbered} ${seriesOf(name, isNumbered)}`
      const known = this.#series.get(key) ?? { count: 0, parts: [] }
      this.#series.set(key, known)
      return { known, isShared: known.count++ >= (isNumbered ? APART_MAX.numbered : APART_MAX.rotations) }
    })
    const parts = series.find(({ isShared }) => isShared)?.known.parts ?? []
    const [logs = new Map<string, Member>()] = parts
    for (const later of parts.splice(1)) this.#join(logs, later)
    for (const { known } of series) if (!known.parts.includes(logs)) known.parts.push(logs)
    const unwrapper = new Unwrapper((line) => this.#add(file, line))
    const file: OpenFile = { name, member, isFound, unwrapper, logs, members: new Set(), isGuess: true, isDated: false }
    this.#file = file
    this.#current = undefined
    this.#origin = {}
  }

  write(text: string): void {
    this.#file?.unwrapper.write(text)
    this.#unfoldedBytes += text.length
    if (this.#unfoldedBytes > FOLD_EVERY_BYTES) this.#fold()
  }

  /** Returns false if the file was found in a bundle, and was dropped because it is no log. */
  endFile(): boolean {
    const file = this.#file
    if (file === null) return true
    this.#file = null
    file.unwrapper.end()
    // An empty file gets a digest too, so that the report can name it.
    if (file.members.size === 0) this.#logOf(file, {})
    const members = [...file.members]
    for (const member of members) {
      closeEntry(member)
      member.hasWholeEntries ||= file.unwrapper.hasWholeEntries
    }
    const named = members.filter(({ name }) => name !== file.member)
    if (file.isGuess && named.length === 1) for (const member of named) member.name = file.member
    const isExcerpt = (member: Member): boolean =>
      member.lineCount === 0 ||
      (member.lineCount <= UNDATED_LINES_MAX && [...keptOf(member).keys()].some(({ text }) => TROUBLE.test(text)))
    if (!file.isFound || file.isDated || members.some((each) => each.file !== file.name || isExcerpt(each))) return true
    this.#members = this.#members.filter((each) => !file.members.has(each))
    file.logs.clear()
    return false
  }

  /** Returns one digest for each member in each file. */
  finish(): MemberDigest[] {
    this.endFile()
    if (!this.#fits()) this.#fold()
    return this.#members.map((member) => {
      const { name, isAssigned, file, laterFiles, isFound, hasWholeEntries, lineCount, isTruncated } = member
      const entries = [...keptOf(member)]
        .sort(([one], [other]) => one.index - other.index)
        .map(([{ text, atMs, clock, program, tag }, weight]) => ({
          text,
          atMs,
          clock,
          ...weight,
          ...(program && { program }),
          ...(tag && { tag }),
        }))
      return { name, isAssigned, file, laterFiles, isFound, hasWholeEntries, lineCount, isTruncated, entries }
    })
  }

  #join(logs: OpenFile['logs'], later: OpenFile['logs']): void {
    for (const [key, part] of later) {
      const whole = logs.get(key)
      if (whole === undefined) logs.set(key, part)
      else {
        append(whole, part)
        this.#members = this.#members.filter((each) => each !== part)
      }
    }
    later.clear()
  }

  /** A line that was taken from another file counts as being in a file of that name within this one. */
  #logOf(file: OpenFile, { member: name = file.member, path }: Omit<Framed, 'text'>): Member {
    const key = `${name} ${path === undefined ? '' : seriesOf(path)}`
    let log = file.logs.get(key)
    if (log === undefined) {
      if (file.logs.size >= DIGEST_LIMITS.membersMax && (name !== file.member || path)) return this.#logOf(file, {})
      const empty = { shapes: new Map(), variants: new Map(), lineCount: 0, isTruncated: false, laterFiles: [] }
      const origin = { name, file: path ? `${file.name}/${path}` : file.name, isFound: file.isFound }
      log = {
        ...empty,
        ...origin,
        isAssigned: name !== '' && name === file.member,
        hasWholeEntries: false,
        open: null,
        previous: undefined,
      }
      file.logs.set(key, log)
      this.#members.push(log)
    } else if (!file.members.has(log)) log.laterFiles.push(path ? `${file.name}/${path}` : file.name)
    file.members.add(log)
    return log
  }

  /** A line that names no origin has that of the line before it. */
  #memberOf(file: OpenFile, line: Framed): Member {
    const isSame = (line.member ?? line.path) === undefined
    if (this.#current && (isSame || (line.member === this.#origin.member && line.path === this.#origin.path)))
      return this.#current
    file.isGuess &&= line.member === undefined || line.isGuess === true
    this.#origin = line
    return (this.#current = this.#logOf(file, line))
  }

  #add(file: OpenFile, framed: Framed): void {
    const member = this.#memberOf(file, framed)
    this.#unfoldedBytes += ENTRY_OVERHEAD_BYTES
    member.lineCount += 1
    const text = framed.text.slice(0, DIGEST_LIMITS.entryCharactersMax)
    if (text === '') return
    const isIndented = INDENTED.test(text)
    const own = isIndented ? null : stampOf(text)
    const stamp = stampAmong(own, framed.stamp)
    if (stamp) file.isDated = true
    const { open } = member
    const hasRoom = open !== null && open.entry.text.length + text.length < DIGEST_LIMITS.entryCharactersMax
    // A line without a time may be part of a client's statement, so it is never kept without the line before it.
    const isUndated = !stamp && !framed.program && open?.entry.clock !== 'none'
    // Among reversed records, a detail comes before its entry.
    const isApart = file.unwrapper.hasWholeEntries && open && stamp && stamp.atMs < open.entry.atMs
    if (open && (isIndented || (DETAIL.test(text) && !isApart))) {
      if (hasRoom) open.entry.text += `\n${text}`
    } else if (hasRoom && isUndated) {
      open.entry.text += `\n${text}`
      open.hash ^= hashWords(text, 0, HASHED.openingWords)
    } else {
      closeEntry(member)
      const start = text.startsWith('{') ? 0 : (own?.end ?? 0)
      const { atMs = 0, clock = 'none' } = stamp ?? {}
      const entry = {
        text,
        atMs,
        clock,
        program: framed.program,
        tag: framed.tag,
        index: member.lineCount,
        bytes: null,
      }
      member.open = { entry, start, hash: hashWords(text, start, HASHED.words) }
    }
  }

  #fits(): boolean {
    let bytes = 0
    const fits = (entry: Entry): boolean => (bytes += bytesOf(entry)) <= DIGEST_LIMITS.bytesMax
    return this.#members.every((member) => [...keptOf(member).keys()].every(fits))
  }

  #fold(): void {
    this.#unfoldedBytes = 0
    const shapes = this.#members.flatMap((member) => [...member.shapes.values()])
    // Rotations come in any order.
    for (const member of this.#members.filter(({ laterFiles }) => laterFiles.length > 0))
      for (const { runs } of member.shapes.values()) runs.sort((one, other) => one.first.atMs - other.first.atMs)
    for (const countMax of RUNS_MAX) {
      for (const shape of shapes) {
        // A start or a promotion is rare, and each one counts, so the frequent messages give way first.
        const isRare = !shape.isFolded && shape.runs.length <= 4 * countMax
        if (!isRare) Object.assign(shape, { runs: foldRuns(shape.runs, countMax), isFolded: true })
      }
      if (this.#fits()) return
    }
    do this.#dropOldestShapes()
    while (!this.#fits())
  }

  /** The variants of one message give way first, since a start or a promotion has none. */
  #dropOldestShapes(): void {
    const varied = this.#members.map((each) => [each, variedOf(each)] as const)
    const hasVaried = varied.some(([, shapes]) => shapes.length > 0)
    const [member, shapes] = varied
      .map(([each, shapes]) => [each, hasVaried ? shapes : [...each.shapes]] as const)
      .reduce((most, each) => (each[1].length > most[1].length ? each : most))
    const lastIndexOf = ({ runs }: Shape): number => runs.at(-1)?.last.index ?? 0
    const byAge = shapes.sort(([, one], [, other]) => lastIndexOf(one) - lastIndexOf(other))
    for (const [key] of byAge.slice(0, Math.ceil(byAge.length / 2))) member.shapes.delete(key)
    for (const [opening, count] of member.variants) if (count < VARIANTS_MAX) member.variants.delete(opening)
    member.isTruncated = true
  }
}
