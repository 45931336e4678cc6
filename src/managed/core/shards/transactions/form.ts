/**
 * Combinators for binary codecs. One definition gives both encoder and decoder, so they cannot disagree. Decoding never
 * throws.
 */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import { readKey, readTransaction, writeTransaction, type Transaction } from '../../statemachine'

export interface Form<Value> {
  readonly write: (writer: ByteWriter, value: Value) => unknown
  readonly read: (reader: ByteReader) => Value
}

type Forms<Value> = { readonly [Name in keyof Value]-?: Form<Value[Name]> }

export const NUMBER: Form<number> = {
  write: (writer, value) => writer.varint(value),
  read: (reader) => reader.varint(),
}
export const FLAG: Form<boolean> = {
  write: (writer, value) => writer.byte(value ? 1 : 0),
  read: (reader) => reader.flag(),
}
export const TEXT: Form<string> = { write: (writer, value) => writer.text(value), read: (reader) => reader.text() }
export const KEY: Form<string> = { write: TEXT.write, read: readKey }
export const TRANSACTION: Form<Transaction> = { write: writeTransaction, read: readTransaction }

export const checked = <Value>(form: Form<Value>, isSound: (value: Value) => boolean): Form<Value> => ({
  write: form.write,
  read: (reader) => {
    const value = form.read(reader)
    if (!isSound(value)) reader.fail()
    return value
  },
})

export const listOf = <Item>(item: Form<Item>, lengthMax: number): Form<readonly Item[]> =>
  checked<readonly Item[]>(
    {
      write: (writer, items) => writer.list(items, (each) => item.write(writer, each)),
      read: (reader) => reader.list(item.read),
    },
    ({ length }) => length <= lengthMax,
  )

export const orNull = <Value>(form: Form<Value>): Form<Value | null> => ({
  write: (writer, value) => (value === null ? writer.byte(0) : form.write(writer.byte(1), value)),
  read: (reader) => (reader.flag() ? form.read(reader) : null),
})

/** An enumeration, encoded by index: do not reorder the choices. */
export const oneOf = <const Word>(first: Word, ...rest: readonly Word[]): Form<Word> => {
  const words = [first, ...rest]
  return {
    write: (writer, word) => writer.byte(words.indexOf(word)),
    read: (reader) => {
      const word = words[reader.byte()]
      if (word === undefined) reader.fail()
      return word ?? first
    },
  }
}

/** A struct, encoded in field order: do not reorder the fields. */
export function fields<Value>(forms: Forms<Value>): Form<Value> {
  const names = Object.keys(forms) as (keyof Value)[]
  return {
    write: (writer, value) => {
      for (const name of names) forms[name].write(writer, value[name])
    },
    read: (reader) => {
      const value = {} as Value
      for (const name of names) value[name] = forms[name].read(reader)
      return value
    },
  }
}

/** A tagged union whose `kind` is encoded by index: do not reorder the kinds. */
export function kinds<Value extends { readonly kind: string }>(forms: {
  readonly [Each in Value as Each['kind']]: Forms<Omit<Each, 'kind'>>
}): Form<Value> {
  const byKind = new Map(Object.entries(forms).map(([kind, each]) => [kind, fields<object>(each as object)]))
  const KIND = oneOf(...([...byKind.keys()] as [string, ...string[]]))
  return {
    write: (writer, value) => {
      KIND.write(writer, value.kind)
      byKind.get(value.kind)?.write(writer, value)
    },
    read: (reader) => {
      const kind = KIND.read(reader)
      return { kind, ...byKind.get(kind)?.read(reader) } as Value
    },
  }
}

export function encode<Value>(form: Form<Value>, value: Value, writer = new ByteWriter()): Uint8Array {
  form.write(writer, value)
  return writer.bytes
}

/** Returns null if the bytes are malformed. The value retains no view of `bytes`. */
export const decode = <Value>(form: Form<Value>, bytes: Uint8Array): Value | null =>
  readWhole(new Uint8Array(bytes), form.read)
