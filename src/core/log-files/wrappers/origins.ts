/** Finds, among the values around a line, the one that tells where it was written. */
import type { Framed } from './frames'

/** A field, a column, or a word of a prefix, with its values in a sample. */
export interface Candidate {
  readonly key: string
  readonly values: readonly string[]
}

const POD_KEY = /(?:^|[^a-z])pod(?:[ _.]?name)?$/i
/** The most specific first. */
const ORIGIN_KEYS = [
  /log_?stream(?:_?name)?$/i,
  /(?:^|[^a-z])(?:member|instance)(?:[ _.]?(?:name|id))?$/i,
  /(?:^|[^a-z])(?:host|node)(?:[ _.]?name)?$/i,
  /container(?:[ _.]?name)?$/i,
]
const NAME = /^[\w/][\w.:/@-]{0,252}$/
const PATH = /.\/.|\.(?:log|err|out|txt|csv|json)\b/
const NAMES_MAX = 32

const countOf = ({ values }: Candidate): number => new Set(values).size

/** As `db1` and `db2`: a few names that differ only in a number. */
function isSeries(candidate: Candidate): boolean {
  const stems = new Set(candidate.values.map((each) => each.replace(/\d{1,3}/g, '#')))
  const [stem = ''] = stems
  const count = countOf(candidate)
  return stems.size === 1 && /^\/?[a-z]/i.test(stem) && count > 1 && count <= NAMES_MAX && !/##|thread/i.test(stem)
}

/** `others` are tried last, if their values differ. A sample may have only one member's lines. */
export function originAmong<Each extends Candidate>(all: readonly Each[], others: readonly Each[] = []) {
  const names = all.filter(({ values }) => values.length > 0 && values.every((each) => NAME.test(each)))
  const known = ORIGIN_KEYS.flatMap((pattern) => names.filter(({ key }) => pattern.test(key)))
  const varies = (each: Each): boolean => countOf(each) > 1 && countOf(each) <= NAMES_MAX
  return (
    names.find(({ key }) => POD_KEY.test(key)) ??
    known.find(varies) ??
    names.find(isSeries) ??
    known[0] ??
    others.find((each) => names.includes(each) && varies(each))
  )
}

/** A name with a number is one member's. Any other may be that of the whole service. */
export function originOf(value: unknown): Pick<Framed, 'member' | 'isGuess' | 'path'> {
  if (typeof value !== 'string' || !NAME.test(value)) return {}
  return PATH.test(value) ? { path: value } : { member: value.replace(/^\//, ''), isGuess: !/\d/.test(value) }
}
