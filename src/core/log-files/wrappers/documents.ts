/** Turns a JSON document of any size into JSON Lines, as it is read. */
import { timeOf } from '../stamps'
import { beginsDated } from './frames'

interface Container {
  readonly isArray: boolean
  readonly fields: Record<string, unknown>
  size: number
  /** The key whose value comes next. */
  key: string | null
  hasTime: boolean
  /** It lies within a record, so its elements are no records. */
  readonly isWithinRecord: boolean
  hasRecords: boolean
}

const TOKEN = /[\s,:]*(?:([[\]{}])|("[^"\\]*(?:\\.[^"\\]*)*"|(?:-?\d[\d.eE+-]*|true|false|null)(?=[\s,\]}])))/y
const UNFINISHED = /^[\s,:]*(?:"[^\n]*|[\w.+-]*)$/
const LIMITS = { depth: 64, fields: 256, bytes: 16_384, valueCharacters: 1_000_000, recordCharacters: 4_000_000 }
const NAME_KEYS = ['field', 'key', 'name']

const valueOf = ({ isArray, fields }: Container): unknown => (isArray ? Object.values(fields) : fields)

/**
 * A record is the document itself or an element of an array, and has a time. It gets the fields that precede it in the
 * objects around it, such as the labels of its stream.
 */
export class DocumentSplitter {
  readonly #open: Container[] = []
  #rest = ''
  #lines = ''
  #recordCharacters = 0
  /** It has found records in an array. */
  hasList = false
  /** The text is no JSON, and the rest is passed on as it is. */
  isBroken = false

  write(chunk: string): string {
    const text = this.#rest + chunk
    let end = 0
    TOKEN.lastIndex = 0
    for (let token; !this.isBroken && (token = TOKEN.exec(text)); end = TOKEN.lastIndex) {
      this.#recordCharacters += token[0].length
      if (token[1] === '[' || token[1] === '{') this.#begin(token[1] === '[')
      else if (token[1]) this.#end()
      else this.#scalar(token[2] ?? '')
    }
    const rest = text.slice(end)
    this.isBroken ||= rest.length > LIMITS.valueCharacters || !UNFINISHED.test(rest.trimStart())
    const lines = this.#lines + (this.isBroken ? rest : '')
    this.#rest = this.isBroken ? '' : rest
    this.#lines = ''
    return lines
  }

  #begin(isArray: boolean): void {
    const parent = this.#open.at(-1)
    const isWithinRecord = parent !== undefined && (parent.isWithinRecord || (parent.hasTime && this.#mayBeRecord()))
    const fields = Object.create(null) as Container['fields']
    this.#open.push({ isArray, fields, size: 0, key: null, hasTime: false, isWithinRecord, hasRecords: false })
    this.isBroken = this.#open.length > LIMITS.depth
  }

  /** Of the innermost container. A document may state the time of its export before its records. */
  #mayBeRecord(): boolean {
    const parent = this.#open.at(-2)
    return parent ? parent.isArray : ['t', 'ts', 'msg', 'message'].some((key) => this.#open[0]?.fields[key])
  }

  #scalar(json: string): void {
    const parent = this.#open.at(-1)
    let value: unknown
    try {
      value = JSON.parse(json)
    } catch {
      this.isBroken = true
    }
    if (parent === undefined) this.isBroken = true
    else if (!parent.isArray && parent.key === null) parent.key = String(value)
    else this.#add(parent, value, timeOf(value) !== null || (typeof value === 'string' && beginsDated(value)))
  }

  #add(parent: Container, value: unknown, hasTime: boolean): void {
    // An array of numbers may be the bytes of a text.
    const sizeMax = parent.isArray && typeof value === 'number' ? LIMITS.bytes : LIMITS.fields
    if (parent.size < sizeMax && this.#recordCharacters < LIMITS.recordCharacters)
      parent.fields[parent.key ?? parent.size] = value
    parent.size += 1
    parent.key = null
    parent.hasTime ||= hasTime
  }

  #end(): void {
    const closed = this.#open.pop()
    const parent = this.#open.at(-1)
    if (closed === undefined) return
    const { fields, hasTime, size } = closed
    const name = size === 2 && 'value' in fields ? NAME_KEYS.map((key) => fields[key]).find(Boolean) : undefined
    if (closed.hasRecords) {
      if (parent) Object.assign(parent, { hasRecords: true, key: null })
    } else if (parent === undefined) this.#emit(fields)
    else if (parent.isArray && !closed.isWithinRecord && typeof name === 'string') {
      // A record may be a list of names with values.
      parent.key = name
      this.#add(parent, fields['value'], hasTime)
    } else if (parent.isArray && !closed.isWithinRecord && hasTime) {
      this.#emit(fields)
      this.hasList = parent.hasRecords = true
    } else this.#add(parent, valueOf(closed), hasTime)
  }

  #emit(fields: Container['fields']): void {
    const around = this.#open.slice(1).flatMap((each) => (each.isArray ? [] : Object.entries(each.fields)))
    const context = around.filter(([key]) => !(key in fields))
    this.#lines += `${JSON.stringify({ ...fields, ...Object.fromEntries(context) })}\n`
    this.#recordCharacters = 0
  }
}

/** False for JSON Lines, which need no splitting. */
export function isDocument(head: string): boolean {
  if (!/^\s*[[{]\s*["[{]/.test(head)) return false
  const whole = new DocumentSplitter()
  whole.write(head)
  const firstLine = new DocumentSplitter()
  const isLine = firstLine.write(head.trimStart().split('\n', 1)[0] ?? '') !== '' && !firstLine.hasList
  return !isLine && (whole.hasList || !whole.isBroken)
}
