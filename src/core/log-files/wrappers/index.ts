/** Finds a program's lines inside whatever has collected them. The wrappers are learned from a sample of each file. */
import { DocumentSplitter, isDocument } from './documents'
import { beginsEntry, isWrapper, unframeStandard, type Framed, type Unframe } from './frames'
import { LINE_CHARACTERS_MAX, PartJoiner } from './parts'
import { learnPrefix } from './prefixes'
import { learnPods, learnRecords } from './records'
import { delimiterOf, TableSplitter } from './tables'

export type { Framed }

/** A file with few entries in a sample is sampled again, since a script's output may precede the log. */
const SAMPLE = { lines: 1_000, characters: 256_000, entryShareMin: 0.2, countMax: 20 }
const HEAD_CHARACTERS = 32_000
/** A title or a spreadsheet's hint may precede a table or a document. It has no time of day. */
const TITLE = /^(?!.*\d:\d\d:\d\d).{0,200}[\r\n]/
const TITLE_LINES_MAX = 5
const LAYERS_MAX = 4
/** A paste may mix a log with a journal. Later in a file, such a frame may be a client's text. */
const OPENING_LINES = 50
const COLOURS = new RegExp(String.raw`\x1b\[[\d;]*[mK]|[\0\uFEFF]+`, 'g')
/** A tool's own remark, or a pasted command. */
const REMARK =
  /^(?:-- (?:Boot|Reboot|Logs begin|Journal begins|No entries)|░░|Attaching to |Defaulted container |\$ |[+-] \S+ › |--$|```)/
const FENCE = /^ *```\w* *$/
/** As `head` and `tail` announce each of several files. */
const SECTION = /^==> (.{1,300}) <==$/

/** Most texts have none, which a search for single characters finds out faster. */
const withoutColours = (text: string): string =>
  text.includes('\x1b') || text.includes('\0') || text.includes('\uFEFF') ? text.replace(COLOURS, '') : text

function learnStandard(lines: readonly string[], isOutermost: boolean): Unframe | null {
  const isFramed = lines.map((line) => unframeStandard(line) !== null)
  const isOpening = isOutermost && isFramed.slice(0, OPENING_LINES).includes(true)
  return isOpening || isWrapper(lines, isFramed) ? unframeStandard : null
}

/** Returns the wrappers from the outside in. */
function learn(sample: readonly string[]): Unframe[] {
  const layers: Unframe[] = []
  let lines = sample.filter((line) => !REMARK.test(line))
  while (layers.length < LAYERS_MAX) {
    const layer = learnRecords(lines) ?? learnStandard(lines, layers.length === 0) ?? learnPrefix(lines)
    if (layer === null) break
    layers.push(layer)
    const inner: Framed[] = []
    const joiner = new PartJoiner((line) => inner.push(line))
    for (const text of lines) joiner.add(layer(text) ?? { text })
    joiner.end()
    lines = inner.flatMap(({ text, program }) => (program ? [] : withoutColours(text).split('\n').filter(Boolean)))
  }
  return [...layers, learnPods(lines) ?? []].flat()
}

/** What an inner wrapper tells is nearer to the truth. */
function within(outer: Framed, inner: Framed): Framed {
  const { member, isGuess } = inner.member && !(inner.isGuess && outer.member) ? inner : outer
  const stamp = outer.stamp?.clock === 'zoned' && inner.stamp?.clock !== 'zoned' ? outer.stamp : inner.stamp
  return {
    ...inner,
    member,
    isGuess,
    path: inner.path ?? outer.path,
    tag: inner.tag ?? outer.tag,
    stamp: stamp ?? outer.stamp,
  }
}

export class Unwrapper {
  readonly #emit: (line: Framed) => void
  /** The text that is held back until the file's syntax is known. */
  #head: string | null = ''
  #splitter: { write(text: string): string } | undefined
  #rest = ''
  #indent = ''
  #lineCount = 0
  #section: string | undefined
  #sample: { lines: string[]; characters: number; count: number } | null = { lines: [], characters: 0, count: 0 }
  #layers: readonly { readonly unframe: Unframe; readonly joiner: PartJoiner }[] = []
  /** A record has had several lines, so their order within an entry is right even if the entries are reversed. */
  hasWholeEntries = false

  constructor(emit: (line: Framed) => void) {
    this.#emit = emit
  }

  write(text: string): void {
    if (this.#head === null) return this.#split(text)
    this.#head += text
    if (this.#head.length >= HEAD_CHARACTERS) this.#begin(this.#head)
  }

  end(): void {
    if (this.#head !== null) this.#begin(this.#head)
    this.#split('\n')
    this.#endSection()
  }

  #endSection(): void {
    this.#settle(true)
    for (const { joiner } of this.#layers) joiner.end()
  }

  #begin(text: string): void {
    this.#head = null
    let head = text.replace(/^\uFEFF/, '')
    for (let left = TITLE_LINES_MAX; left >= 0; left--, head = head.replace(/^.*[\r\n]*/, '')) {
      const delimiter = delimiterOf(head)
      if (isDocument(head)) this.#splitter = new DocumentSplitter()
      else if (delimiter) this.#splitter = new TableSplitter(delimiter)
      if (this.#splitter || !TITLE.test(head) || beginsEntry(head)) break
    }
    this.#split(this.#splitter ? head : text)
  }

  #split(given: string): void {
    const text = this.#splitter?.write(given) ?? given
    const lines = withoutColours(this.#rest + text).split(text.includes('\r') ? /[\r\n]+/ : '\n')
    this.#rest = lines.pop()?.slice(0, LINE_CHARACTERS_MAX) ?? ''
    for (const line of lines) if (line !== '') this.#add(line)
  }

  #add(whole: string): void {
    if (this.#lineCount === 0 && FENCE.test(whole)) return
    // A paste may be indented as a whole, or begin with Markdown's mark of code or a quotation mark.
    if (this.#lineCount === 0) this.#indent = /^ *`*(?:["“](?=\d))?/.exec(whole)?.[0] ?? ''
    const line = this.#indent && whole.startsWith(this.#indent) ? whole.slice(this.#indent.length) : whole
    if (this.#lineCount < OPENING_LINES && REMARK.test(line)) return
    const section = this.#lineCount++ === 0 || this.#section ? SECTION.exec(line)?.[1] : undefined
    if (section) {
      this.#endSection()
      this.#section = section
      this.#sample = { lines: [], characters: 0, count: 0 }
    } else if (this.#sample === null) this.#unwrap(line)
    else {
      this.#sample.characters += line.length
      if (this.#sample.lines.push(line) >= SAMPLE.lines || this.#sample.characters >= SAMPLE.characters)
        this.#settle(false)
    }
  }

  #settle(isLast: boolean): void {
    if (this.#sample === null) return
    const { lines, count } = this.#sample
    this.#layers = learn(lines).map((unframe, depth) => ({
      unframe,
      joiner: new PartJoiner((line) => this.#peelLines(line, depth + 1)),
    }))
    const isLog = this.#layers.length > 0 || lines.filter(beginsEntry).length >= SAMPLE.entryShareMin * lines.length
    const later = isLast || isLog || count >= SAMPLE.countMax ? null : lines.splice(Math.ceil(lines.length / 2))
    this.#sample = later && { lines: later, characters: later.join('').length, count: count + 1 }
    for (const line of lines) this.#unwrap(line)
  }

  #unwrap(text: string): void {
    const line = { text, path: this.#section }
    if (this.#layers.length === 0) this.#emit(line)
    else if (!REMARK.test(text)) this.#peel(line, 0)
  }

  #peel(outer: Framed, depth: number): void {
    const layer = outer.program ? undefined : this.#layers[depth]
    if (layer === undefined) return this.#emit(outer)
    const inner = layer.unframe(outer.text)
    if (inner === null) this.#peel(outer, depth + 1)
    else layer.joiner.add(within(outer, inner))
  }

  #peelLines(framed: Framed, depth: number): void {
    const [first = '', ...rest] = withoutColours(framed.text).split(/\r?\n/)
    this.hasWholeEntries ||= rest.length > 0
    this.#peel({ ...framed, text: first }, depth)
    // The record's time is no sign that another entry begins.
    for (const text of rest) if (text !== '') this.#peel({ ...framed, text, stamp: null }, depth)
  }
}
