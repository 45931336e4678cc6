/**
 * Combinators for binary codecs. One definition gives both encoder and decoder, so they cannot disagree. Decoding never
 * throws.
 */
import { ByteWriter, readWhole, type ByteReader } from '#core/base'
import { readKey, readTransaction, writeTransaction, type Transaction } from '../../statemachine'

export interface Codec<Value> {
  readonly write: (writer: ByteWriter, value: Value) => unknown
  readonly read: (reader: ByteReader) => Value
}

type Codecs<Value> = { readonly [Name in keyof Value]-?: Codec<Value[Name]> }

export const NUMBER: Codec<number> = {
  write: (writer, value) => writer.varint(value),
  read: (reader) => reader.varint(),
}
export const FLAG: Codec<boolean> = {
  write: (writer, value) => writer.byte(value ? 1 : 0),
  read: (reader) => reader.flag(),
}
export const TEXT: Codec<string> = { write: (writer, value) => writer.text(value), read: (reader) => reader.text() }
export const KEY: Codec<string> = { write: TEXT.write, read: readKey }
export const TRANSACTION: Codec<Transaction> = { write: writeTransaction, read: readTransaction }

export const checked = <Value>(codec: Codec<Value>, isValid: (value: Value) => boolean): Codec<Value> => ({
  write: codec.write,
  read: (reader) => {
    const value = codec.read(reader)
    if (!isValid(value)) reader.fail()
    return value
  },
})

export const listOf = <Item>(item: Codec<Item>, lengthMax: number): Codec<readonly Item[]> =>
  checked<readonly Item[]>(
    {
      write: (writer, items) => writer.list(items, (each) => item.write(writer, each)),
      read: (reader) => reader.list(item.read),
    },
    ({ length }) => length <= lengthMax,
  )

export const orNull = <Value>(codec: Codec<Value>): Codec<Value | null> => ({
  write: (writer, value) => (value === null ? writer.byte(0) : codec.write(writer.byte(1), value)),
  read: (reader) => (reader.flag() ? codec.read(reader) : null),
})

/** An enumeration, encoded by index: do not reorder the choices. */
export const oneOf = <const Choice>(first: Choice, ...rest: readonly Choice[]): Codec<Choice> => {
  const choices = [first, ...rest]
  return {
    write: (writer, choice) => writer.byte(choices.indexOf(choice)),
    read: (reader) => {
      const choice = choices[reader.byte()]
      if (choice === undefined) reader.fail()
      return choice ?? first
    },
  }
}

/** A struct, encoded in field order: do not reorder the fields. */
export function fields<Value>(codecs: Codecs<Value>): Codec<Value> {
  const names = Object.keys(codecs) as (keyof Value)[]
  return {
    write: (writer, value) => {
      for (const name of names) codecs[name].write(writer, value[name])
    },
    read: (reader) => {
      const value = {} as Value
      for (const name of names) value[name] = codecs[name].read(reader)
      return value
    },
  }
}

/** A tagged union whose `kind` is encoded by index: do not reorder the kinds. */
export function kinds<Value extends { readonly kind: string }>(codecs: {
  readonly [Each in Value as Each['kind']]: Codecs<Omit<Each, 'kind'>>
}): Codec<Value> {
  const byKind = new Map(Object.entries(codecs).map(([kind, each]) => [kind, fields<object>(each as object)]))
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

export function encode<Value>(codec: Codec<Value>, value: Value, writer = new ByteWriter()): Uint8Array {
  codec.write(writer, value)
  return writer.bytes
}

/** Returns null if the bytes are malformed. The value retains no view of `bytes`. */
export const decode = <Value>(codec: Codec<Value>, bytes: Uint8Array): Value | null =>
  readWhole(new Uint8Array(bytes), codec.read)
