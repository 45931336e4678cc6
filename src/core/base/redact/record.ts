import { isCustomSetting, redactPlaceholders } from './custom-settings'
import { redactMessage } from './message'
import { redactParameter } from './setting'

type Fields = Readonly<Record<string, unknown>>

/** Of an object in the catalog. `SET for role dba` has the settings of a PostgreSQL role or database. */
export const redactAttributes = (subject: string, attributes: string): string =>
  subject.startsWith('SET for') ? redactPlaceholders(attributes) : attributes

function withRedacted(fields: Fields, names: readonly string[], redact: (value: string) => string): Fields {
  return names.reduce((all, name) => {
    const value = all[name]
    const shown = typeof value === 'string' ? redact(value) : value
    return shown === value ? all : { ...all, [name]: shown }
  }, fields)
}

/** The parameters of a message about a changed setting. */
function redactChange(fields: Fields): Fields | null {
  const { parameter, from, to } = fields
  if (typeof parameter !== 'string' || typeof from !== 'string' || typeof to !== 'string') return null
  // Two quotes stand for no value.
  return withRedacted(fields, ['from', 'to'], (value) => (value === "''" ? value : redactParameter(parameter, value)))
}

/** In a message about the catalog, and in a finding of a run's result. */
function withoutCustomValues(fields: Fields): Fields {
  const { subject, kind, name } = fields
  if (typeof subject === 'string')
    return withRedacted(fields, ['from', 'to'], (value) => redactAttributes(subject, value))
  const isCustom = kind === 'setting' && typeof name === 'string' && isCustomSetting(name)
  return isCustom ? withRedacted(fields, ['before', 'after'], () => '?') : fields
}

function walk(value: unknown, names: readonly string[], isQuoted: boolean): unknown {
  if (typeof value === 'string') return isQuoted ? redactMessage(value) : value
  if (typeof value !== 'object' || value === null) return value
  const fields = withoutCustomValues(value as Fields)
  const change = isQuoted ? redactChange(fields) : null
  if (change !== null) return change
  let copy: object | undefined
  for (const name in fields) {
    const redacted = walk(fields[name], names, isQuoted || names.includes(name))
    if (!Object.is(redacted, fields[name]))
      copy = Object.assign(copy ?? (Array.isArray(value) ? [...(value as unknown[])] : { ...fields }), {
        [name]: redacted,
      })
  }
  return copy ?? fields
}

/** Redacts all text in and below the fields with these names, at any depth. What has not changed is not copied. */
export const redactFields = <Value>(value: Value, names: readonly string[]): Value => walk(value, names, false) as Value
