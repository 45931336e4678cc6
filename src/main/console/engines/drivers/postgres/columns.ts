/** Builds queries that return one JSON text, in which 64-bit numbers are strings, and reads their columns. */
import * as v from 'valibot'
import { redactName } from '#core/base'

/** Limit on the WAL senders, and on the slots, read from one server. */
const ROWS_MAX = 256
const TEXT_CHARACTERS_MAX = 1_024

export const text = v.pipe(
  v.string(),
  v.transform((raw) => raw.slice(0, TEXT_CHARACTERS_MAX)),
)
/** Names have at most 63 bytes, unless the server was built otherwise. */
export const name = v.pipe(
  v.string(),
  v.transform((raw) => raw.slice(0, 63)),
)
/** An `application_name`. */
export const clientName = v.pipe(name, v.transform(redactName))
export const number = v.pipe(v.number(), v.finite())
export const int64 = v.pipe(
  v.string(),
  v.regex(/^-?\d{1,20}$/),
  v.transform((raw) => BigInt(raw)),
)
export const lsn = v.pipe(
  v.string(),
  v.regex(/^[0-9A-F]{1,8}\/[0-9A-F]{1,8}$/),
  v.transform((raw) =>
    BigInt(
      `0x${raw
        .split('/')
        .map((half) => half.padStart(8, '0'))
        .join('')}`,
    ),
  ),
)
export const port = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(65_535))
export const rows = <Row extends v.GenericSchema>(row: Row) =>
  v.nullish(v.pipe(v.array(row), v.maxLength(ROWS_MAX)), [])

export const ms = (time: string): string => `round(extract(epoch from ${time}) * 1000)`
export const hex = (value: string): string => `lpad(upper(to_hex(${value})), 8, '0')`
export const settingMs = (setting: string): string => ms(`current_setting('${setting}')::interval`)
export const json = (select: string): string => `select to_json(answer)::text from (${select}) answer`
export const rowAsJson = (select: string): string => `(select to_json(one) from (${select}) one)`
export const rowsAsJson = (select: string): string => `(select json_agg(each) from (${select} limit ${ROWS_MAX}) each)`
